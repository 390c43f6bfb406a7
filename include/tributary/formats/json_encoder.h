// Turns JSON into Avro's binary encoding, as a schema says.
//
// Members that the schema does not name are left out. A field that an object does not have gets its default,
// or null if the schema allows that. Bytes are strings with a character for each byte, as in Avro's own JSON.
#pragma once
#include <simdjson.h>

#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

enum class JsonRules : uint8_t {
  // A union takes the first of its types that fits. Dates and times may also be text, such as
  // 2024-05-01T10:00:00Z. A decimal is a number, or a string with one.
  kValue,
  // As Avro has it for defaults: a union takes its first type, and a logical type is written like its
  // underlying type.
  kDefault,
};

// One thread.
class JsonEncoder {
 public:
  // Appends the value in `text` to `out`. If it does not fit, returns false and leaves `out` as it was.
  bool encode(ByteView text, const ValueSchema& schema, ValueSchema::Use use, JsonRules rules,
              std::vector<uint8_t>& out);
  bool encode(ByteView text, const ValueSchema& schema, std::vector<uint8_t>& out) {
    return encode(text, schema, {schema.root}, JsonRules::kValue, out);
  }
  // Counts the values that have fitted, but of which a member was left out.
  uint64_t incomplete_values() const { return incomplete_values_; }

 private:
  simdjson::dom::parser parser_;
  std::vector<uint8_t> padded_;
  uint64_t incomplete_values_ = 0;
};

}  // namespace tributary::formats
