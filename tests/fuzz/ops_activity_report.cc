// Any text is a broker's report of its activity or is refused, and every report can be added to others.
#include "operator/ops/activity/activity_sums.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto report = ops::parse_activity_report({as_text(ByteView{data, size})}, ops::kCellsOfSample);
  if (!report) return 0;
  const ops::ActivityInquiry::Reports reports{{1, {*report}}, {2, {*report}}};
  for (const auto& sample : ops::sum_samples(reports, {}).samples)
    TRIBUTARY_ASSERT(sample.missing_brokers.empty());
  for (const auto& [name, topic] : ops::sum_topics(reports, 0)) TRIBUTARY_ASSERT(topic.size_bytes >= 0);
  TRIBUTARY_ASSERT(ops::choose_lags(reports, {ops::Json::array({"g"})}).size() <= 1);
  return 0;
}
