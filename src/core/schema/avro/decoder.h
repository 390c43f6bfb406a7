// Reads Avro's binary encoding: all of it as JSON, or single fields. Dates and times are numbers. A union has
// no wrapper in the JSON, except for branches that would look alike: {"Refund": {"x": 1}}.
#pragma once
#include "tributary/schema/seeker.h"
#include "types.h"

namespace tributary::schema::avro {

// As Schema::to_json().
Status decode(const Node& root, ByteView data, std::string& out);

class FieldSeeker final : public Seeker {
 public:
  explicit FieldSeeker(const Node& root) : root_(root) {}

  bool fits(ByteView data) const override;
  FieldValue seek(ByteView data, std::span<const std::string> path,
                  std::forward_list<std::string>& texts) const override;

 private:
  const Node& root_;
};

}  // namespace tributary::schema::avro
