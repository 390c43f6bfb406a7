// A broker of controller_sim as its controllers see it: it registers, sends heartbeats, follows the metadata,
// proposes ISRs of the partitions that it leads, stops, dies, and comes back, with or without its disks.
#pragma once
#include "tributary/control/image.h"
#include "tributary/control/log_ends.h"
#include "tributary/wire/messages/alter_partition.h"
#include "tributary/wire/messages/assign_replicas_to_dirs.h"
#include "tributary/wire/messages/broker_heartbeat.h"
#include "tributary/wire/messages/broker_registration.h"

namespace tributary::sim {

class ControllerRun;

class ControllerBroker {
 public:
  ControllerBroker(ControllerRun& run, NodeId id);

  void live();
  void play_faults();

  NodeId id() const { return id_; }
  int64_t epoch() const { return epoch_; }
  bool is_up() const { return up_; }
  bool is_paused() const;
  bool serves() const;
  bool has_applied(Offset offset) const { return image_ && image_->offset() >= offset; }

 private:
  void kill();
  void pause();
  void shut_down();
  void lose_disks();      // and the process
  void lose_directory();  // one of two
  void start();
  void end(bool cleanly);
  void follow_metadata();
  void send_registration();
  wire::recovery::LogEnds leaderless_logs();
  void send_heartbeat();
  void take_registration(const wire::BrokerRegistrationResponse& response);
  void take_heartbeat(const wire::BrokerHeartbeatResponse& response);
  void propose_isr();
  void assign_directories();
  void allocate_producer_ids();
  // Passes answers on only while the process lives that asked.
  template <typename Response>
  std::function<void(const Response&)> mine(void (ControllerBroker::*take)(const Response&));

  ControllerRun& run_;
  const NodeId id_;
  const std::string rack_;
  const bool is_apache_;  // a broker of Apache Kafka: it has other features
  std::vector<Uuid> directories_;
  std::vector<Uuid> offline_;
  bool has_all_records_ = true;
  int64_t clean_epoch_ = -1;  // what a clean shutdown left on the disk

  // The process.
  bool up_ = false;
  int64_t begins_at_;
  uint64_t process_ = 0;
  Uuid incarnation_;
  int64_t previous_epoch_ = -1;
  int64_t epoch_ = -1;
  bool stopping_ = false;
  int64_t paused_until_ = 0;
  int64_t recovers_until_ = 0;
  int64_t next_beat_ = 0;
  int64_t reports_ = 0;
  control::ImagePtr image_;
};

}  // namespace tributary::sim
