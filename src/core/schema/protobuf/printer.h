// Writes a file as .proto text. The text depends only on the declarations, and every message keeps the index
// by which records name it.
#pragma once
#include "protobuf/library.h"

namespace tributary::schema::protobuf {

// `sorted` orders imports, fields, enum values and reserved numbers. An enum's first value is its default,
// and stays. With `declares_entries`, a map is a repeated field with a nested message.
std::string print_file(const File& file, bool sorted, bool declares_entries);

// Returns userId for user_id.
std::string default_json_name(std::string_view name);
// As the file writes it: int32, .shop.Order, or map<string, int32>.
std::string type_text(const Field& field);
// Returns "optional", "required" or "repeated" if the file has that word before the field.
std::string_view label_of(const Field& field);

}  // namespace tributary::schema::protobuf
