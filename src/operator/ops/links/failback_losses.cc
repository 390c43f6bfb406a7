// A transaction can have records before the common end and its commit marker after it. The other cluster has
// aborted that transaction at the promotion, and the failback replaces our marker with theirs.
#include "links/failback_losses.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "common/wording.h"
#include "tributary/ops/batches.h"
#include "tributary/wire/control_record.h"

namespace tributary::ops {
namespace {

struct CutPart {
  int64_t records = 0;  // transaction markers do not count
  // Producers whose first marker commits a transaction that may have begun before the common end.
  std::set<ProducerId> committed;
};

// A producer's sequence numbers start at 0 in each epoch, and no transaction continues in a new epoch.
bool begins_epoch(const wire::BatchView& batch) { return !batch.is_control() && batch.base_sequence() == 0; }

Status read_range(Session& session, const FailbackCut& cut, Offset from, Offset until,
                  const std::function<void(const wire::BatchView&)>& take) {
  const auto visit = [&](const wire::BatchView& batch) {
    if (batch.base_offset() < until) take(batch);
    return Status{};
  };
  TRIBUTARY_TRY(
      read_batches(session.cluster(), {{cut.topic, cut.partition}, cut.leader, from, until}, visit));
  return {};
}

Result<CutPart> read_cut_part(Session& session, const FailbackCut& cut) {
  CutPart part;
  std::set<ProducerId> settled;
  const auto take = [&](const wire::BatchView& batch) {
    if (!batch.is_control()) part.records += batch.record_count();
    if (!batch.is_transactional() || !(batch.is_control() || begins_epoch(batch))) return;
    if (settled.insert(batch.producer_id()).second &&
        wire::control_type_of(batch) == wire::ControlType::kCommit)
      part.committed.insert(batch.producer_id());
  };
  TRIBUTARY_TRY(read_range(session, cut, std::max(cut.start, cut.common), cut.end, take));
  return part;
}

// What a producer has written since its last marker.
struct OpenPart {
  AbortedByFailback written;
  bool is_whole = false;  // nothing before the range that was read belongs to it

  void add(const wire::BatchView& batch) {
    if (batch.is_control() || begins_epoch(batch)) *this = {{}, true};
    if (!batch.is_control()) written.add({batch.record_count(), batch.base_offset()});
  }
};

// No index lists committed transactions, so this reads ever longer ranges that end at the common end.
Result<AbortedByFailback> find_aborted(Session& session, const FailbackCut& cut,
                                       const std::set<ProducerId>& producers) {
  if (producers.empty()) return AbortedByFailback{};
  for (int64_t length = 1024;; length *= 4) {
    const Offset from = std::max(cut.start, cut.common - length);
    std::map<ProducerId, OpenPart> parts;
    const auto take = [&](const wire::BatchView& batch) {
      if (producers.contains(batch.producer_id())) parts[batch.producer_id()].add(batch);
    };
    TRIBUTARY_TRY(read_range(session, cut, from, cut.common, take));
    const auto is_whole = [&](ProducerId producer) { return parts[producer].is_whole; };
    if (from > cut.start && !std::ranges::all_of(producers, is_whole)) continue;
    AbortedByFailback all;
    for (const auto& [producer, part] : parts) all.add(part.written);
    return all;
  }
}

}  // namespace

void AbortedByFailback::add(const AbortedByFailback& more) {
  records += more.records;
  if (more.first) first = std::min(*more.first, first.value_or(*more.first));
}

Status count_losses(Session& session, FailbackCut& cut) {
  TRIBUTARY_ASSIGN(const CutPart part, read_cut_part(session, cut));
  TRIBUTARY_ASSIGN(cut.aborted, find_aborted(session, cut, part.committed));
  cut.records = part.records;
  return {};
}

void note_aborted_records(Session& session, const FailbackCut& cut) {
  if (!cut.aborted || !cut.aborted->first) return;
  session.report.warn_last(fmt::format(
      "{0}-{1}: the failback also aborts {2} before COMMON-END, because only this cluster has committed the "
      "transaction. To save them before the failback, run 'tributary consume {0} -p {1} -o {3}:end "
      "--read-committed'. Afterward, they cannot be distinguished from other aborted records",
      cut.topic, cut.partition, number_of(cut.aborted->records, "record"), *cut.aborted->first));
}

}  // namespace tributary::ops
