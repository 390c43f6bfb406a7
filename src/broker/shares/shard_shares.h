// The share partitions of one shard. One exists while this broker leads its partition and a session uses it.
// Runs on the shard's thread. Any thread may read the probe.
#pragma once
#include "shares/dead_letters.h"
#include "shares/share_partition.h"
#include "shares/share_service.h"
#include "tributary/control/share_settings.h"

namespace tributary::broker {

struct ShareProbe {
  Counter acquired, accepted, released, rejected, renewed;  // records
  Counter expired_locks, dead_letters;
  Gauge partitions;
};

class ShardShares final : public ShardPart {
 public:
  ShardShares(Shard& shard, ShareService& service, ClusterService& cluster, SchemaService& schemas)
      : shard_(shard), service_(service), dead_letters_(shard, cluster, schemas) {}

  Shard& shard() const { return shard_; }
  ShareService& service() const { return service_; }
  ShareProbe& probe() { return probe_; }
  DeadLetters& dead_letters() { return dead_letters_; }
  ReadAheads& read_aheads() { return read_aheads_; }
  // The result is valid until the next call.
  const control::ShareSettings& settings(std::string_view group);

  // The partition must be one of this shard.
  wire::ErrorCode why_not_served(const share::PartitionId& id);
  SharePartition* find(std::string_view group, const share::PartitionId& id);
  std::vector<const SharePartition*> all_of(std::string_view group) const;
  // Makes and loads it if necessary.
  tl::expected<SharePartition*, wire::ErrorCode> open(const std::string& group, const share::PartitionId& id);
  void remove(const SharePartition& partition);
  // Releases the records of a session that has ended, on whichever shard.
  void release_all(const share::SessionState& ended);

  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void on_role(replica::Partition& partition) override { end_all_of(partition); }
  void on_removing(replica::Partition& partition) override { end_all_of(partition); }
  void stop() override { dead_letters_.stop(); }
  void release() override;

 private:
  using Key = std::pair<share::PartitionId, std::string_view>;  // the view points into the share partition
  void end_all_of(const replica::Partition& partition);

  Shard& shard_;
  ShareService& service_;
  ShareProbe probe_;
  DeadLetters dead_letters_;
  ReadAheads read_aheads_;
  std::map<Key, std::shared_ptr<SharePartition>> partitions_;
  std::map<std::string, control::ShareSettings, std::less<>> settings_;  // of the present image
};

}  // namespace tributary::broker
