#include "segment/batch_rebuild.h"

#include <algorithm>

#include "tributary/wire/batch_layout.h"

namespace tributary::storage {

namespace {

// Returns the same records with the offset deltas 0, 1, 2, ... as an uncompressed batch.
std::vector<uint8_t> renumber(const wire::BatchView& batch, ByteView plain) {
  wire::BatchBuilder builder({});
  wire::RecordIterator records(plain, batch.record_count());
  while (const auto record = records.next()) {
    builder.append(batch.base_timestamp() + record->timestamp_delta, *record);
  }
  return builder.build();
}

}  // namespace

Status rebuild_batch(const wire::BatchView& batch, ByteView plain, const RebuildPlan& plan,
                     std::vector<uint8_t>& out) {
  out.assign(batch.bytes().begin(), batch.bytes().begin() + wire::kBatchHeaderSize);
  std::vector<uint8_t> renumbered;
  if (!plan.keep_offsets) {
    renumbered = renumber(batch, plain);
    plain = ByteView(renumbered).subspan(wire::kBatchHeaderSize);
    // The builder's base timestamp is that of the first record, so take it over.
    std::copy_n(renumbered.begin() + wire::kBaseTimestampAt, 8, out.begin() + wire::kBaseTimestampAt);
  }
  if (plan.codec == wire::Codec::kNone) {
    out.insert(out.end(), plain.begin(), plain.end());
  } else {
    TRIBUTARY_TRY(wire::compress(plan.codec, plain, out, plan.level));
  }
  const auto attributes = static_cast<int16_t>((batch.attributes() & ~wire::kCodecBits) |
                                               static_cast<int16_t>(static_cast<int8_t>(plan.codec)));
  store_be(out.data() + wire::kLengthAt, static_cast<int32_t>(out.size() - wire::kBatchPrefixSize));
  store_be(out.data() + wire::kAttributesAt, attributes);
  wire::stamp_crc(out);
  return {};
}

void stamp_timestamps(MutableBytes batch, wire::TimestampType type, TimestampMs max_timestamp,
                      TimestampMs now) {
  if (type == wire::TimestampType::kLogAppendTime) {
    wire::stamp_log_append_time(batch, now);
    return;
  }
  const auto attributes = load_be<int16_t>(batch.data() + wire::kAttributesAt);
  const auto create_time = static_cast<int16_t>(attributes & ~wire::kLogAppendTimeBit);
  if (attributes == create_time && load_be<int64_t>(batch.data() + wire::kMaxTimestampAt) == max_timestamp)
    return;
  store_be(batch.data() + wire::kAttributesAt, create_time);
  store_be(batch.data() + wire::kMaxTimestampAt, max_timestamp);
  wire::stamp_crc(batch);
}

}  // namespace tributary::storage
