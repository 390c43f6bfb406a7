// Any bytes are refused, or give a bounded number of series with plain texts and finite values.
#include <cmath>

#include "tributary/base/assert.h"
#include "tributary/base/text.h"
#include "tributary/telemetry/otlp.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary::telemetry;
  const auto pushed = read_otlp({data, size}, {{"*"}});
  if (!pushed) return 0;
  TRIBUTARY_ASSERT(pushed->series.size() <= kMostSeriesOfClient);
  for (const auto& [key, point] : pushed->series) {
    TRIBUTARY_ASSERT(std::isfinite(point.value));
    for (const std::string& text : {key.name, key.topic, key.labels, pushed->group})
      TRIBUTARY_ASSERT(text.size() <= kLongestText && text == tributary::printable(text));
  }
  return 0;
}
