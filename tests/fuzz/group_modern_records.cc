// Arbitrary records of a consumer, share or streams group: (type, member, length, value) again and again.
#include "tests/unit/group/restore_check.h"

using namespace tributary;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  group::StoredRecords records;
  for (wire::Reader in(ByteView(data, size)); in.remaining() >= 3;) {
    const ByteView head = in.read_raw(3);
    const ByteView value = in.read_raw(std::min<size_t>(head[2], in.remaining()));
    std::string key{0, static_cast<char>(head[0] % 24), 0, 1, 'g'};
    if (head[1] % 4 < 3) key += {0, 1, static_cast<char>('a' + head[1] % 4)};
    if (group::modern_type_of(as_bytes(key))) records[key] = std::string(2, '\0').append(as_text(value));
  }
  group::restores_and_serves(records);
  return 0;
}
