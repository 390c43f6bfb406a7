// Reads the cluster metadata in a directory that may come from Apache Kafka, and finds the reasons why this
// node cannot serve it alone. A start checks this before its first write, and `tributaryd --adopt-check`
// reports the same in advance. One thread; errors are those of the metadata log.
#pragma once
#include <string>
#include <vector>

#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/quorum/raft_node.h"

namespace tributary::control {

struct FoundMetadata {
  ImagePtr image;
  int16_t kraft_version = 0;
};

// Replays the snapshot and the log of the voter with these options without starting a new epoch, and accepts
// ACLs. Writes to the file system only to truncate a torn end of the log. A directory that was formatted but
// never started has the feature levels it was formatted with. Fails with kUnsupported and kCorruption, as a
// start does.
Result<FoundMetadata> read_metadata(quorum::RaftOptions options, quorum::Moment now);

// Returns the records that kafka-storage.sh has formatted a directory with, for a new cluster to begin with:
// SCRAM users, and feature levels as far as this version supports them. Empty if there are none.
Result<std::vector<std::string>> read_formatted_records(storage::FileSystem& fs,
                                                        const std::string& directory);
// Kafka 4.4 begins a metadata log when it formats a directory, even if it does not know the voters. This
// takes such a log away, and keeps its records in bootstrap.checkpoint, which every version of Kafka reads.
Status move_formatted_records(storage::FileSystem& fs, const std::string& directory);

// Returns a sentence for the operator for each reason; if there are none, this node can serve the metadata.
// `log_directories` are the readable ones.
std::vector<std::string> reasons_against(const Image& image, NodeId self,
                                         std::span<const Uuid> log_directories,
                                         bool all_directories_readable);

// Fails with kUnsupported and these reasons if there are any. `image` has the metadata log of `voter`. To be
// called before the first write, so that a directory that this node cannot serve stays unchanged.
Status check_serving_alone(ImagePtr image, const quorum::RaftOptions& voter,
                           std::span<const Uuid> log_directories, bool all_directories_readable);

// Returns the reasons against joining a cluster that other nodes control: its feature levels.
std::vector<std::string> reasons_against_joining(const Image& image);

// Returns a warning if the cluster has another min.insync.replicas than this broker's configuration, else an
// empty text. A new cluster stores the value of its first active controller, as in Kafka.
std::string overruled_min_insync(const Image& image, const config::Values& values);

}  // namespace tributary::control
