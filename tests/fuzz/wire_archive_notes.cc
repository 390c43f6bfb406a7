// Any bytes are notes or are refused, and notes stay the same when they are encoded again.
#include "tributary/base/assert.h"
#include "tributary/wire/archive_notes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary::wire;
  const auto notes = decode_archive_notes({data, size});
  TRIBUTARY_ASSERT(!notes || decode_archive_notes(encode_archive_notes(*notes)) == notes);
  return 0;
}
