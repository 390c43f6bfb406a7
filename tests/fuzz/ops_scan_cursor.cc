// Any text is the cursor of a search or is refused, and a cursor has only ranges that a scan can read.
#include "operator/ops/records/scan_cursor.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto cursor = ops::parse_cursor(as_text(ByteView{data, size}));
  if (!cursor) return 0;
  for (const ops::ScanRange& range : cursor->ranges)
    TRIBUTARY_ASSERT(range.partition >= 0 && range.from <= range.until);
  const auto again = ops::parse_cursor(to_text(*cursor));
  TRIBUTARY_ASSERT(again && *again == *cursor);
  return 0;
}
