// The work of one validation or comparison. Unions of references can take exponential time, so it is bounded.
// Once it has stopped, the verdict of that work means nothing.
#pragma once
#include <re2/re2.h>

#include "json/node.h"

namespace tributary::schema::json_schema {

class Effort {
 public:
  explicit Effort(size_t steps) : limit_(steps) {}

  // These return false if the work has stopped.
  bool spend(size_t steps);
  bool descend();
  void ascend() { --depth_; }

  // Stops with kUnsupported at a pattern that cannot be matched in linear time.
  bool matches(std::string_view pattern, std::string_view text);

  const Status& status() const { return status_; }

 private:
  const size_t limit_;
  size_t spent_ = 0, depth_ = 0;
  std::map<const char*, re2::RE2> patterns_;  // by their place in the schema
  Status status_;
};

}  // namespace tributary::schema::json_schema
