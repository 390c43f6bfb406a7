// Bytes to which many small parts are appended, which a vector does slowly.
#pragma once
#include <algorithm>
#include <cstring>
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::formats {

class ByteBuffer {
 public:
  ByteView view() const { return ByteView(bytes_).first(size_); }
  size_t size() const { return size_; }
  size_t memory() const { return bytes_.size(); }
  void clear() { size_ = 0; }
  void append(ByteView part) {
    if (!part.empty()) std::memcpy(extend(part.size()), part.data(), part.size());
  }
  // In little-endian order.
  template <typename Number>
  void append_number(Number value) {
    static_assert(std::endian::native == std::endian::little);
    std::memcpy(extend(sizeof value), &value, sizeof value);
  }
  void prepend(ByteView part) {
    extend(part.size());
    std::memmove(bytes_.data() + part.size(), bytes_.data(), size_ - part.size());
    std::ranges::copy(part, bytes_.begin());
  }

 private:
  uint8_t* extend(size_t size) {
    if (bytes_.size() - size_ < size) bytes_.resize(std::max(size_ + size, 2 * bytes_.size()));
    size_ += size;
    return bytes_.data() + size_ - size;
  }

  std::vector<uint8_t> bytes_;  // as many as there is room for
  size_t size_ = 0;
};

}  // namespace tributary::formats
