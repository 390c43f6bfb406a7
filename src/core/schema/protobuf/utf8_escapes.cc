#include "protobuf/utf8_escapes.h"

#include <simdjson.h>

#include <charconv>

namespace tributary::schema::protobuf {
namespace {

constexpr size_t kEscapeSize = 4;

// Returns the bytes of the escapes from \200 to \377 with which the text begins.
std::string high_bytes_at(std::string_view text) {
  std::string bytes;
  for (; text.size() >= kEscapeSize && text.front() == '\\'; text.remove_prefix(kEscapeSize)) {
    uint8_t byte = 0;
    std::from_chars(text.data() + 1, text.data() + kEscapeSize, byte, 8);
    if (byte < 0x80) break;
    bytes += static_cast<char>(byte);
  }
  return bytes;
}

}  // namespace

std::string without_utf8_escapes(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const std::string bytes = high_bytes_at(text);
    const size_t size = !bytes.empty() ? bytes.size() * kEscapeSize : text.front() == '\\' ? 2 : 1;
    const std::string_view taken = text.substr(0, size);
    plain += !bytes.empty() && simdjson::validate_utf8(bytes) ? std::string_view(bytes) : taken;
    text.remove_prefix(taken.size());
  }
  return plain;
}

}  // namespace tributary::schema::protobuf
