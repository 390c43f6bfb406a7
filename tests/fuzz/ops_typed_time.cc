// Any text is a time or is refused. A time means the same when it is typed again as the program prints it.
#include "operator/ops/common/typed_time.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/base/time_text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  constexpr TimestampMs kNow = 1'700'000'000'000, kYear10000 = 253'402'300'800'000;
  const auto time = ops::parse_typed_time(as_text(ByteView{data, size}), kNow);
  if (time && *time < kYear10000) TRIBUTARY_ASSERT(ops::parse_typed_time(to_rfc3339(*time), 0) == *time);
  return 0;
}
