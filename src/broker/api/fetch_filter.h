// The filter that another cluster's link sends with its fetches. Records that it drops are not sent.
// Immutable; any thread.
#pragma once
#include <memory>
#include <string>
#include <vector>

#include "api/fetch_session.h"
#include "tributary/link/filter.h"

namespace tributary::broker {

class FetchFilter {
 public:
  // Fails with kInvalidArgument and says what is wrong.
  static Result<std::shared_ptr<const FetchFilter>> compile(std::string_view text);
  FetchFilter(std::string_view text, link::Filter filter, bool is_of_table)
      : text_(text), filter_(std::move(filter)), is_simple_(filter_.is_simple()), is_of_table_(is_of_table) {}
  const std::string& text() const { return text_; }
  bool is_simple() const { return is_simple_; }

  struct Outcome {
    std::vector<uint8_t> batches;
    size_t kept = 0;  // bytes of kept records; the rest only shows how far it was read
  };
  Outcome apply(ByteView batches, int32_t partition, size_t inflated_limit, link::TopicSchemas schemas,
                FilterProbe& probe) const;

 private:
  const std::string text_;
  const link::Filter filter_;
  const bool is_simple_, is_of_table_;
};

}  // namespace tributary::broker
