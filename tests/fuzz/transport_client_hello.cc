// Whatever a client sends first, a listener waits for a bounded number of bytes, and more do not undo a
// hello.
#include "io/transport/client_hello.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  using namespace tributary::transport;
  const std::string bytes(as_text({data, size}));
  const Result<bool> longer = has_whole_client_hello(bytes + std::string(kLargestClientHello + 5, '\x16'));
  TRIBUTARY_ASSERT(!longer || *longer);
  if (has_whole_client_hello(bytes).value_or(false)) TRIBUTARY_ASSERT(longer);
  return 0;
}
