// The Avro schema of a topic whose values are JSON objects. Supported are records, enums, arrays, maps, all
// primitive types, unions of null and one other type, and the logical types date, timestamp-millis and
// timestamp-micros.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::formats {

struct ValueSchema {
  // A type where it is used: by itself, or in a union with null.
  struct Use {
    uint32_t type = 0;    // its place in `types`
    int8_t null_at = -1;  // null's branch in the union; -1: there is no union
  };
  struct Field {
    std::string name;
    Use use;
    std::optional<std::vector<uint8_t>> missing;  // what is written if an object does not have the field
  };
  enum class Kind : uint8_t {
    kNull,
    kBoolean,
    kInt,
    kLong,
    kFloat,
    kDouble,
    kBytes,
    kString,
    kDate,
    kTimestampMillis,
    kTimestampMicros,
    kRecord,
    kEnum,
    kArray,
    kMap
  };
  struct Type {
    Kind kind = Kind::kEnum;
    std::vector<Field> fields;         // of a record
    std::vector<std::string> symbols;  // of an enum
    Use items;                         // of an array or a map
  };

  // Returns kUnsupported or kInvalidArgument with the field's name if something in the schema cannot be used.
  static Result<ValueSchema> read(std::string_view text);
  // The same for the schema of whole rows, which defines names that one of values may not define.
  static Result<ValueSchema> read_rows(std::string_view text);

  std::string text;
  std::vector<Type> types;
  uint32_t root = 0;  // the record that each value is
};

}  // namespace tributary::formats
