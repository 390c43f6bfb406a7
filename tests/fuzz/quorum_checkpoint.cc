// Arbitrary bytes as the file voter-checkpoint, and as the offsets that voters tell each other. What is
// decoded gives the same again after it was encoded.
#include "core/quorum/voter_checkpoint.h"

#include <algorithm>

#include "tributary/base/crc32c.h"

using namespace tributary;

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const ByteView input(data, size);
  (void)quorum::decode_voter_checkpoint(input);
  const quorum::StoredOffsets stored = quorum::decode_stored_offsets(input);
  quorum::StoredOffsetsBuffer buffer{};
  if (quorum::decode_stored_offsets(quorum::encode_stored_offsets(stored, buffer)) != stored)
    __builtin_trap();
  // With the right size and CRC, the fields are reached.
  quorum::VoterCheckpointBytes file{};
  std::ranges::copy(input.first(std::min(size, file.size())), file.begin());
  store_be<uint32_t>(file.data(), crc32c(ByteView(file).subspan(sizeof(uint32_t))));
  const auto decoded = quorum::decode_voter_checkpoint(file);
  if (decoded && quorum::decode_voter_checkpoint(quorum::encode_voter_checkpoint(*decoded)) != decoded)
    __builtin_trap();
  return 0;
}
