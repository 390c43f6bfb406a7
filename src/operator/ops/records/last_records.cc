#include "tributary/ops/last_records.h"

#include <algorithm>

#include "tributary/link/record_selector.h"

namespace tributary::ops {
namespace {

template <typename Visit>
Status for_each_offset(Cluster& cluster, const BatchRange& range, Visit visit) {
  link::RecordSelector selector;
  const link::RecordSelector::Selection all{
      .from = range.from, .inflation = {kInflatedLimit, wire::IfLarge::kOverdraw}, .until = range.until};
  TRIBUTARY_TRY(read_batches(cluster, range, [&](const wire::BatchView& batch) -> Status {
    if (batch.is_control() || batch.base_offset() >= range.until) return {};
    TRIBUTARY_TRY(selector.select(batch, all));
    for (const wire::RecordView& record : selector.kept()) visit(batch.base_offset() + record.offset_delta);
    return {};
  }));
  return {};
}

}  // namespace

// Goes back in steps that double. The step that finds too many records is read once more.
Result<Offset> find_last_records(Cluster& cluster, const BatchRange& range, int64_t count) {
  BatchRange step = range;
  step.from = range.until;
  for (int64_t length = count; count > 0 && step.from > range.from; length *= 2) {
    length = std::min(length, step.from - range.from);
    step.until = std::exchange(step.from, step.from - length);
    TRIBUTARY_TRY(for_each_offset(cluster, step, [&](Offset) { --count; }));
  }
  Offset first = step.from;
  if (count < 0) {
    TRIBUTARY_TRY(for_each_offset(cluster, step, [&](Offset offset) {
      if (count++ == 0) first = offset;
    }));
  }
  return first;
}

}  // namespace tributary::ops
