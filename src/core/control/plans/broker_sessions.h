// What the active controller knows about the brokers beyond the metadata log: when each sent a heartbeat,
// how far it has replayed the log, and whether it wants to stop. Turns registrations and heartbeats into
// records (KIP-631, KIP-841, KIP-858, KIP-966, KIP-1066). A new controller begins without this knowledge, so
// it gives each broker time for a first heartbeat. All `now_ms` are monotonic.
#pragma once
#include <map>
#include <string>

#include "image/replica_logs.h"
#include "plans/operation.h"
#include "tributary/wire/messages/broker_heartbeat.h"
#include "tributary/wire/messages/broker_registration.h"

namespace tributary::control {

struct SessionTimes {
  int64_t session_ms = 9000;  // broker.session.timeout.ms
  int64_t silence_ms = 900;  // broker.silence.timeout.ms: for Tributary's brokers, which send more heartbeats
};

class BrokerSessions {
 public:
  explicit BrokerSessions(SessionTimes times) : times_(times) {}

  // This node has become the controller.
  void begin(const Image& image, int64_t now_ms);

  // `next` is the offset that the first record of the response's operation gets.
  Planned<wire::BrokerRegistrationResponse> register_broker(const OperationContext& context,
                                                            const wire::BrokerRegistrationRequest& request,
                                                            std::string_view cluster_id, Offset next,
                                                            int64_t now_ms);
  Planned<wire::BrokerHeartbeatResponse> heartbeat(const OperationContext& context,
                                                   const wire::BrokerHeartbeatRequest& request, Offset next,
                                                   int64_t now_ms);

  // Returns the unfenced brokers whose sessions are over, to be fenced together. Others may have died at the
  // same moment, and must not get their partitions. So all others become suspects first, and this returns
  // nothing until each of them has given a sign of life or is lost, too.
  std::vector<NodeId> find_lost(const Image& image, int64_t now_ms);
  // Returns true if the request comes from a new process, and the one before it has still to be fenced.
  bool succeeds_unfenced(const Image& image, const wire::BrokerRegistrationRequest& request,
                         std::string_view cluster_id, int64_t now_ms) const;
  // Returns brokers that should have sent a heartbeat. If nothing listens at their address, they are gone.
  // Each is returned again after a while.
  std::vector<std::shared_ptr<const BrokerImage>> take_suspects(const Image& image, int64_t now_ms);
  // The broker's process is known to be gone.
  void expire(NodeId broker);
  // The records up to `last` have given the broker's partitions to others.
  void note_fenced(NodeId broker, Offset last);
  // The broker still answers its clients, so its next heartbeat may come later.
  void note_busy(NodeId broker);
  // Returns true if the broker's session has not ended: its process serves, or is about to.
  bool is_alive(const BrokerImage& broker, int64_t now_ms) const { return end_of(broker) > now_ms; }
  bool has_just_beaten(NodeId broker, int64_t now_ms) const;
  // The controller's syncs take so long, and heartbeats wait for them. 0: its disk is not slow.
  void note_slow_disk(int64_t sync_ms) { slow_sync_ms_ = sync_ms; }
  // The controller's own delays add so much to all sessions.
  void set_allowance(int64_t allowance_ms) { allowance_ms_ = allowance_ms; }
  // The controller cannot answer this heartbeat, which is not the broker's fault.
  void note_unanswered(const Image& image, const wire::BrokerHeartbeatRequest& request, int64_t now_ms);
  // When find_lost() or take_suspects() may next return a broker.
  int64_t wake_time() const { return quiet_until_ms_; }

  // Brokers of Apache Kafka are not in it.
  const std::map<NodeId, DiskUse>& disks() const { return disks_; }
  // Of the brokers whose sessions have not ended.
  const ReplicaLogs& logs(const Image& image, int64_t now_ms);
  // Returns true once after a broker has reported its logs.
  bool take_news_of_logs() { return std::exchange(has_news_of_logs_, false); }
  // Returns a message for the operator about the last decision. Empty if there is none.
  std::string take_note() { return std::exchange(note_, {}); }

 private:
  struct Session {
    int64_t heard_ms = 0;
    int64_t allowance_ms = 0;        // for the delays that the broker has seen
    int64_t suspect_ms = INT64_MAX;  // when the broker becomes a suspect
    bool is_busy = false;            // it has answered a request since then
    bool has_beaten = false;         // it has found this controller
    bool is_doubted = false;         // it has given no sign of life since another broker was lost
    Offset applied = -1;
    Offset fenced_at = -1;  // from this offset on, the broker knows that it leads nothing
    std::optional<int64_t> stopping_since;
    Offset handed_over = -1;  // from this offset on, the other brokers know that this one leads nothing
  };

  bool knows_its_roles(const BrokerImage& broker, const Session& session) const;
  int64_t timeout_of(const BrokerImage& broker, const Session& session) const;
  int64_t end_of(const BrokerImage& broker) const;
  int64_t allowance_of(const Session& session) const;
  bool is_quiet(const Image& image, int64_t now_ms);
  void prolong(int64_t by_ms);
  void doubt_all(const Image& image, int64_t now_ms);
  void end_doubt(Session& session);
  void take_logs(const OperationContext& context, const wire::BrokerHeartbeatRequest& request,
                 wire::BrokerHeartbeatResponse& response);
  bool is_other_process_alive(const BrokerImage& known, const wire::BrokerRegistrationRequest& request,
                              int64_t now_ms) const;
  wire::ErrorCode check(const Image& image, const wire::BrokerRegistrationRequest& request,
                        std::string_view cluster_id, int64_t now_ms) const;
  bool must_wait(const OperationContext& context, const BrokerImage& broker, int64_t now_ms);
  bool all_know(const Image& image, NodeId leaving, Offset offset) const;
  void stop_broker(const OperationContext& context, const BrokerImage& broker, Offset next, int64_t now_ms,
                   Planned<wire::BrokerHeartbeatResponse>& planned);

  SessionTimes times_;
  int64_t slow_sync_ms_ = 0;
  int64_t allowance_ms_ = 0;
  std::map<NodeId, Session> sessions_;
  std::map<NodeId, DiskUse> disks_;
  ReplicaLogs logs_;
  bool has_news_of_logs_ = false;
  std::optional<int64_t> doubts_until_ms_;  // set while find_lost() waits for signs of life
  // Before this time, no session ends and no broker becomes a suspect. The time may be too early: a heartbeat
  // does not move it back, because that would take long with many brokers.
  int64_t quiet_until_ms_ = 0;
  int64_t looked_ms_ = 0;
  std::string note_;
};

}  // namespace tributary::control
