// Any line is refused, or gives a record that is written and read again unchanged.
#include "tributary/base/assert.h"
#include "tributary/ops/record.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto read = ops::from_json_line(as_text(ByteView{data, size}));
  if (!read) return 0;
  const std::string line = ops::to_json_line("t", read->record);
  TRIBUTARY_ASSERT(ops::to_json_line("t", ops::from_json_line(line).value().record) == line);
  return 0;
}
