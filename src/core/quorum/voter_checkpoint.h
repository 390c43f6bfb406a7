// The file voter-checkpoint beside the metadata log. It says how much of the log this node has synced, so
// that a start notices if files were deleted, cut or replaced by older ones.
#pragma once
#include <array>
#include <map>
#include <optional>
#include <string>

#include "tributary/quorum/quorum.h"

namespace tributary::quorum {

// By the directory id of each voter: the offset up to which it has synced committed records. Nothing ever
// truncates those, so a voter with a shorter log has lost data.
using StoredOffsets = std::map<Uuid, Offset>;

struct VoterCheckpoint {
  Uuid directory_id;
  uint64_t file_id = 0;      // of the file itself; a copy of the file has another one
  LeaderEpoch epoch{0};      // the last one that the node has seen
  OffsetAndEpoch end;        // of the synced log
  bool end_unknown = false;  // the log was longer once, and nobody knows how long
  StoredOffsets stored;
  bool operator==(const VoterCheckpoint&) const = default;
};

inline constexpr size_t kMostStoredOffsets = 16;  // further voters are left out
inline constexpr size_t kStoredOffsetBytes = 24;
using StoredOffsetsBuffer = std::array<uint8_t, kMostStoredOffsets * kStoredOffsetBytes>;

// The form in the file and in messages. Returns the part of `buffer` that was filled.
ByteView encode_stored_offsets(const StoredOffsets& stored, StoredOffsetsBuffer& buffer);
StoredOffsets decode_stored_offsets(ByteView bytes);

// The file has one size, less than a sector, and is overwritten in place. So a full disk can still take it.
using VoterCheckpointBytes = std::array<uint8_t, 47 + sizeof(StoredOffsetsBuffer)>;
VoterCheckpointBytes encode_voter_checkpoint(const VoterCheckpoint& checkpoint);
// Returns null unless the bytes are complete and intact.
std::optional<VoterCheckpoint> decode_voter_checkpoint(ByteView bytes);

std::string voter_checkpoint_path(const std::string& log_dir);
// Returns null if the file is missing, damaged, or was written for another directory id.
Result<std::optional<VoterCheckpoint>> read_voter_checkpoint(storage::FileSystem& fs,
                                                             const std::string& log_dir,
                                                             const Uuid& directory_id);

}  // namespace tributary::quorum
