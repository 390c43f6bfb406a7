#include "parquet_runs.h"

#include "tributary/formats/avro_encoding.h"

namespace tributary::formats {

void ParquetRuns::put_other(uint16_t value) {
  if (run_ > 0) end_run();
  group_[in_group_++] = value;
  if (in_group_ < group_.size()) return;
  const bool are_equal = std::ranges::count(group_, value) == std::ssize(group_);
  if (!are_equal) return pack_group();
  run_ = static_cast<uint32_t>(group_.size());
  in_group_ = 0;
}

void ParquetRuns::end_run() {
  put_varint(bytes_, uint64_t{run_} << 1);
  for (int bit = 0; bit < width_; bit += 8) bytes_.push_back(static_cast<uint8_t>(group_[0] >> bit));
  run_ = 0;
  room_ = 0;
}

void ParquetRuns::pack_group() {
  constexpr int kMostGroups = 63;  // so the header is one byte
  if (room_ == 0) {
    header_ = bytes_.size();
    bytes_.push_back(1);
    room_ = kMostGroups;
  }
  bytes_[header_] += 2;
  --room_;
  uint32_t bits = 0;
  int count = 0;
  for (const uint16_t value : group_) {
    bits |= uint32_t{value} << count;
    for (count += width_; count >= 8; count -= 8, bits >>= 8) bytes_.push_back(static_cast<uint8_t>(bits));
  }
  in_group_ = 0;
}

std::vector<uint8_t> ParquetRuns::finish() {
  if (run_ > 0) end_run();
  if (in_group_ > 0) {
    std::fill(group_.begin() + static_cast<ptrdiff_t>(in_group_), group_.end(), 0);
    pack_group();
  }
  room_ = 0;
  return std::exchange(bytes_, {});
}

}  // namespace tributary::formats
