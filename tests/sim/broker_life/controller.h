// The controllers as a broker's life sees them: registrations, sessions, fencing, controlled shutdown, and
// the metadata log that tells the brokers. By the rules of Kafka 4.3's ClusterControlManager,
// BrokerHeartbeatManager and ReplicationControlManager, its traps included; partitions are SimController's.
#pragma once
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sim/broker_life/counts.h"
#include "sim/broker_life/planted.h"
#include "sim/replication/controller.h"
#include "tributary/base/uuid.h"
#include "tributary/wire/messages/broker_heartbeat.h"
#include "tributary/wire/messages/broker_registration.h"

namespace tributary::sim {

// A registration as it was sent: the process may be gone when it is heard.
struct SentRegistration {
  explicit SentRegistration(const wire::BrokerRegistrationRequest& request);

  NodeId node;
  std::string cluster;
  Uuid incarnation;
  int64_t previous_epoch;
  std::vector<Uuid> directories;
  std::map<std::string, std::pair<int16_t, int16_t>> features;
};

struct RegisteredBroker {
  Uuid incarnation;
  int64_t epoch = -1;
  Offset record = -1;  // of the registration; what cleans up after an unclean stop comes before it
  bool fenced = true;
  bool in_controlled_shutdown = false;
  std::vector<Uuid> directories;  // online ones
  std::vector<Uuid> cordoned;
  int64_t partitions_epoch = -1;  // what SimController calls it

  bool active() const { return !fenced && !in_controlled_shutdown; }
};

struct LifeRevision {
  Offset end = -1;  // its last record
  std::map<NodeId, RegisteredBroker> brokers;
  size_t partitions = 0;  // the revision of SimController
};

class LifeController {
 public:
  static constexpr int64_t kSessionTimeoutMs = 9000;
  static constexpr const char* kCluster = "cluster";

  // All brokers served until a moment ago; it takes over with activate().
  LifeController(ControllerOptions options, LifeCounts& counts, Planted planted);

  const std::deque<LifeRevision>& log() const { return log_; }
  const LifeRevision& now() const { return log_.back(); }
  const std::vector<PartitionRevision>& partitions(const LifeRevision& at) const {
    return partitions_.log()[at.partitions].partitions;
  }

  wire::BrokerRegistrationResponse register_broker(const SentRegistration& request, int64_t now_ms);
  // When it is received; what follows may be long in a queue.
  void note_contact(const wire::BrokerHeartbeatRequest& request, int64_t now_ms);
  wire::BrokerHeartbeatResponse beat(const wire::BrokerHeartbeatRequest& request);
  // It was in the queue for too long.
  wire::BrokerHeartbeatResponse refuse_beat(const wire::BrokerHeartbeatRequest& request);
  std::pair<wire::ErrorCode, replica::PartitionRegistration> alter_partition(NodeId from, int64_t epoch,
                                                                             size_t partition,
                                                                             replica::IsrProposal proposal);

  void fence_expired(int64_t now_ms);
  // Another controller leads: it knows what is in the log.
  void activate(int64_t now_ms);
  void forget(NodeId id);
  void finalize_too_high(bool too_high) { too_high_ = too_high; }
  bool in_controlled_shutdown() const;
  bool has_session(NodeId id, int64_t epoch, int64_t now_ms) const;

 private:
  enum class Control { kFenced, kUnfenced, kControlledShutdown, kShutdownNow };
  // What only the active controller knows.
  struct Soft {
    bool fenced = true;
    Offset applied = -1;
    Offset shutdown_at = -1;
  };
  // Records of a batch that is not committed yet.
  struct Batch {
    size_t records = 0;
    bool changes_registration = false;
  };

  wire::ErrorCode check(const SentRegistration& request, int64_t now_ms) const;
  bool directories_valid(const SentRegistration& request) const;
  bool features_valid(const SentRegistration& request) const;
  void establish(RegisteredBroker& broker, const SentRegistration& request, bool known);
  void note_amendment(const RegisteredBroker& broker);
  RegisteredBroker* find(NodeId id, int64_t epoch);
  Control current(NodeId id) const;
  Control next(NodeId id, const RegisteredBroker& broker, const wire::BrokerHeartbeatRequest& request);
  Control next_of_fenced(const RegisteredBroker& broker, const wire::BrokerHeartbeatRequest& request);
  bool leads(NodeId id) const;
  Offset lowest_active() const;
  void enter(NodeId id, RegisteredBroker& broker, Control state, Batch& batch);
  void fence(NodeId id, RegisteredBroker& broker, Batch& batch);
  void set_offline(RegisteredBroker& broker, const std::vector<Uuid>& offline, Batch& batch);
  void set_cordoned(RegisteredBroker& broker, const std::optional<std::vector<Uuid>>& cordoned, Batch& batch);
  size_t count_changes(const std::function<void()>& change);
  void touch(NodeId id, bool fenced, Offset applied);
  void replay(NodeId id, bool fenced);
  void commit(size_t records);

  LifeCounts& counts_;
  const Planted planted_;
  ReplicationCounts partition_counts_;
  SimController partitions_;
  std::map<NodeId, RegisteredBroker> brokers_;
  std::map<NodeId, Soft> soft_;
  std::map<std::pair<NodeId, int64_t>, int64_t> contacts_;
  bool too_high_ = false;
  std::set<std::pair<Uuid, Uuid>> told_offline_;  // incarnation, directory
  Offset next_offset_ = 0;
  std::deque<LifeRevision> log_;  // brokers keep pointers into it
};

}  // namespace tributary::sim
