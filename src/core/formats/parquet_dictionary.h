// The different values of a column, numbered in the order in which they came.
#pragma once
#include <optional>
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::formats {

class ParquetDictionary {
 public:
  // With `has_lengths`, the PLAIN encoding of a value begins with its length.
  explicit ParquetDictionary(bool has_lengths) : skipped_(has_lengths ? sizeof(uint32_t) : 0) {}

  // Returns the number of a value, which may be new; null: there is no room for it. `content` has no length.
  std::optional<uint16_t> find_or_add(ByteView content);
  // These two have Parquet's PLAIN encoding.
  ByteView value(uint16_t number) const {
    const size_t begin = number == 0 ? 0 : ends_[number - 1];
    return ByteView(values_).subspan(begin, ends_[number] - begin);
  }
  ByteView values() const { return values_; }  // one after the other
  size_t count() const { return ends_.size(); }
  size_t size() const {
    return values_.size() + ends_.size() * sizeof(uint32_t) + slots_.size() * sizeof(uint16_t);
  }

 private:
  ByteView content_of(uint16_t number) const { return value(number).subspan(skipped_); }
  // Returns the slot that has the value, or the free one where it belongs.
  uint16_t& slot_of(ByteView content);
  void grow();

  size_t skipped_;
  std::vector<uint8_t> values_;
  std::vector<uint32_t> ends_;   // where each value ends
  uint16_t last_ = 0;            // the number that was returned last, as many values come in a row
  std::vector<uint16_t> slots_;  // a hash table of numbers + 1; 0: free
};

}  // namespace tributary::formats
