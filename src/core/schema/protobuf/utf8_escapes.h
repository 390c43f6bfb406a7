// Rewrites the octal escapes in the text of a Protobuf schema, for clients that misread them.
#pragma once
#include <string>
#include <string_view>

namespace tributary::schema::protobuf {

// Returns a .proto text with ü in place of \303\274. Both mean the same to protoc, but Confluent's Java
// client takes each escape for a character. Escapes that are not UTF-8 stay.
std::string without_utf8_escapes(std::string_view text);

}  // namespace tributary::schema::protobuf
