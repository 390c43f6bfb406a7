// Reads and writes the file quorum-state, which holds the epoch that this node has seen and its vote in it.
// The format is Kafka's JSON, data_version 1.
#pragma once
#include <string>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"
#include "tributary/storage/file_system.h"

namespace tributary::quorum {

struct QuorumState {
  NodeId leader = kNoNode;
  LeaderEpoch epoch{0};
  NodeId voted = kNoNode;
  Uuid voted_directory;
  bool operator==(const QuorumState&) const = default;
};

// Returns the state of a node that has seen nothing if there is no file, kCorruption if the file is not what
// Kafka or we write, and kUnsupported for a newer data_version.
Result<QuorumState> read_quorum_state(storage::FileSystem& fs, const std::string& directory);
// The file is durable on return.
Status write_quorum_state(storage::FileSystem& fs, const std::string& directory, const QuorumState& state);

}  // namespace tributary::quorum
