// Reads bytes that may be anything.
#pragma once
#include <ranges>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/base/varint.h"

namespace tributary::formats {

inline tl::unexpected<Error> malformed_part(std::string_view part) {
  return fail(Errc::kCorruption, std::string(part) + " is malformed");
}

// After a read beyond the end, or after refuse(), it is empty and all numbers are 0.
class CheckedInput {
 public:
  explicit CheckedInput(ByteView in) : rest_(in) {}

  bool ok() const { return ok_; }
  bool empty() const { return rest_.empty(); }
  size_t size() const { return rest_.size(); }
  void refuse() {
    ok_ = false;
    rest_ = {};
  }

  ByteView take(uint64_t size) {
    if (size > rest_.size()) return refuse(), ByteView{};
    return std::exchange(rest_, rest_.subspan(size)).first(size);
  }
  uint64_t take_varint() {
    if (!rest_.empty() && rest_[0] < 0x80) return std::exchange(rest_, rest_.subspan(1))[0];
    uint64_t value = 0;
    const size_t size = read_varint64(rest_, value);
    if (size == 0) return refuse(), 0;
    rest_ = rest_.subspan(size);
    return value;
  }
  int64_t take_long() { return unzigzag64(take_varint()); }
  ByteView take_bytes() { return take(static_cast<uint64_t>(take_long())); }
  uint64_t take_little_endian(size_t size) {
    uint64_t value = 0;
    for (const uint8_t byte : take(size) | std::views::reverse) value = value << 8 | byte;
    return value;
  }

 private:
  ByteView rest_;
  bool ok_ = true;
};

}  // namespace tributary::formats
