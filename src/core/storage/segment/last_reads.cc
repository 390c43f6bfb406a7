#include "tributary/storage/last_reads.h"

#include "segment/read_plan.h"

namespace tributary::storage {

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
