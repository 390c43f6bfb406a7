#include "tributary/replica/copy_check.h"

#include <algorithm>

namespace tributary::replica {

// A consumer gets nothing above the other replica's high watermark.
FetchAction CopyCheck::on_answer(const wire::FetchResponse::PartitionData& answer) {
  if (answer.error_code != wire::ErrorCode::kNone)
    return {FetchAction::Kind::kStop, left_.from, std::string(wire::error_name(answer.error_code))};
  left_.to = std::min(left_.to, answer.high_watermark);
  for (ByteView rest = answer.records.value_or(ByteView()); !rest.empty() && left_.from < left_.to;) {
    const auto batch = wire::BatchView::parse(rest);
    if (!batch && batch.error().code == Errc::kTooLarge) break;  // the response ends within the batch
    if (!batch || !batch->crc_matches())
      return {FetchAction::Kind::kStop, left_.from, "the batch is corrupt"};
    compare(*batch);
    left_.from = std::max(left_.from, batch->next_offset());
    rest = rest.subspan(batch->size());
  }
  return {left_.from < left_.to ? FetchAction::Kind::kFetch : FetchAction::Kind::kDone, left_.from, {}};
}

// Replicas of a compacted topic skip different offsets.
void CopyCheck::compare(const wire::BatchView& batch) {
  const Offset base = batch.base_offset();
  const bool skips = base > left_.from && !own_.config().compact_policy && !absent_.covers(left_.from, base);
  const bool is_here = base >= own_.start_offset() && base < left_.to && !absent_.covers(base, base + 1);
  differs_ |= skips || (is_here && own_.epoch_for_offset(base) != batch.leader_epoch());
}

}  // namespace tributary::replica
