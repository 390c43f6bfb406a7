#include "voter_checkpoint.h"

#include <algorithm>

#include "tributary/base/crc32c.h"

namespace tributary::quorum {
namespace {

constexpr uint8_t kCheckpointVersion = 2;

// Where the fields begin. The CRC comes first and covers all the rest.
constexpr size_t kVersionAt = 4, kDirectoryAt = 5, kEpochAt = 21, kEndOffsetAt = 25, kEndEpochAt = 33,
                 kUnknownAt = 37, kCountAt = 38, kFileIdAt = 39, kStoredAt = 47;

Uuid uuid_at(ByteView bytes) {
  Uuid id;
  std::ranges::copy(bytes.first(id.bytes.size()), id.bytes.begin());
  return id;
}

}  // namespace

ByteView encode_stored_offsets(const StoredOffsets& stored, StoredOffsetsBuffer& buffer) {
  size_t size = 0;
  for (const auto& [directory, offset] : stored) {
    if (size == buffer.size()) break;
    std::ranges::copy(directory.bytes, &buffer[size]);
    store_be<int64_t>(&buffer[size + sizeof(Uuid)], offset);
    size += kStoredOffsetBytes;
  }
  return ByteView(buffer).first(size);
}

StoredOffsets decode_stored_offsets(ByteView bytes) {
  StoredOffsets stored;
  while (bytes.size() >= kStoredOffsetBytes && stored.size() < kMostStoredOffsets) {
    stored[uuid_at(bytes)] = load_be<int64_t>(&bytes[sizeof(Uuid)]);
    bytes = bytes.subspan(kStoredOffsetBytes);
  }
  return stored;
}

VoterCheckpointBytes encode_voter_checkpoint(const VoterCheckpoint& checkpoint) {
  VoterCheckpointBytes bytes{};
  bytes[kVersionAt] = kCheckpointVersion;
  std::ranges::copy(checkpoint.directory_id.bytes, &bytes[kDirectoryAt]);
  store_be<uint64_t>(&bytes[kFileIdAt], checkpoint.file_id);
  store_be<int32_t>(&bytes[kEpochAt], raw(checkpoint.epoch));
  store_be<int64_t>(&bytes[kEndOffsetAt], checkpoint.end.offset);
  store_be<int32_t>(&bytes[kEndEpochAt], raw(checkpoint.end.epoch));
  bytes[kUnknownAt] = checkpoint.end_unknown ? 1 : 0;
  StoredOffsetsBuffer buffer{};
  const ByteView stored = encode_stored_offsets(checkpoint.stored, buffer);
  bytes[kCountAt] = static_cast<uint8_t>(stored.size() / kStoredOffsetBytes);
  std::ranges::copy(stored, &bytes[kStoredAt]);
  store_be<uint32_t>(bytes.data(), crc32c(ByteView(bytes).subspan(kVersionAt)));
  return bytes;
}

std::optional<VoterCheckpoint> decode_voter_checkpoint(ByteView bytes) {
  if (bytes.size() != sizeof(VoterCheckpointBytes) || bytes[kVersionAt] != kCheckpointVersion ||
      bytes[kCountAt] > kMostStoredOffsets ||
      load_be<uint32_t>(bytes.data()) != crc32c(bytes.subspan(kVersionAt))) {
    return std::nullopt;
  }
  return VoterCheckpoint{
      .directory_id = uuid_at(bytes.subspan(kDirectoryAt)),
      .file_id = load_be<uint64_t>(&bytes[kFileIdAt]),
      .epoch = LeaderEpoch{load_be<int32_t>(&bytes[kEpochAt])},
      .end = {load_be<int64_t>(&bytes[kEndOffsetAt]), LeaderEpoch{load_be<int32_t>(&bytes[kEndEpochAt])}},
      .end_unknown = bytes[kUnknownAt] != 0,
      .stored = decode_stored_offsets(bytes.subspan(kStoredAt, bytes[kCountAt] * kStoredOffsetBytes))};
}

std::string voter_checkpoint_path(const std::string& log_dir) { return log_dir + "/voter-checkpoint"; }

Result<std::optional<VoterCheckpoint>> read_voter_checkpoint(storage::FileSystem& fs,
                                                             const std::string& log_dir,
                                                             const Uuid& directory_id) {
  const std::string path = voter_checkpoint_path(log_dir);
  if (!fs.exists(path)) return std::nullopt;
  TRIBUTARY_ASSIGN(const std::string text, storage::read_file(fs, path));
  auto checkpoint = decode_voter_checkpoint(as_bytes(text));
  if (checkpoint && checkpoint->directory_id != directory_id) return std::nullopt;
  return checkpoint;
}

}  // namespace tributary::quorum
