// Reads and writes the aborted transactions of a segment, in the order of their markers. The file exists only
// if there are any. Each entry has this form:
//   {version i16 = 0, producer id i64, first offset i64, last offset i64 (of the marker), last stable offset
//   i64}
#pragma once
#include <array>
#include <optional>
#include <span>
#include <vector>

#include "tributary/storage/file_system.h"

namespace tributary::storage {

inline constexpr size_t kTxnEntrySize = 34;

struct AbortedEntry {
  int64_t producer_id = -1;
  Offset first_offset = 0;
  Offset last_offset = 0;
  Offset last_stable_offset = 0;
};

std::array<uint8_t, kTxnEntrySize> encode_aborted(const AbortedEntry& entry);
// Returns null for an unknown version.
std::optional<AbortedEntry> decode_aborted(std::span<const uint8_t, kTxnEntrySize> bytes);
Status write_aborted(File& file, size_t index, const AbortedEntry& entry);
// Returns kCorruption for an unknown version.
Result<AbortedEntry> read_aborted(const File& file, size_t index, ReadMode mode);
// Returns how many of the first `count` entries are below `offset`. A truncation to `offset` keeps these.
Result<size_t> aborted_below(const File& file, size_t count, Offset offset, ReadMode mode);
// Adds the entries that overlap [from, upto) to `out`. Returns true if later segments have no more for that
// range.
Result<bool> collect_aborted(const File& file, size_t count, Offset from, Offset upto, ReadMode mode,
                             std::vector<AbortedEntry>& out);

}  // namespace tributary::storage
