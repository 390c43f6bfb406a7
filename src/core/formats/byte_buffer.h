// Bytes to which many small parts are appended, which a vector does slowly.
#pragma once
#include <algorithm>
#include <cstring>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/large_buffer.h"
#include "tributary/base/varint.h"

namespace tributary::formats {

class ByteBuffer {
 public:
  ByteBuffer() = default;
  // Begins with these bytes, and has room for so many more.
  ByteBuffer(std::vector<uint8_t> bytes, size_t room) : bytes_(std::move(bytes)), size_(bytes_.size()) {
    bytes_.resize(size_ + room);
  }
  std::vector<uint8_t> release() && {
    bytes_.resize(size_);
    return std::move(bytes_);
  }

  ByteView view() const { return ByteView(bytes_).first(size_); }
  size_t size() const { return size_; }
  size_t memory() const { return bytes_.size(); }
  void clear() { size_ = 0; }
  void clear_and_shrink() {
    clear();
    free_if_large(bytes_);
  }
  void cut_to(size_t size) { size_ = size; }
  void append(ByteView part) {
    if (!part.empty()) std::memcpy(extend(part.size()), part.data(), part.size());
  }
  // In little-endian order.
  template <typename Number>
  void append_number(Number value) {
    static_assert(std::endian::native == std::endian::little);
    std::memcpy(extend(sizeof value), &value, sizeof value);
  }
  // As Avro encodes it.
  [[gnu::always_inline]] void append_long(int64_t value) {
    uint64_t bits = zigzag64(value);
    for (; bits >= 0x80; bits >>= 7) append_number(static_cast<uint8_t>(bits | 0x80));
    append_number(static_cast<uint8_t>(bits));
  }
  void prepend(ByteView part) {
    if (part.empty()) return;
    extend(part.size());
    std::memmove(bytes_.data() + part.size(), bytes_.data(), size_ - part.size());
    std::ranges::copy(part, bytes_.begin());
  }

 private:
  uint8_t* extend(size_t size) {
    if (bytes_.size() - size_ < size) [[unlikely]]
      grow(size);
    size_ += size;
    return bytes_.data() + size_ - size;
  }

  // A large part gets some room behind it, so that the next small one does not double the buffer.
  [[gnu::noinline]] void grow(size_t size) {
    bytes_.resize(std::max(size_ + size + size / 16, 2 * bytes_.size()));
  }

  std::vector<uint8_t> bytes_;  // as many as there is room for
  size_t size_ = 0;
};

}  // namespace tributary::formats
