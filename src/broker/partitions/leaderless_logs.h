// Tells the controller what this broker's logs have, for the partitions that have no leader. Such a log does
// not change, so one report holds for the whole leader epoch. Control thread.
#pragma once
#include <functional>
#include <map>

#include "partitions/partition_service.h"
#include "tributary/control/log_ends.h"

namespace tributary::broker {

class LeaderlessLogs {
 public:
  using Key = std::pair<Uuid, int32_t>;
  // Returns true if the log cannot be opened. A log that is only away from its shard is reported later.
  using IsUnusable = std::function<bool(const Key&)>;

  LeaderlessLogs(PartitionService& service, IsUnusable is_unusable)
      : service_(service), is_unusable_(std::move(is_unusable)) {}

  // To be called after the role was posted to the partition's shard.
  void set_role(const Key& key, const control::PartitionImage& partition);
  void remove(const Key& key);
  // The log has come to its shard, or has become unusable.
  void note_change(const Key& key);

 private:
  void report_soon();
  void collect();

  PartitionService& service_;
  Node& node_ = service_.node;
  const IsUnusable is_unusable_;
  std::map<Key, LeaderEpoch> leaderless_;
  bool is_collecting_ = false;
  bool has_changed_ = false;  // since the current round began
};

}  // namespace tributary::broker
