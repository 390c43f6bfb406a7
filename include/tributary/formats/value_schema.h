// The Avro schema of a topic whose values are JSON objects. All of Avro's types are supported. As the
// specification demands, a logical type that is unknown or invalid counts as its underlying type.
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
    int8_t null_at = -1;  // null's branch in the union; -1: there is no such union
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
    kFixed,
    kRecord,
    kEnum,
    kArray,
    kMap,
    kUnion,  // of anything but null and one other type
  };
  enum class Logical : uint8_t { kNone, kDecimal, kUuid, kDate, kTimeOfDay, kTimestamp, kLocalTimestamp };
  // What JSON a type takes beyond the usual, so that one odd field does not cost a record its columns. It is
  // the attribute "jsonForm", which only read_rows() reads.
  enum class JsonForm : uint8_t {
    kUsual,
    kText,    // "text": a string has the JSON text of any value
    kSymbol,  // "symbol": the same, but a JSON string loses its quotes
    kIeee,    // "ieee": a float or double may also be "NaN", "Infinity" or "-Infinity"
  };
  struct Type {
    Kind kind = Kind::kEnum;
    std::vector<Field> fields = {};         // of a record, or the branches of a union
    std::vector<std::string> symbols = {};  // of an enum
    Use items = {};                         // of an array or a map
    Logical logical = Logical::kNone;
    int32_t size = 0;       // of a fixed, in bytes
    int32_t precision = 0;  // of a decimal
    int32_t scale = 0;      // digits behind the point, of a decimal or of the seconds of a time
    std::string name = {};  // of a record, an enum or a fixed, with its namespace
    JsonForm json_form = JsonForm::kUsual;
  };

  // Reads the bytes of a file that somebody has saved (base/text_input.h). Returns kInvalidArgument with the
  // field's name if something in the schema cannot be used.
  static Result<ValueSchema> read(std::string_view bytes);
  // Reads the schema of whole rows, which defines names that a schema of values may not define.
  static Result<ValueSchema> read_rows(std::string_view text);

  std::string text;  // for the head of a file: without the attributes that a reader could refuse
  std::vector<Type> types;
  uint32_t root = 0;  // the record that each value is
};

// In the order of ValueSchema::Kind.
inline constexpr std::string_view kKindNames[] = {"null",   "boolean", "int",    "long",  "float",
                                                  "double", "bytes",   "string", "fixed", "record",
                                                  "enum",   "array",   "map",    "union"};
inline std::string_view name_of(ValueSchema::Kind kind) { return kKindNames[static_cast<size_t>(kind)]; }

}  // namespace tributary::formats
