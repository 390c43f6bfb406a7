// A consumer that assigns itself one partition, and detects truncations by leader epochs as KIP-320
// describes. The simulator's librdkafka is too old for that. Where it cannot find its place, it skips to the
// end.
#pragma once
#include "scenarios/site.h"
#include "tributary/client/cluster.h"
#include "world/requests.h"

namespace tributary::sim::daemon {

class EpochReader {
 public:
  EpochReader(const std::string& bootstrap, std::string group, Partition partition);

  // Returns the bytes of the whole batches that follow its position. It begins at the group's offset.
  std::string poll();
  void commit();

 private:
  void read_committed();
  void validate(const client::PartitionInfo& leader);
  std::string fetch(const client::PartitionInfo& leader);

  client::Cluster cluster_;
  const std::string group_;
  const Partition partition_;
  std::optional<Offset> offset_;
  int32_t epoch_ = -1;          // of the record before the offset
  int32_t validated_for_ = -1;  // the leader's epoch
  bool is_lost_ = false;
};

}  // namespace tributary::sim::daemon
