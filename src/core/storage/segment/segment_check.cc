#include "tributary/storage/segment_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "segment/batch_scanner.h"
#include "segment/segment.h"

namespace tributary::storage {

namespace {
constexpr uint64_t kCheckedAtOnce = 1 << 20;
constexpr uint64_t kAskedAtOnce = 8 << 20;  // more than the kernel reads ahead for the step before

// Checks the two fields of a batch that its CRC does not cover. Even a log that is not compacted may skip
// offsets: it was compacted once, or records were given up. But where it skips none, a changed base offset
// always overlaps a neighbour or leaves the segment.
class BatchOrder {
 public:
  BatchOrder(const Segment& segment, uint64_t position) : bounds_(segment.bounds), next_(segment.base) {
    if (position == 0) last_epoch_ = bounds_.first_epoch;
  }

  Status note(const BatchScanner::Item& item) {
    const BatchHeader& header = item.header;
    if (header.base_offset < next_ || header.last_offset >= bounds_.end) {
      return fail(Errc::kCorruption,
                  fmt::format("the offsets are out of order at position {}", item.position));
    }
    TRIBUTARY_TRY(check_last_epoch(header.leader_epoch));
    next_ = header.last_offset + 1;
    epoch_before_ = std::exchange(last_epoch_, header.leader_epoch);
    last_position_ = item.position;
    return {};
  }

  // Takes what follows a step: the two batches that its last one is compared with, or the segment's end.
  Status note_following(BatchScanner& rest) {
    for (int i = 0; i < 2; ++i) {
      TRIBUTARY_ASSIGN(const auto item, rest.next());
      if (!item) return check_last_epoch(bounds_.last_epoch);
      TRIBUTARY_TRY(note(*item));
    }
    return {};
  }

 private:
  // Epochs that go back and stay there are no damage of the disk, so only a single batch counts.
  Status check_last_epoch(LeaderEpoch after) const {
    if (!epoch_before_ || *epoch_before_ > after || last_epoch_ == kNoLeaderEpoch) return {};
    if (after == kNoLeaderEpoch || (*epoch_before_ <= last_epoch_ && last_epoch_ <= after)) return {};
    return fail(Errc::kCorruption,
                fmt::format("the batch at position {} has a wrong leader epoch", last_position_));
  }

  const Segment::Bounds bounds_;
  Offset next_;
  uint64_t last_position_ = 0;
  std::optional<LeaderEpoch> last_epoch_;
  std::optional<LeaderEpoch> epoch_before_;
};

}  // namespace

Offset SegmentCheck::base_offset() const { return segment_->base; }

void SegmentCheck::ask_whether_cached() {
  if (position_ < asked_up_to_) return;
  const uint64_t size = std::min(kAskedAtOnce, segment_->size - position_);
  is_cached_ = file_->residency(position_, size) == Residency::kCached;
  asked_up_to_ = position_ + size;
}

Result<uint64_t> SegmentCheck::step() {
  if (!file_) {
    TRIBUTARY_ASSIGN(file_, segment_->open(SegmentPart::kLog, ReadMode::kBlocking));
  }
  if (position_ == segment_->size) {
    segment_->release_files();
    return 0;
  }
  ask_whether_cached();
  const uint64_t begin = position_;
  BatchScanner scanner(*file_, begin, segment_->size, BatchScanner::Depth::kWhole, ReadMode::kBlocking,
                       BatchScanner::kLargeChunk);
  BatchOrder order(*segment_, begin);
  while (position_ < begin + kCheckedAtOnce) {
    TRIBUTARY_ASSIGN(const auto item, scanner.next());
    if (!item) break;
    const auto batch = wire::BatchView::parse(item->bytes);
    if (!batch || !batch->crc_matches())
      return fail(Errc::kCorruption, fmt::format("the batch at position {} is corrupt", position_));
    TRIBUTARY_TRY(order.note(*item));
    position_ = scanner.position();
  }
  BatchScanner rest(*file_, position_, segment_->size, BatchScanner::Depth::kHeaders, ReadMode::kBlocking,
                    wire::kBatchHeaderSize);
  TRIBUTARY_TRY(order.note_following(rest));
  if (!is_cached_) file_->drop_cached(begin, position_ - begin);
  return position_ - begin;
}

}  // namespace tributary::storage
