// What the active controller knows about the brokers beyond the metadata log: when each sent a heartbeat,
// how far it has replayed the log, and whether it wants to stop. Turns registrations and heartbeats into
// records (KIP-631, KIP-841, KIP-858, KIP-966, KIP-1066). A new controller begins without this knowledge, so
// it gives each broker time for a first heartbeat. All `now_ms` are monotonic.
#pragma once
#include <map>
#include <string>

#include "operation.h"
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

  // Returns an unfenced broker whose session is over, or null.
  std::shared_ptr<const BrokerImage> find_expired(const Image& image, int64_t now_ms);
  // Returns brokers that should have sent a heartbeat. If nothing listens at their address, they are gone.
  // Each is returned again after a while.
  std::vector<std::shared_ptr<const BrokerImage>> take_suspects(const Image& image, int64_t now_ms);
  // The broker's process is known to be gone.
  void expire(NodeId broker);
  // The records up to `last` have given the broker's partitions to others.
  void note_fenced(NodeId broker, Offset last) { sessions_[broker].fenced_at = last; }
  // The broker still answers its clients, so its next heartbeat may come later.
  void note_busy(NodeId broker);
  // Returns true if the broker's session has not ended: its process serves, or is about to.
  bool is_alive(const BrokerImage& broker, int64_t now_ms) const { return end_of(broker) > now_ms; }
  bool has_just_beaten(NodeId broker, int64_t now_ms) const;
  // When find_expired() or take_suspects() may next return a broker.
  int64_t wake_time() const { return quiet_until_ms_; }

  // Brokers of Apache Kafka are not in it.
  const std::map<NodeId, DiskUse>& disks() const { return disks_; }
  // Returns a message for the operator about the last decision. Empty if there is none.
  std::string take_note() { return std::exchange(note_, {}); }

 private:
  struct Session {
    int64_t heard_ms = 0;
    int64_t suspect_ms = INT64_MAX;  // when the broker becomes a suspect
    bool is_busy = false;            // it has answered a request since then
    Offset applied = -1;
    Offset fenced_at = -1;  // from this offset on, the broker knows that it leads nothing
    std::optional<int64_t> stopping_since;
    Offset handed_over = -1;  // from this offset on, the other brokers know that this one leads nothing
  };

  bool beats_often(const BrokerImage& broker) const;
  bool knows_its_roles(const BrokerImage& broker, const Session& session) const;
  int64_t timeout_of(const BrokerImage& broker, const Session& session) const;
  int64_t end_of(const BrokerImage& broker) const;
  bool is_quiet(const Image& image, int64_t now_ms);
  void prolong(int64_t by_ms);
  bool is_other_process_alive(const BrokerImage& known, const wire::BrokerRegistrationRequest& request,
                              int64_t now_ms) const;
  wire::ErrorCode check(const Image& image, const wire::BrokerRegistrationRequest& request,
                        std::string_view cluster_id, int64_t now_ms) const;
  bool must_wait(const OperationContext& context, const BrokerImage& broker, int64_t now_ms);
  bool all_know(const Image& image, NodeId leaving, Offset offset) const;
  void stop_broker(const OperationContext& context, const BrokerImage& broker, Offset next, int64_t now_ms,
                   Planned<wire::BrokerHeartbeatResponse>& planned);

  SessionTimes times_;
  std::map<NodeId, Session> sessions_;
  std::map<NodeId, DiskUse> disks_;
  // Before this time, no session ends and no broker becomes a suspect. The time may be too early: a heartbeat
  // does not move it back, because that would take long with many brokers.
  int64_t quiet_until_ms_ = 0;
  int64_t looked_ms_ = 0;
  std::string note_;
};

}  // namespace tributary::control
