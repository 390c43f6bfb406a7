// Any text is a JSON object or is refused. What the program prints has no key twice.
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/ops/typed_json.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  constexpr size_t kLongest = 4096;  // printing recurses
  const auto object = ops::parse_typed_object(as_text(ByteView{data, std::min(size, kLongest)}));
  if (object) TRIBUTARY_ASSERT(ops::parse_typed_object(json_text(ops::with_plain_numbers(*object))));
  return 0;
}
