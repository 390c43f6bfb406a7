// Any text is a duration or is refused. A duration means the same when it is written in seconds.
#include <fmt/format.h>

#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/base/iso_duration.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto ms = parse_iso_duration(as_text(ByteView{data, size}));
  if (ms && *ms >= 0)
    TRIBUTARY_ASSERT(parse_iso_duration(fmt::format("PT{}.{:03}S", *ms / 1000, *ms % 1000)) == ms);
  return 0;
}
