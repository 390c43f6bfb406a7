// Any text is a broker's report of its activity or is refused, and every report can be added to others.
#include "operator/ops/activity/activity_sums.h"
#include "operator/ops/groups/judge_lag.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const reports::Parts parts{std::string(as_text(ByteView{data, size}))};
  if (const auto told = ops::read_activity<reports::Activity<reports::Sample>>(parts)) {
    for (const auto& sample : ops::sum_samples({{1, {*told}}, {2, {*told}}}, {}).samples)
      TRIBUTARY_ASSERT(sample.missing_brokers.empty());
  }
  if (const auto told = ops::read_activity<reports::Activity<reports::TopicTally>>(parts)) {
    for (const auto& [name, topic] : ops::sum_topics({{1, {*told}}, {2, {*told}}}, 0))
      TRIBUTARY_ASSERT(topic.size_bytes >= 0);
  }
  if (const auto told = ops::read_activity<reports::Activity<reports::GroupLags>>(parts))
    TRIBUTARY_ASSERT(ops::choose_lags({{1, {*told}}, {2, {*told}}}, {{"g"}}).size() <= 1);
  if (const auto told = ops::read_activity<reports::Activity<reports::GroupProgress>>(parts)) {
    for (const auto& progress : told->items)
      TRIBUTARY_ASSERT(!ops::judge_lag({"Stable", std::nullopt, progress}).text.empty());
  }
  return 0;
}
