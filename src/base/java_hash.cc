#include "tributary/base/java_hash.h"

#include <cstdlib>

namespace tributary {
namespace {

constexpr uint32_t kReplacement = 0xFFFD;

struct CodePoint {
  uint32_t value;
  size_t bytes;
};

// Decodes the first code point. Each byte that is not valid UTF-8 becomes a replacement character.
CodePoint decode_front(std::string_view text) {
  const auto first = static_cast<uint8_t>(text.front());
  if (first < 0x80) return {first, 1};
  const size_t length = first >= 0xF0 && first < 0xF8 ? 4 : first >= 0xE0 ? 3 : first >= 0xC2 ? 2 : 0;
  if (length == 0 || first >= 0xF8 || text.size() < length) return {kReplacement, 1};
  uint32_t value = first & (0xFFu >> (length + 1));
  for (size_t i = 1; i < length; ++i) {
    const auto next = static_cast<uint8_t>(text[i]);
    if ((next & 0xC0) != 0x80) return {kReplacement, 1};
    value = value << 6 | (next & 0x3Fu);
  }
  return {value, length};
}

}  // namespace

int32_t java_hash(std::string_view utf8) {
  uint32_t hash = 0;
  while (!utf8.empty()) {
    const auto [value, bytes] = decode_front(utf8);
    utf8.remove_prefix(bytes);
    if (value >= 0x10000) {
      hash = 31 * hash + (0xD800 + ((value - 0x10000) >> 10));
      hash = 31 * hash + (0xDC00 + ((value - 0x10000) & 0x3FF));
    } else {
      hash = 31 * hash + value;
    }
  }
  return static_cast<int32_t>(hash);
}

int32_t partition_of_key(std::string_view key, int32_t partitions) {
  const int32_t hash = java_hash(key);
  return (hash == INT32_MIN ? 0 : std::abs(hash)) % partitions;
}

}  // namespace tributary
