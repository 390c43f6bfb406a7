// Turns JSON into Avro's binary encoding, as a schema says.
//
// Members that the schema does not name are left out. A field that an object does not have gets its default,
// or null if the schema allows that. Bytes are strings with a character for each byte, as in Avro's own JSON.
// A date or timestamp-millis may also be text, such as 2024-05-01T10:00:00Z.
#pragma once
#include <simdjson.h>

#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

// Appends `json` to `out`. If it does not fit the schema, returns false and leaves `out` as it was.
bool encode_json(const simdjson::dom::element& json, const ValueSchema& schema, ValueSchema::Use use,
                 std::vector<uint8_t>& out);

// The same for the text of a whole value. One thread.
class JsonEncoder {
 public:
  bool encode(ByteView text, const ValueSchema& schema, std::vector<uint8_t>& out);

 private:
  simdjson::dom::parser parser_;
  std::vector<uint8_t> padded_;
};

}  // namespace tributary::formats
