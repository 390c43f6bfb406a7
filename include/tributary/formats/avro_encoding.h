// Avro's binary encoding of numbers, bytes and strings.
#pragma once
#include <array>
#include <bit>
#include <optional>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/varint.h"

namespace tributary::formats {

inline void put_varint(std::vector<uint8_t>& out, uint64_t value) {
  for (; value >= 0x80; value >>= 7) out.push_back(static_cast<uint8_t>(value | 0x80));
  out.push_back(static_cast<uint8_t>(value));
}

// For int, long, lengths, counts, and the branch of a union.
[[gnu::always_inline]] inline void put_long(std::vector<uint8_t>& out, int64_t value) {
  const uint64_t bits = zigzag64(value);
  bits < 0x80 ? out.push_back(static_cast<uint8_t>(bits)) : put_varint(out, bits);
}

inline void put_bytes(std::vector<uint8_t>& out, ByteView value) {
  put_long(out, static_cast<int64_t>(value.size()));
  out.insert(out.end(), value.begin(), value.end());
}

template <typename Real>
void put_real(std::vector<uint8_t>& out, Real value) {
  static_assert(std::endian::native == std::endian::little, "Avro has these numbers in little-endian order");
  const auto bytes = std::bit_cast<std::array<uint8_t, sizeof(Real)>>(value);
  out.insert(out.end(), bytes.begin(), bytes.end());
}

// `number` is in two's complement, the highest byte first. `size` is that of a fixed, or 0 for bytes.
inline void put_decimal(std::vector<uint8_t>& out, ByteView number, size_t size) {
  if (size == 0) return put_bytes(out, number);
  out.insert(out.end(), size - number.size(), number.front() < 0x80 ? 0 : 0xff);
  out.insert(out.end(), number.begin(), number.end());
}

// For a union of null and bytes, in this order.
inline void put_nullable_bytes(std::vector<uint8_t>& out, const std::optional<ByteView>& value) {
  put_long(out, value ? 1 : 0);
  if (value) put_bytes(out, *value);
}

// Avro's strings are UTF-8. Other text is taken for Latin-1.
inline std::vector<uint8_t> latin1_to_utf8(ByteView text) {
  std::vector<uint8_t> utf8;
  for (const uint8_t c : text) {
    if (c >= 0x80) utf8.push_back(static_cast<uint8_t>(0xc0 | (c >> 6)));
    utf8.push_back(c < 0x80 ? c : static_cast<uint8_t>(0x80 | (c & 0x3f)));
  }
  return utf8;
}

// `text` must be UTF-8. Returns null if it has a character above U+00FF.
inline std::optional<std::vector<uint8_t>> utf8_to_latin1(std::string_view text) {
  std::vector<uint8_t> bytes;
  for (size_t i = 0; i < text.size(); ++i) {
    const auto lead = static_cast<uint8_t>(text[i]);
    if (lead > 0xc3) return std::nullopt;
    bytes.push_back(lead < 0x80 ? lead : static_cast<uint8_t>((lead << 6) | (text[++i] & 0x3f)));
  }
  return bytes;
}

// Reads what these functions have written; nothing is checked.
class AvroInput {
 public:
  explicit AvroInput(ByteView in) : next_(in.data()) {}

  int64_t take_long() {
    const uint8_t* at = next_;
    uint64_t value = *at & 0x7f;
    for (int shift = 7; *at++ >= 0x80; shift += 7) value |= (*at & uint64_t{0x7f}) << shift;
    next_ = at;
    return unzigzag64(value);
  }
  ByteView take(size_t size) { return {std::exchange(next_, next_ + size), size}; }
  ByteView take_bytes() { return take(static_cast<size_t>(take_long())); }

 private:
  const uint8_t* next_;
};

}  // namespace tributary::formats
