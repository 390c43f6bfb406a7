// Any bytes are a source's note or are ignored, and any batches lack a record at or behind the asked offset,
// or none.
#include "tributary/base/assert.h"
#include "tributary/replica/compaction_guard.h"
#include "tributary/wire/own_tags.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const ByteView bytes{data, size};
  wire::FetchResponse::PartitionData answer;
  answer.unknown_tags.add(wire::kTombstonesTag, bytes);
  if (const auto note = replica::TombstoneNote::find(answer)) {
    const auto encoded = note->encode();
    TRIBUTARY_ASSERT(std::equal(encoded.begin(), encoded.end(), bytes.begin()));
  }
  TRIBUTARY_ASSERT(replica::first_missing_offset(bytes, 5).value_or(5) >= 5);
  return 0;
}
