// Asks the leaders of a topic's partitions for a search. A leader that fails is not asked again in this call,
// and does not keep the others from being read.
#pragma once
#include "records/record_scan.h"

namespace tributary::ops {

class ScanLeaders {
 public:
  ScanLeaders(Cluster& cluster, const TopicInfo& topic, const SearchOptions& options)
      : cluster_(cluster), topic_(topic), options_(options) {}

  // Returns, for each of these partitions, its offset at this time; that is -1 if no record is that late.
  using Offsets = std::map<int32_t, Result<Offset>>;
  Offsets offsets_at(const std::vector<int32_t>& partitions, TimestampMs time, Isolation isolation);
  // The chunk is valid until the cluster's next request.
  Result<Chunk> fetch(int32_t partition, Offset from, int32_t max_bytes);

  // By partition: why a lookup by time has searched only the log, and not the archive.
  const std::map<int32_t, std::string>& archive_faults() const { return archive_faults_; }

  Isolation isolation() const {
    return options_.read_committed ? Isolation::kReadCommitted : Isolation::kReadUncommitted;
  }

 private:
  Result<int32_t> leader_of(int32_t partition) const;

  Cluster& cluster_;
  const TopicInfo& topic_;
  const SearchOptions& options_;
  std::map<int32_t, Error> failed_;  // by broker
  std::map<int32_t, std::string> archive_faults_;
};

}  // namespace tributary::ops
