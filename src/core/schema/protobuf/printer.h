// Writes a file as .proto text. The text depends only on the declarations, and every message keeps the index
// by which records name it.
#pragma once
#include "protobuf/library.h"

namespace tributary::schema::protobuf {

enum class Order : uint8_t {
  kDeclared,
  kSorted,  // imports, fields, enum values and reserved numbers; an enum's first value is its default, and
            // stays
  // As Confluent's Java client has it: public imports last, then plain fields, oneofs, and nested messages. A
  // map<…> may get another index, so this is only for comparisons.
  kByKind,
};

// With `declares_entries`, a map is a repeated field with a nested message.
std::string print_file(const File& file, Order order, bool declares_entries);

// Returns userId for user_id.
std::string default_json_name(std::string_view name);
// As the file writes it: int32, .shop.Order, or map<string, int32>.
std::string type_text(const Field& field);
// Returns "optional", "required" or "repeated" if the file has that word before the field.
std::string_view label_of(const Field& field);

}  // namespace tributary::schema::protobuf
