#include "tributary/storage/last_reads.h"

#include <algorithm>

#include "segment/read_plan.h"

namespace tributary::storage {

namespace {

constexpr size_t kMostSegmentsOfLastRead = 64;

Status keep_open(const Segment& segment) {
  segment.hold();
  (void)segment.open(SegmentPart::kOffsetIndex, ReadMode::kBlocking);  // a read can do without it
  if (segment.aborted_count > 0) TRIBUTARY_TRY(segment.open(SegmentPart::kTxnIndex, ReadMode::kBlocking));
  TRIBUTARY_TRY(segment.open(SegmentPart::kLog, ReadMode::kBlocking));
  return {};
}

}  // namespace

Result<LastRead> plan_last_read(const Log& log, Offset from, size_t max_bytes) {
  TRIBUTARY_ASSIGN(const ReadPlan whole,
                   log.plan_read({from, max_bytes, Isolation::kLogEnd, true}, log.end_offset()));
  const LogView& view = ReadPlan::State::of(whole).view;
  const size_t closed = view.sealed->size();
  const size_t first = std::max(view.find(from), closed - std::min(closed, kMostSegmentsOfLastRead));
  for (size_t i = first; i < closed; ++i) TRIBUTARY_TRY(keep_open(*(*view.sealed)[i]));
  from = std::max(from, view.base_of(first));
  return LastRead{from, plan_next_read(whole, {from, max_bytes, Isolation::kCommitted, true})};
}

// The bound stays the log's end, so the isolation only decides whether aborted transactions are named.
ReadPlan plan_next_read(const ReadPlan& earlier, const ReadRequest& request) {
  const ReadPlan::State& before = ReadPlan::State::of(earlier);
  auto state = std::make_shared<ReadPlan::State>(before);
  state->request = request;
  state->nothing = request.offset >= before.bound;
  state->segment = before.view.find(request.offset);
  state->place.reset();
  if (state->segment != before.segment) {
    state->search_from = 0;
  } else if (before.place) {
    state->search_from = before.place->position;
  }
  return ReadPlan(std::move(state));
}

}  // namespace tributary::storage
