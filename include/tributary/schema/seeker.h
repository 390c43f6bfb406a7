// Reads single fields of a record, which is much cheaper than to make its JSON. Any thread.
#pragma once
#include <forward_list>
#include <span>
#include <string>
#include <variant>

#include "tributary/base/bytes.h"

namespace tributary::schema {

// A JSON object or array. It exists, but equals nothing.
struct Composite {
  bool operator==(const Composite&) const { return false; }
};

// A number as JSON writes it, which is no integer of 64 bits and has more digits than a double keeps.
struct LongNumber {
  std::string_view text;
  bool operator==(const LongNumber&) const = default;
};

// monostate: the field is missing or null. A text does not own the memory to which it refers.
using FieldValue =
    std::variant<std::monostate, bool, int64_t, uint64_t, double, std::string_view, Composite, LongNumber>;

class Seeker {
 public:
  virtual ~Seeker() = default;
  // False if Schema::to_json() fails with kCorruption.
  virtual bool fits(ByteView data) const = 0;
  // Returns what the JSON of data that fits has at the end of `path`, which are the steps of a JSON pointer.
  // A text is in `data`, in the schema, or in a new element of `texts`.
  virtual FieldValue seek(ByteView data, std::span<const std::string> path,
                          std::forward_list<std::string>& texts) const = 0;
};

}  // namespace tributary::schema
