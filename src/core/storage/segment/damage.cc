#include "segment/damage.h"

#include <algorithm>

#include "segment/batch_header.h"
#include "tributary/wire/batch_layout.h"

namespace tributary::storage {
namespace {

constexpr size_t kWindow = 16 << 20;  // enough for the largest batch of the metadata log and the next one
constexpr uint64_t kSector = 512;

bool is_zero(ByteView bytes) {
  return std::ranges::all_of(bytes, [](uint8_t byte) { return byte == 0; });
}

// Returns the place of the first intact batch with a higher offset, or the end.
size_t find_batch(ByteView bytes, Offset above) {
  for (size_t at = 1; at + wire::kBatchHeaderSize <= bytes.size(); ++at) {
    if (static_cast<int8_t>(bytes[at + wire::kMagicAt]) != wire::kMagicV2) continue;
    const auto header = BatchHeader::decode(bytes.subspan(at));
    if (!header || header->base_offset <= above || header->size > bytes.size() - at) continue;
    const auto batch = wire::BatchView::parse(bytes.subspan(at, header->size));
    if (batch && batch->crc_matches()) return at;
  }
  return bytes.size();
}

// The file ends inside the batch.
bool is_cut_short(ByteView bytes) {
  if (bytes.size() < wire::kBatchHeaderSize) return true;
  const auto header = BatchHeader::decode(bytes);
  return header && header->size > bytes.size();
}

// A sector ends within the batch's offset, and its part of the offset is zero though it should not be.
bool lacks_start_of_offset(ByteView bytes, const BrokenBatch& broken) {
  constexpr uint64_t kSectorUnit = 64;  // divides every sector size, also that of MemoryFileSystem
  const size_t in_sector = kSectorUnit - broken.position % kSectorUnit;
  if (in_sector >= sizeof(Offset) || in_sector > bytes.size()) return false;
  const Offset expected_part = broken.expected >> (8 * (sizeof(Offset) - in_sector));
  return expected_part != 0 && is_zero(bytes.first(in_sector));
}

// What a power cut has kept from the disk reads as zeros: the beginning of a write, or whole sectors.
bool has_hole(ByteView bytes, const BrokenBatch& broken) {
  const size_t never_zero = broken.expected > 0 ? sizeof(Offset) : sizeof(Offset) + sizeof(int32_t);
  if (is_zero(bytes.first(std::min(bytes.size(), never_zero)))) return true;
  if (lacks_start_of_offset(bytes, broken)) return true;
  for (size_t at = (kSector - broken.position % kSector) % kSector; at + kSector <= bytes.size();
       at += kSector) {
    if (is_zero(bytes.subspan(at, kSector))) return true;
  }
  return false;
}

}  // namespace

Result<bool> is_damaged(const File& file, const BrokenBatch& broken) {
  std::vector<uint8_t> buffer(std::min<uint64_t>(broken.file_size - broken.position, kWindow));
  TRIBUTARY_ASSIGN(const size_t got, file.read_at(broken.position, buffer, ReadMode::kBlocking));
  const ByteView bytes = ByteView(buffer).first(got);
  const size_t next = find_batch(bytes, broken.expected);
  const bool goes_on = next < bytes.size() || (!broken.is_last_segment && !is_cut_short(bytes));
  return goes_on && !has_hole(bytes.first(next), broken);
}

}  // namespace tributary::storage
