// A part of the broker, with its event loop, its connections and its partitions. One thread at a time runs it
// (net/shard_threads.h). Other threads may only call post().
//
// Work is done in turns. Handlers stage appends and note who has to be notified. At the end of the turn, each
// changed partition is written once, then everything continues whose wait is over, and then each connection
// with responses sends them in one go.
#pragma once
#include <boost/intrusive/list.hpp>
#include <deque>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "shard/metadata_cache.h"
#include "shard/node.h"
#include "shard/shard_part.h"
#include "tributary/base/metrics.h"
#include "tributary/net/io_thread.h"
#include "tributary/net/peer_channel.h"
#include "tributary/wire/inflated.h"

namespace tributary::security {
class QuotaTable;
}

namespace tributary::broker {

// Defined in the folders that build on this one, so only those can use them.
class ControllerService;
class ShardArchive;
class ShardCoordinators;
class ShardGroups;
class ShardLinks;
class ShardReplicas;
class ShardShares;
class ShardShareStates;
class ShardTransactions;
struct Services;
struct ShardTraffic;

struct ShardParts {
  std::vector<std::unique_ptr<ShardPart>> all;
  std::vector<ShardCoordinators*> coordinators;  // of each kind
  ShardShareStates* share_states = nullptr;
  ShardGroups* groups = nullptr;
  ShardTransactions* transactions = nullptr;
  ShardArchive* archive = nullptr;
  ShardReplicas* replicas = nullptr;
  ShardLinks* links = nullptr;
  ShardShares* shares = nullptr;
  ReplicaRoles* roles = nullptr;  // the same object as `replicas`, as this folder knows it
  ShardTraffic* traffic = nullptr;
  // For the handlers of the two API tables.
  Services* services = nullptr;
  ControllerService* controller = nullptr;
};

struct ApiProbe {
  Counter requests;
  Counter errors;
  Histogram total_us;
};

struct ShardProbe {
  std::vector<ApiProbe> apis;             // by Api::index
  std::vector<ApiProbe> controller_apis;  // the same, on the controllers' listeners
  Counter malformed_requests;
  Counter unserved_requests;  // for an API or version that is not served
  Counter cold_reads;
  storage::LogProbe log;

  ShardProbe(size_t api_count, size_t controller_api_count)
      : apis(api_count), controller_apis(controller_api_count) {}
  ApiProbe& of(const Api& api, bool for_controllers) {
    return (for_controllers ? controller_apis : apis)[api.index];
  }
};

// The place of a partition that a request names.
struct PartitionLocation {
  replica::Partition* partition = nullptr;  // set if it is on this shard
  size_t shard = 0;                         // the partition's shard, if error is kNone
  wire::ErrorCode error = wire::ErrorCode::kNone;
  Uuid topic_id;
};

class Shard final : public net::IoThread {
 public:
  Shard(Node& node, size_t index);
  ~Shard() override;
  // The parts start when a thread runs the loop. Nothing may have been posted yet.
  void set_parts(ShardParts parts);

  // Writes what is staged, sends what fits into the sockets, closes the connections and stops the loop. Any
  // thread.
  void stop();
  // Drops the remaining work and the partitions, while all shards still exist. To be called when the threads
  // of all shards have ended.
  void release();

  Node& node() const { return node_; }
  size_t index() const { return index_; }
  ShardProbe& probe() { return probe_; }
  MetadataCache& metadata_cache() { return metadata_cache_; }
  const control::ImagePtr& image() const { return image_; }
  void set_image(control::ImagePtr image);
  const config::Values& values() const { return *values_; }
  void set_values(std::shared_ptr<const config::Values> values) { values_ = std::move(values); }
  // Null while the cluster has no quotas.
  const std::shared_ptr<const security::QuotaTable>& quotas() const { return quotas_; }
  void set_quotas(std::shared_ptr<const security::QuotaTable> quotas) { quotas_ = std::move(quotas); }

  // The APIs of the cluster's controller, as far as they are known. Null on a node that is its own
  // controller.
  const std::shared_ptr<const net::PeerChannel::Served>& controller_apis() const { return controller_apis_; }
  void set_controller_apis(std::shared_ptr<const net::PeerChannel::Served> apis) {
    controller_apis_ = std::move(apis);
  }

  // Runs `work` on that shard: at once if it is this one or shares its thread, otherwise later. The work of
  // two calls runs in their order.
  template <typename Work>
  void submit(size_t shard, Work&& work) {
    Shard& other = *node_.shards[shard];
    if (shard == index_ || other.loop().can_enter()) {
      work(other);
      return;
    }
    other.post([&other, work = std::forward<Work>(work)]() mutable { work(other); });
  }

  Shard& first_of_thread() { return static_cast<Shard&>(loop().first_of_thread()); }

  int lane_of(ByteView frame) const override;
  void dispatch(std::shared_ptr<net::Connection> connection, uint64_t sequence, ByteView frame,
                const net::BufferPtr& owner, net::MemoryShare memory) override;
  void refuse(std::shared_ptr<net::Connection> connection, uint64_t sequence, ByteView frame,
              wire::ErrorCode error) override;
  // Takes a new connection, unless its address is above its connection_creation_rate.
  void accept(Descriptor socket, const boost::asio::ip::tcp::endpoint& peer,
              const net::BoundListener& listener, net::ConnectionCounts::Place place);

  // Partitions.
  void add_partition(std::unique_ptr<replica::Partition> partition, const ReplicaRole& role);
  std::unique_ptr<replica::Partition> remove_partition(const Uuid& topic, int32_t index);
  // The partition should be here, but its log directory has failed.
  void set_offline(const Uuid& topic, int32_t index) { offline_.emplace(topic, index); }
  void forget_offline(const Uuid& topic, int32_t index) { offline_.erase({topic, index}); }
  // Ignored if the partition is not here yet: add_partition() passes its role.
  void set_role(const Uuid& topic, int32_t index, const ReplicaRole& role);
  void set_config(const Uuid& topic, const storage::LogConfig& config);
  replica::Partition* find_partition(const Uuid& topic, int32_t index);
  PartitionLocation locate(std::string_view topic, int32_t index);
  PartitionLocation locate(const Uuid& topic, int32_t index);
  // Returns the error for a partition of this shard that is not open.
  wire::ErrorCode why_absent(const Uuid& topic, int32_t index) const {
    return offline_.contains({topic, index}) ? wire::ErrorCode::kKafkaStorageError
                                             : wire::ErrorCode::kNotLeaderOrFollower;
  }
  void for_each_partition(const std::function<void(replica::Partition&)>& visit);
  void for_each_partition_of(std::string_view topic, const std::function<void(replica::Partition&)>& visit);
  size_t partition_count() const { return partition_count_; }

  const std::vector<ShardCoordinators*>& coordinators() { return parts_.coordinators; }
  ShardShareStates& share_states() { return *parts_.share_states; }
  ShardGroups& groups() { return *parts_.groups; }
  ShardTransactions& transactions() { return *parts_.transactions; }
  ShardArchive& archive() { return *parts_.archive; }
  ShardReplicas& replicas() { return *parts_.replicas; }
  ShardLinks& links() { return *parts_.links; }
  ShardShares& shares() { return *parts_.shares; }
  ReplicaRoles& roles() { return *parts_.roles; }
  ShardTraffic& traffic() { return *parts_.traffic; }
  Services& services() { return *parts_.services; }
  ControllerService& controller() { return *parts_.controller; }
  template <typename Visit>
  void for_each_part(Visit visit) {
    for (auto& part : parts_.all) visit(*part);
  }

  // To be called when the partition's log has grown. Starts writing it back to disk or syncing it, if that is
  // due.
  void appended(replica::Partition& partition);
  // Checks regularly whether the log has to be synced, until nothing in it waits for that.
  void watch_sync(replica::Partition& partition);
  // Syncs the log on the disk pool if a sync is due or `force` is set.
  void sync_if_due(replica::Partition& partition, bool force = false);
  // Calls `done` when the log is synced up to `end` (exclusive), or if that is impossible.
  void sync_up_to(replica::Partition& partition, Offset end, replica::Partition::SyncDone done);

  // Done at the end of the turn. `work` runs when all that was staged before it is written.
  void schedule_write(replica::Partition& partition);
  void schedule(std::function<void()> work);
  wire::InflationAllowance& inflation() { return inflation_; }  // for this turn

 private:
  void reject_unserved(net::Connection& connection, ByteView frame);
  void serve(std::shared_ptr<Request> request, ByteView frame);

  struct TopicSlot {
    std::string name;
    Uuid id;
    std::vector<std::unique_ptr<replica::Partition>> partitions;  // null: on another shard, or not open
    size_t open = 0;
  };
  struct NameHash {
    using is_transparent = void;
    size_t operator()(std::string_view name) const { return std::hash<std::string_view>{}(name); }
  };

  PartitionLocation locate_from_image(const control::TopicPtr& topic, int32_t index) const;
  void write_staged() override;
  void run_scheduled() override;
  void before_move() override;
  void after_move() override;
  void note_delay(std::chrono::nanoseconds delay) override { node_.delays.note(delay); }
  void write_partitions();
  void keep_newest(replica::Partition& partition);
  void write_back_if_due(replica::Partition& partition);
  void check_syncs_soon();
  void check_syncs();

  Node& node_;
  const size_t index_;
  ShardProbe probe_;
  control::ImagePtr image_;
  std::shared_ptr<const config::Values> values_;
  std::shared_ptr<const net::PeerChannel::Served> controller_apis_;
  std::shared_ptr<const security::QuotaTable> quotas_;
  MetadataCache metadata_cache_;
  std::unordered_map<Uuid, std::unique_ptr<TopicSlot>, UuidHash> topics_;
  std::unordered_map<std::string, TopicSlot*, NameHash, std::equal_to<>> topics_by_name_;
  size_t partition_count_ = 0;
  std::set<std::pair<Uuid, int32_t>> offline_;
  ShardParts parts_;

  net::TimerQueue::Handle sync_check_;
  // Not by address, so that the order is the same in each run of the simulator.
  struct PartitionHash {
    size_t operator()(const replica::Partition* one) const noexcept {
      return UuidHash()(one->topic_id()) + static_cast<size_t>(one->name().partition);
    }
  };
  std::unordered_set<replica::Partition*, PartitionHash> awaiting_sync_;
  // Logs with unsynced records and no other replica.
  std::unordered_set<replica::Partition*, PartitionHash> sole_copies_;
  std::deque<replica::Partition*> sole_copies_in_turn_;
  std::vector<replica::Partition*> keeping_newest_;
  net::TimerQueue::Handle forget_newest_;
  net::TurnList<replica::Partition*> to_write_;
  net::TurnList<std::function<void()>> ready_;
  wire::InflationAllowance inflation_{[this] { schedule([this] { inflation_.renew(); }); }};
};

}  // namespace tributary::broker
