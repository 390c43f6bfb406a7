// Lists the archive of a cluster through a broker, and compares each partition with its leader's log.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "tributary/archive/verification.h"
#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

struct SurveyedPartition {
  archive::PartitionFindings found;
  bool lacks_end_mark = false;
  bool is_end_accepted = false;           // an operator knows that the last records may be missing
  std::optional<reports::LeaderLog> log;  // as before the listing; null: no leader archives the partition
};

struct SurveyedTopic {
  std::string name;
  Uuid id;
  bool exists = false;           // in this cluster
  bool is_replaced = false;      // another topic has its name, or the cluster is awaiting recovery
  bool is_archived_now = false;  // the topic exists, and is chosen for the archive
  bool has_marks = false;  // its leaders have recorded where partitions begin, so they record their ends too
  std::string manifest;    // the key of the newest one; empty: there is none
  std::map<int32_t, SurveyedPartition> partitions;
  std::vector<std::string> damage;  // a message for each object that cannot be read

  uint64_t objects() const;
};

struct ArchiveSurvey {
  std::string cluster;
  bool is_own = false;  // this cluster has written the archive
  std::map<std::pair<std::string, Uuid>, SurveyedTopic> topics;
  // What is wrong with the settings of the cluster. They are looked at only if no topic is named.
  std::string settings_fault;
};

// With `options.deep` it also has every object read, and tells its progress on stderr.
Result<ArchiveSurvey> survey_archive(Session& session, const ArchiveVerifyOptions& options);

}  // namespace tributary::ops
