// The types of the values in hourly files, in Avro's terms. schema/columns.h makes them of schema files and
// of registered schemas.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::formats {

struct ValueSchema {
  // A type where it is used: by itself, or in a union with null. If that type is a union too, both form one
  // union that begins with null.
  struct Use {
    uint32_t type = 0;    // its place in `types`
    int8_t null_at = -1;  // null's branch in the union; -1: there is no such union
  };
  struct Field {
    std::string name;
    Use use;
    std::optional<std::vector<uint8_t>> missing = {};  // what is written if an object does not have the field
    bool is_lenient = false;                           // a value that does not fit counts as missing
    std::string column = {};                           // its name in the files, if that is another one
    // What identifies it in other versions of the schema, the strongest first. Empty: only its name.
    std::vector<std::string> identities = {};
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
    kUnion,  // the names of its fields are those of Parquet's columns
  };
  enum class Logical : uint8_t { kNone, kDecimal, kUuid, kDate, kTimeOfDay, kTimestamp, kLocalTimestamp };
  // What a string holds.
  enum class JsonForm : uint8_t {
    kUsual,
    kText,    // the JSON text of any value
    kOthers,  // a JSON object with the members that the record around it has no fields for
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

  uint32_t add(Type type) {
    types.push_back(std::move(type));
    return static_cast<uint32_t>(types.size() - 1);
  }
  // Returns the use of a union with these types, which are named by their positions.
  Use add_union(const std::vector<uint32_t>& branches);
  // Returns the types of all branches, or the type itself. Null stands for null.
  std::vector<std::optional<uint32_t>> branches_of(Use use) const;
  // Returns the encoding of null, if the use allows it.
  std::optional<std::vector<uint8_t>> null_of(Use use) const;

  std::string text = {};  // for the head of an Avro file
  std::vector<Type> types = {};
  uint32_t root = 0;             // the record that each value is
  bool is_beside_bytes = false;  // `value` stays bytes, and the column typed_value has these types
};

// In the order of ValueSchema::Kind.
inline constexpr std::string_view kKindNames[] = {"null",   "boolean", "int",    "long",  "float",
                                                  "double", "bytes",   "string", "fixed", "record",
                                                  "enum",   "array",   "map",    "union"};
inline std::string_view name_of(ValueSchema::Kind kind) { return kKindNames[static_cast<size_t>(kind)]; }

}  // namespace tributary::formats
