// Any text is refused, or gives a filter that means the same when it is typed again.
#include "tributary/base/assert.h"
#include "tributary/ops/typed_filter.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto parsed = ops::parse_typed_filter(as_text(ByteView{data, size}));
  if (parsed) TRIBUTARY_ASSERT(ops::parse_typed_filter(parsed->text).value().text == parsed->text);
  return 0;
}
