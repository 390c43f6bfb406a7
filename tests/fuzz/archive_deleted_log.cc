// A crash or a failing disk may leave any bytes in the description of a deleted topic's log.
#include "tributary/archive/last_upload.h"
#include "tributary/base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto log = archive::parse_deleted_log(as_text(ByteView{data, size}));
  TRIBUTARY_ASSERT(!log || (log->start >= 0 && log->term.end >= 0));
  return 0;
}
