// Any record in either topic is survived, and gives no negative offset. The first byte is the key's length.
#include "archive/archived_starts.h"
#include "tributary/base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  if (size == 0 || data[0] >= size) return 0;
  const ByteView rest{data + 1, size - 1};
  wire::BatchBuilder builder({});
  builder.append(0, rest.first(data[0]), rest.subspan(data[0]));
  const std::vector<uint8_t> bytes = builder.build();
  const wire::BatchView batch = wire::BatchView::parse(bytes).value();
  ops::ArchivedStarts starts;
  TRIBUTARY_ASSERT(starts.take_states(batch) && starts.take_groups(batch));
  for (const auto& [group, offsets] : starts.groups({}))
    for (const auto& [partition, commits] : offsets) TRIBUTARY_ASSERT(commits.begin()->second.offset >= 0);
  return 0;
}
