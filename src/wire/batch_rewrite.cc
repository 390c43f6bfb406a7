#include "tributary/wire/batch_rewrite.h"

#include <algorithm>
#include <cstring>

#include "record_writer.h"
#include "tributary/wire/batch_layout.h"

namespace tributary::wire {

namespace {

// Among the attributes. Kafka's format leaves it unused, and its cleaner clears it too.
constexpr int16_t kErasedBit = 0x4000;

// The header is in `out` from `start` on, and the records follow it.
void seal(std::vector<uint8_t>& out, size_t start) {
  store_be(out.data() + start + kLengthAt, static_cast<int32_t>(out.size() - start - kBatchPrefixSize));
  stamp_crc(MutableBytes(out).subspan(start));
}

void append_records(const BatchView& batch, std::span<const RecordView> kept,
                    std::optional<TimestampMs> horizon, std::vector<uint8_t>& out) {
  for (const RecordView& one : kept) {
    const int64_t delta = horizon ? timestamp_of(batch, one) - *horizon : one.timestamp_delta;
    write_record(out, delta, one.offset_delta, one.body());
  }
}

TimestampMs largest_timestamp(const BatchView& batch, std::span<const RecordView> kept) {
  TimestampMs largest = kNoTimestamp;
  for (const RecordView& one : kept) largest = std::max(largest, timestamp_of(batch, one));
  return largest;
}

}  // namespace

Status rewrite_batch(const BatchView& batch, std::span<const RecordView> kept,
                     std::optional<TimestampMs> horizon, std::vector<uint8_t>& out) {
  const size_t start = out.size();
  const ByteView header = batch.bytes().first(kBatchHeaderSize);
  out.insert(out.end(), header.begin(), header.end());
  if (batch.codec_id() == 0) {
    append_records(batch, kept, horizon, out);
  } else {
    std::vector<uint8_t> plain;
    append_records(batch, kept, horizon, plain);
    TRIBUTARY_TRY(compress(static_cast<Codec>(batch.codec_id()), plain, out));
  }
  uint8_t* at = out.data() + start;
  store_be(at + kAttributesAt,
           static_cast<int16_t>((batch.attributes() & ~kErasedBit) | (horizon ? kHorizonBit : 0)));
  if (horizon) store_be(at + kBaseTimestampAt, *horizon);
  store_be(at + kMaxTimestampAt, largest_timestamp(batch, kept));
  store_be(at + kCountAt, static_cast<int32_t>(kept.size()));
  seal(out, start);
  return {};
}

void write_empty_batch(const BatchView& batch, std::vector<uint8_t>& out) {
  const size_t start = out.size();
  const ByteView header = batch.bytes().first(kBatchHeaderSize);
  out.insert(out.end(), header.begin(), header.end());
  uint8_t* at = out.data() + start;
  store_be(at + kAttributesAt,
           static_cast<int16_t>(batch.attributes() & ~(kCodecBits | kHorizonBit | kErasedBit)));
  store_be(at + kBaseTimestampAt, batch.max_timestamp());
  store_be(at + kCountAt, int32_t{0});
  seal(out, start);
}

Status erase_from_batch(const BatchView& batch, std::span<const RecordView> kept, std::vector<uint8_t>& out) {
  const size_t start = out.size();
  if (kept.empty()) write_empty_batch(batch, out);
  if (!kept.empty()) TRIBUTARY_TRY(rewrite_batch(batch, kept, std::nullopt, out));
  if (!is_whole(batch)) return {};
  uint8_t* attributes = out.data() + start + kAttributesAt;
  store_be(attributes, static_cast<int16_t>(load_be<int16_t>(attributes) | kErasedBit));
  seal(out, start);
  return {};
}

bool is_whole(const BatchView& batch) {
  return batch.record_count() > batch.last_offset_delta() || (batch.attributes() & kErasedBit) != 0;
}

void write_gap(Offset first, Offset last, LeaderEpoch epoch, std::vector<uint8_t>& out,
               TimestampMs base_timestamp) {
  const size_t start = out.size();
  out.resize(start + kBatchHeaderSize, 0xff);  // times and producer: none
  uint8_t* at = out.data() + start;
  store_be(at, first);
  store_be(at + kBatchPrefixSize, raw(epoch));
  at[kMagicAt] = kMagicV2;
  store_be(at + kAttributesAt, int16_t{0});
  store_be(at + kLastOffsetDeltaAt, static_cast<int32_t>(last - first));
  store_be(at + kBaseTimestampAt, base_timestamp);
  store_be(at + kCountAt, int32_t{0});
  seal(out, start);
}

size_t remove_positions(MutableBytes batches) {
  size_t kept = 0;
  Offset last = -1;
  LeaderEpoch epoch = kNoLeaderEpoch;
  for (ByteView rest = batches; const auto batch = BatchView::parse(rest);) {
    const size_t size = batch->size();
    last = batch->last_offset();
    epoch = batch->leader_epoch();
    // The cleaner can leave a position without its record.
    if (!batch->is_control() || batch->has_producer()) {
      std::memmove(batches.data() + kept, rest.data(), size);
      kept += size;
    }
    rest = rest.subspan(size);
  }
  if (kept > 0 || last < 0) return kept;
  std::vector<uint8_t> gap;
  write_gap(last, last, epoch, gap);
  std::ranges::copy(gap, batches.begin());
  return gap.size();
}

}  // namespace tributary::wire
