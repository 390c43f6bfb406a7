// Any text is a call about an erasure, or a reply, or is refused. What is accepted can be written again.
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/reports/erasures.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view text = as_text(ByteView{data, size});
  if (reports::ErasureCall call; reports::Reader().read(text, call))
    TRIBUTARY_ASSERT(!call.erasure.state().empty());
  if (const auto reply = reports::read_erasure_reply(text))
    TRIBUTARY_ASSERT(reports::read_erasure_reply(reports::to_reply_text(reply)).has_value());
  return 0;
}
