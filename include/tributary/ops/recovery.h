// `tributary platform recover`: brings a lost cluster back from the archive, and then its links.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

// Another cluster of the platform. A link has the name of the cluster that it copies from.
struct Neighbour {
  std::string name;
  Session* session = nullptr;
  bool is_source = false, is_target = false;  // of the lost cluster's records
};

struct RecoverOptions {
  std::string name, id;  // of the cluster, in the description
  std::string cluster;   // the id under which it was archived; empty: the same
  std::vector<std::string> declared_topics = {};
  std::vector<Neighbour> neighbours = {};
  std::map<std::string, std::string> others = {};  // the names of all other clusters, by their ids
  bool dry_run = false;
};

// What another cluster has read beyond the end of the archive.
struct LaterCopy {
  std::string cluster, topic;
  std::optional<Offset> end;  // in the lost partition's offsets; null: not known
};
struct RecoveredPartition {
  PartitionId id;
  ArchivedEnd archived;
  std::vector<LaterCopy> copies;
};
struct Recovery {
  std::string cluster;
  std::vector<RestoredTopic> topics = {};
  std::vector<RecoveredPartition> partitions = {};
  std::vector<std::string> deleted_topics = {};     // before the loss; they do not come back
  std::vector<std::string> unarchived_topics = {};  // that the description declares, or other clusters copy
};
Json to_json(const RecoveredPartition& partition);
Json to_json(const Recovery& recovery);

// Returns when the links into and out of the cluster run, or have failed. It can be interrupted and repeated.
// Fails with kNotFound if there is nothing to recover.
Result<Recovery> recover(Session& session, const RecoverOptions& options);

}  // namespace tributary::ops
