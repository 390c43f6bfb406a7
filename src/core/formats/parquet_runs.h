// Parquet's hybrid of run-length encoding and bit-packing, for levels and places in a dictionary. Eight equal
// values begin a run; others are packed in groups of eight.
#pragma once
#include <array>
#include <vector>

#include "tributary/base/bytes.h"

namespace tributary::formats {

class ParquetRuns {
 public:
  // `width` is the number of bits that the values need.
  explicit ParquetRuns(int width) : width_(width) {}

  void put(uint16_t value) {
    if (run_ > 0 && value == group_[0]) {
      ++run_;
    } else {
      put_other(value);
    }
  }
  size_t size() const { return bytes_.size(); }
  // Returns what was written, and begins again.
  std::vector<uint8_t> finish();

 private:
  void put_other(uint16_t value);
  void end_run();
  void pack_group();

  int width_;
  uint32_t run_ = 0;                 // so many values were equal to the first of group_
  std::array<uint16_t, 8> group_{};  // what is neither packed nor in a run
  size_t in_group_ = 0;
  size_t header_ = 0;  // where the last packed groups have their header
  int room_ = 0;       // how many groups can still follow that header
  std::vector<uint8_t> bytes_;
};

}  // namespace tributary::formats
