// The state of the cluster, replayed from the metadata log. An image is immutable: each revision is a new
// object, which shares the unchanged parts with the previous one, so a change costs what its own size costs.
// All shards share an image and any thread may read it. Only ImageBuilder (control thread) creates them.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"
#include "tributary/control/config_map.h"
#include "tributary/control/persistent_map.h"

namespace tributary::security {
class Rules;
}

namespace tributary::control {

inline constexpr std::string_view kTransactionStateTopic = "__transaction_state";
inline constexpr std::string_view kShareStateTopic = "__share_group_state";

struct PartitionImage {
  std::vector<NodeId> replicas;
  std::vector<Uuid> directories;  // parallel to replicas
  std::vector<NodeId> isr;
  std::vector<NodeId> removing_replicas;
  std::vector<NodeId> adding_replicas;
  std::vector<NodeId> eligible_leader_replicas;
  std::vector<NodeId> last_known_elr;
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch{0};
  int32_t partition_epoch = 0;
  bool recovering = false;  // LeaderRecoveryState
  // The last leader epoch whose leader was not known to have all committed records.
  LeaderEpoch unclean_epoch = kNoLeaderEpoch;
  // Two replicas had to share a rack, because there were too few. The controller may move one to another rack
  // that comes, as long as no operator has assigned the replicas.
  bool may_spread = false;
  bool operator==(const PartitionImage&) const = default;
};

struct TopicImage {
  std::string name;
  Uuid id;
  std::vector<PartitionImage> partitions;  // index = partition id
  bool operator==(const TopicImage&) const = default;
};
using TopicPtr = std::shared_ptr<const TopicImage>;

struct EndpointImage {
  std::string listener;
  std::string host;
  uint16_t port = 0;
  int16_t security_protocol = 0;  // 0 PLAINTEXT, 1 SSL, 2 SASL_PLAINTEXT, 3 SASL_SSL
  bool operator==(const EndpointImage&) const = default;
};

// The range of feature levels that a broker registered.
struct FeatureRange {
  std::string name;
  int16_t min_level = 0;
  int16_t max_level = 0;
  bool operator==(const FeatureRange&) const = default;
};

struct BrokerImage {
  NodeId id = kNoNode;
  int64_t epoch = -1;
  Uuid incarnation;
  std::vector<EndpointImage> endpoints;
  std::optional<std::string> rack;
  bool fenced = true;
  bool in_controlled_shutdown = false;
  std::vector<Uuid> log_directories;
  std::vector<FeatureRange> features;
  std::optional<std::vector<Uuid>> cordoned_directories;  // null until the broker reports them
  bool is_migrating_zk_broker = false;
  bool replaced = false;  // it is lost, and another broker takes over its replicas
  // True if the broker may lead partitions and be in an ISR.
  bool active() const { return !fenced && !in_controlled_shutdown; }
  bool operator==(const BrokerImage&) const = default;
};

// Returns whether a replica's directory is online (KIP-858). Ids below 100 do not name a directory, but say
// why none is known.
bool is_online(const Uuid& directory, std::span<const Uuid> working);
// Returns whether a replica's broker is unfenced and has the replica's directory. `broker` may be null.
bool is_online(const BrokerImage* broker, const PartitionImage& partition, size_t replica);

// The number of partitions on a broker. Placement goes by it.
struct BrokerLoad {
  int64_t leaders = 0;
  int64_t replicas = 0;
  bool operator==(const BrokerLoad&) const = default;
};

enum class ResourceType : int8_t {
  kTopic = 2,
  kBroker = 4,
  kBrokerLogger = 8,
  kClientMetrics = 16,
  kGroup = 32
};

struct ConfigResource {
  ResourceType type;
  std::string name;  // broker: node id, or "" for the cluster-wide default
  auto operator<=>(const ConfigResource&) const = default;
};

// Records that this version does not use yet (quotas, credentials, tokens, controllers), unchanged, so
// that the next snapshot does not lose them. The key is the record's type and what identifies it within the
// type.
struct KeptKey {
  uint16_t type = 0;
  std::string identity;
  auto operator<=>(const KeptKey&) const = default;
};
using KeptRecords = PersistentMap<KeptKey, std::string>;

class Image {
 public:
  Offset offset() const { return offset_; }  // the last replayed record; -1 if there is none
  LeaderEpoch epoch() const { return epoch_; }

  TopicPtr find_topic(std::string_view name) const;
  TopicPtr find_topic(const Uuid& id) const;
  size_t topic_count() const;
  size_t partition_count() const { return partition_count_; }
  // Visits the topics by name.
  void for_each_topic(const std::function<void(const TopicPtr&)>& visit) const;
  // Returns the first topic whose name is not less than `name`, or null at the end. For paging.
  TopicPtr topic_at_or_after(std::string_view name) const;

  const std::map<NodeId, std::shared_ptr<const BrokerImage>>& brokers() const { return *brokers_; }
  std::shared_ptr<const BrokerImage> find_broker(NodeId id) const;

  BrokerLoad load(NodeId id) const;

  // Returns null if the resource has no dynamic configuration.
  const ConfigMap* find_config(ResourceType type, std::string_view name) const;
  const std::map<std::string, int16_t, std::less<>>& features() const { return *features_; }
  int16_t kraft_version() const { return kraft_version_; }  // not one of features(), as in Kafka
  int64_t next_producer_id() const { return next_producer_id_; }
  const PersistentMap<ConfigResource, std::shared_ptr<const ConfigMap>>& configs() const { return configs_; }
  const KeptRecords& kept_records() const { return kept_; }
  const security::Rules& rules() const { return *rules_; }

  // Returns a topic whose name differs from `name` only in '.' and '_', if there is one. Both would have the
  // same metric names.
  std::optional<std::string> find_collision(std::string_view name) const;
  // Returns the leader epoch with which a new partition begins. It is above those of a recently deleted topic
  // of that name, because librdkafka ignores metadata with a lower epoch than it has seen.
  LeaderEpoch first_leader_epoch(std::string_view topic) const;
  // Visit only what differs between two revisions. Topics are compared by id: a topic that was deleted and
  // created again is reported as one deletion (`after` is null) and one creation (`before` is null).
  static void for_each_topic_change(
      const Image& before, const Image& after,
      const std::function<void(const TopicPtr& before, const TopicPtr& after)>& visit);
  static void for_each_config_change(const Image& before, const Image& after,
                                     const std::function<void(const ConfigResource&)>& visit);
  // Compares everything except the offset, the epoch and first_leader_epoch().
  bool same_state(const Image& other) const;
  void check_invariants() const;  // visits every partition

 private:
  friend class ImageBuilder;
  static std::shared_ptr<const security::Rules> no_rules();

  // See persistent_map.h.
  PersistentMap<std::string, TopicPtr> topics_by_name_;
  PersistentMap<Uuid, TopicPtr> topics_by_id_;
  using Brokers = std::map<NodeId, std::shared_ptr<const BrokerImage>>;
  using Features = std::map<std::string, int16_t, std::less<>>;
  std::shared_ptr<const Brokers> brokers_ = std::make_shared<const Brokers>();
  PersistentMap<ConfigResource, std::shared_ptr<const ConfigMap>> configs_;
  std::shared_ptr<const Features> features_ = std::make_shared<const Features>();
  // Holds "<name with _ for .>\0<name>" for every topic whose name has one of these characters.
  PersistentMap<std::string, bool> collision_keys_;
  // The first leader epochs for the names of deleted topics, in two generations. Snapshots lack them.
  PersistentMap<std::string, LeaderEpoch> first_epochs_, older_first_epochs_;
  KeptRecords kept_;
  std::shared_ptr<const security::Rules> rules_ = no_rules();
  std::map<NodeId, BrokerLoad> loads_;  // only brokers with partitions
  int64_t next_producer_id_ = 0;
  size_t partition_count_ = 0;
  Offset offset_ = -1;
  LeaderEpoch epoch_ = kNoLeaderEpoch;
  int16_t kraft_version_ = 0;
};
using ImagePtr = std::shared_ptr<const Image>;

}  // namespace tributary::control
