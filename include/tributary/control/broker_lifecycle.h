// Registers a broker with the active controller and keeps it registered: heartbeats, fencing and controlled
// shutdown (KIP-631, KIP-841, KIP-1066). It does no IO: it returns the requests to send, and the caller
// passes in the responses. One thread (control). All `now_ms` come from a monotonic clock.
#pragma once
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/base/result.h"
#include "tributary/base/uuid.h"
#include "tributary/control/image.h"
#include "tributary/control/log_ends.h"
#include "tributary/wire/messages/broker_heartbeat.h"
#include "tributary/wire/messages/broker_registration.h"

namespace tributary::control {

struct BrokerLifecycleOptions {
  NodeId node = kNoNode;
  std::string cluster_id;
  Uuid incarnation;                      // of this process
  std::vector<EndpointImage> endpoints;  // advertised, without the controller's
  std::optional<std::string> rack;
  std::vector<Uuid> log_directories;
  int64_t previous_epoch = -1;           // from the clean-shutdown marker, if all log dirs have the same one
  int64_t heartbeat_interval_ms = 2000;  // broker.heartbeat.interval.ms
  int64_t registration_timeout_ms = 60'000;  // initial.broker.registration.timeout.ms
  int64_t shutdown_timeout_ms = 5 * 60'000;  // for a controlled shutdown; 0 skips it
  int64_t shutdown_silence_ms = INT64_MAX;   // a shutdown ends if no controller answers for this long
  bool has_authorizer = false;
  Random* random = nullptr;  // outlives this object
};

enum class BrokerLife {
  kStarting,      // not registered, or behind the metadata log
  kRecovery,      // has the metadata of its registration; may still be opening its logs
  kRunning,       // unfenced: it leads and serves
  kShuttingDown,  // waits for the controller to confirm the shutdown
  kGone,          // the process may end
};

class BrokerLifecycle {
 public:
  using OutgoingRequest = std::variant<wire::BrokerRegistrationRequest, wire::BrokerHeartbeatRequest>;

  explicit BrokerLifecycle(BrokerLifecycleOptions options);

  BrokerLife state() const { return state_; }
  int64_t epoch() const { return epoch_; }  // -1 until registered
  bool fenced() const { return fenced_; }

  // Returns the request to send now, or null while a response is outstanding and before wake_time(). Its
  // views point into this object.
  std::optional<OutgoingRequest> next(int64_t now_ms);
  int64_t wake_time() const { return next_at_; }

  // An error means that the broker must stop. kUnsupported and kInvalidArgument: the operator has to change
  // something. kBusy: the registration timed out, or another process has registered with the same id.
  Status on_answer(const wire::BrokerRegistrationResponse& response, int64_t now_ms);
  Status on_answer(const wire::BrokerHeartbeatResponse& response, int64_t now_ms);
  Status on_failure(int64_t now_ms);  // there was no response in time, or the controller has changed
  // Returns the last problem, for a log line, and forgets it. The broker retries by itself. Empty if there
  // was none.
  std::string take_fault();

  // `offset` is the last one of the metadata log that this broker has replayed.
  void set_applied(Offset offset, int64_t now_ms);
  // Registers again, because the controller lacks data that only a registration carries. The broker keeps
  // serving.
  void amend_registration(int64_t now_ms);
  // The controller ends a session sooner, or allows the usual time again.
  void set_heartbeat_interval(int64_t interval_ms) { options_.heartbeat_interval_ms = interval_ms; }
  void set_shutdown_silence(int64_t ms) { options_.shutdown_silence_ms = ms; }
  // What the node's delays add to its timeouts. Heartbeats ask the controller for the same.
  void set_allowance(int64_t ms) { allowance_ms_ = ms; }
  // Another broker is shutting down. It may stop once all others have told the controller that they know, so
  // the next heartbeat is sent at once.
  void note_leaver(int64_t now_ms);
  // A new controller gives partitions only to brokers that it has heard from.
  void note_new_controller(int64_t now_ms) { hurry(now_ms); }
  Offset applied() const { return applied_; }
  // The logs are open and the broker follows the metadata. From now on its heartbeats ask to be unfenced.
  void set_ready(int64_t now_ms);
  // Takes the ids of all failed directories. An id must stay in the list once it was in it.
  void set_offline_directories(std::vector<Uuid> ids, int64_t now_ms);
  // The controller places no new partitions in these directories. Heartbeats say nothing about them until the
  // first call.
  void set_cordoned_directories(std::vector<Uuid> ids, int64_t now_ms);
  // The controller moves leaders away from these directories.
  void set_full_directories(const std::vector<Uuid>& ids, int64_t now_ms);
  // What the logs hold: new partitions go to brokers that have less. And the result of count_inodes(): they
  // are refused if there are too few. The next heartbeat tells both.
  void set_disk_use(uint64_t bytes, uint64_t inodes) {
    bytes_ = bytes;
    inodes_ = inodes;
  }
  // Of the log directories. No replicas are moved to a broker that lacks the room.
  void set_space(uint64_t capacity, uint64_t free) {
    space_ = std::to_string(capacity) + ' ' + std::to_string(free);
  }
  // What the logs of partitions without a leader have. Heartbeats tell it until the controller has it.
  void set_log_ends(std::vector<LogEnd> logs, int64_t now_ms);
  // A log lacks records, so the registration must not say that the last process has stopped cleanly.
  void disown_clean_shutdown() { options_.previous_epoch = -1; }
  // Asks the controller to move the leadership of all partitions to other brokers. state() becomes kGone when
  // this is done, or after shutdown_timeout_ms.
  void begin_shutdown(int64_t now_ms);

 private:
  wire::BrokerRegistrationRequest registration() const;
  wire::BrokerHeartbeatRequest heartbeat();
  void take_heartbeat(const wire::BrokerHeartbeatResponse& response, int64_t now_ms);
  Status cannot_register(Errc code, std::string why, int64_t now_ms);
  Status registration_failed(std::string why, bool limited, int64_t now_ms);
  void change_state(BrokerLife state, int64_t now_ms);
  void back_off(int64_t now_ms);
  void hurry(int64_t now_ms);

  BrokerLifecycleOptions options_;
  BrokerLife state_ = BrokerLife::kStarting;
  int64_t epoch_ = -1;
  bool fenced_ = true;
  bool ready_ = false;
  std::vector<uint8_t> full_, told_full_;  // the ids of the full directories, and those in the last heartbeat
  bool was_registered_ = false;            // this process has been registered before
  bool amends_ = false;
  bool awaiting_ = false;
  bool changed_ = false;  // since the outstanding request was sent
  Offset applied_ = -1;
  std::vector<Uuid> offline_;
  std::optional<std::vector<Uuid>> cordoned_;
  uint64_t bytes_ = 0;
  uint64_t inodes_ = UINT64_MAX;
  int64_t log_ends_number_ = 0;
  std::vector<uint8_t> log_ends_;  // encoded
  bool owes_log_ends_ = false;
  // In the outstanding request.
  std::vector<uint8_t> told_log_ends_;
  std::string told_bytes_;
  std::string told_inodes_;
  std::string space_, told_space_;
  std::string told_allowance_;
  int64_t asked_ms_ = 0;
  int64_t allowance_ms_ = 0;
  int64_t next_at_ = 0;
  std::optional<int64_t> registering_since_;
  std::optional<int64_t> shutting_down_since_;
  int64_t answered_ms_ = 0;  // the last heartbeat, or the beginning of the shutdown
  int failures_ = 0;         // failed heartbeats in a row
  std::string fault_;
};

}  // namespace tributary::control
