// The directories of this node, and its identity according to them. Opening them locks them and gives new
// ones the identity of the others, but changes nothing else in them. Main thread, before the others start.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/config/values.h"
#include "tributary/storage/log_directory.h"

namespace tributary::broker {

struct NodeIdentity {
  std::string cluster_id;
  NodeId node_id = kNoNode;
  Uuid metadata_id;  // of the directory that holds the metadata log
};

struct NodeDirectories {
  std::vector<std::unique_ptr<storage::LogDirectory>> logs;
  std::vector<Uuid> ids;                // of `logs`
  std::vector<std::string> unreadable;  // paths that the disk cannot read, while others can be read
  std::string metadata_path;
  Uuid metadata_id;
  std::unique_ptr<storage::LogDirectory> metadata;  // set if it is none of `logs`
  std::string cluster_id;
  NodeId node_id = kNoNode;

  // Returns the epoch of the broker that shut down cleanly on all directories. Returns -1 if there is none,
  // or if a directory cannot be read.
  int64_t clean_epoch() const;

  // Asks other nodes who this one is. Called before the first start of the node, with what the settings and
  // the directories say.
  using FindIdentity =
      std::function<Result<NodeIdentity>(const std::string& metadata_path, const NodeIdentity& configured)>;

  // `member`: this node belongs to a cluster that others control. Fails with kInvalidArgument if the
  // directories contradict each other or the settings. It also fails if a node that is its own controller has
  // partitions but no metadata log, or if a member's directories do not say which cluster it belongs to.
  static Result<NodeDirectories> open(storage::FileSystem& fs, const config::Values& values, Random& random,
                                      bool member, const FindIdentity& find_identity = nullptr);
};

// Apache Kafka and older versions let everybody read the metadata, which can hold passwords. This closes the
// log, its snapshots and its copies in a real directory to all but their owner.
void close_metadata_to_others(const std::string& directory);

}  // namespace tributary::broker
