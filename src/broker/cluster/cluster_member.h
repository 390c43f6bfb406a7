// This node's broker as a member of a cluster. Takes the images from the metadata log, registers the broker
// with the active controller, and sends heartbeats. Runs on its io_context's thread (control), which may
// block on the log's disk.
#pragma once
#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include "tributary/net/timer.h"

#include "cluster/metadata_source.h"
#include "tributary/base/clock.h"
#include "tributary/base/metrics.h"
#include "tributary/config/values.h"
#include "tributary/control/broker_lifecycle.h"
#include "tributary/net/peer_channel.h"

namespace tributary::broker {

struct ClusterMemberOptions {
  control::BrokerLifecycleOptions life;
  bool is_broker = true;        // else this node is only a controller, and does not register
  bool is_single_node = false;  // its controller needs no heartbeats to know that it lives
  std::shared_ptr<const config::Values> values;
  const Clock* clock = nullptr;  // outlives the member
};

class ClusterMember {
 public:
  struct Events {
    // Called for each new revision. The first one has everything that was committed when this node joined.
    std::function<void(control::ImagePtr)> on_image;
    std::function<void(control::BrokerLife)> on_life;
    // The epoch of the registration, or -1 while there is none. Called repeatedly.
    std::function<void(int64_t)> on_epoch;
    // No other broker leads this one's partitions before that time.
    std::function<void(int64_t until_ms)> on_lease;
    // A controller did not answer.
    std::function<void()> on_connection_fault;
    // Another node has become the active controller.
    std::function<void()> on_new_controller;
    // The APIs of the active controller. Called for each connection to one.
    std::function<void(const net::PeerChannel::Served&)> on_controller;
    // Called once, at the end. There is no error if the controller confirmed the shutdown.
    std::function<void(Status)> on_end;
  };

  // `source` must outlive the member.
  ClusterMember(const net::Peers& controllers, ClusterMemberOptions options, MetadataSource& source,
                Events events);

  // Opens the directory, but does not use its content yet.
  Status open();
  // Begins to send requests. The events are called on the io_context.
  void start();
  // The logs are open, and the node follows the metadata.
  void set_ready();
  // The same, but the broker only registers, and stays fenced until set_ready().
  void register_fenced();
  void set_offline_directories(std::vector<Uuid> ids);
  void set_cordoned_directories(std::vector<Uuid> ids);
  void set_full_directories(const std::vector<Uuid>& ids);
  void set_disk_use(uint64_t bytes, uint64_t inodes) { life_.set_disk_use(bytes, inodes); }
  void set_space(uint64_t capacity, uint64_t free) { life_.set_space(capacity, free); }
  void set_log_ends(std::vector<control::LogEnd> logs);
  // A log lacks records. To be called before set_ready().
  void disown_clean_shutdown() { life_.disown_clean_shutdown(); }
  // For a broker that can no longer follow the metadata, and so would not learn that it has a successor.
  void give_up_lease();
  // Begins a controlled shutdown, which moves the leadership to other brokers; on_end follows.
  void begin_shutdown();
  Status close();

  // Returns the newest image if Apache Kafka's controllers have written it, else null.
  control::ImagePtr image_under_kafka() const { return greeted_by_ && !grants_leases_ ? acted_on_ : nullptr; }
  const control::ImagePtr& image() const { return acted_on_; }  // the newest; null before the first
  // Returns whether `image` has this process, and not an earlier one with the same id. Any thread.
  bool is_registered_in(const control::Image& image) const;
  const std::vector<control::EndpointImage>& endpoints() const { return options_.life.endpoints; }
  const control::BrokerLifecycle& life() const { return life_; }
  struct Probe {
    Counter faults;                // of the metadata log, the registration and the heartbeats
    std::atomic<int64_t> beat_ms;  // when a controller last responded, by now_ms()
  };
  const Probe& probe() const { return probe_; }
  std::optional<Endpoint> controller() const { return source_.controller(); }
  // Returns a new channel for calls to controller(), which may be in this process.
  std::shared_ptr<net::PeerChannel> make_channel(std::string client_id) const;
  int64_t now_ms() const { return options_.clock->monotonic_ns() / 1'000'000; }

 private:
  void take_progress();
  void note_controller();
  void show();
  Status take_image();
  Status check_registration();
  void greet(const net::PeerChannel::Served& apis);
  void live();
  template <typename Response>
  void take_life(const Response* answer);
  void take_lease(const wire::BrokerHeartbeatResponse& answer);
  void begin_leases();
  void note_life();
  void say_life();
  void wait_until(int64_t until_ms);
  // Limits how often a kind of fault is logged.
  struct Faults {
    std::string_view of;
    int64_t said_ms = 0;
  };
  void say(Faults& faults, const std::string& fault);
  void end(Status why);

  const net::Peers controllers_;
  net::Delays& delays_ = net::delays_of(controllers_.context);
  ClusterMemberOptions options_;
  Events events_;
  MetadataSource& source_;
  control::MetadataFollower& follower_;
  control::BrokerLifecycle life_;
  std::shared_ptr<net::PeerChannel> controller_channel_;
  net::Timer life_timer_;
  std::optional<Endpoint> controller_;  // the last one known
  control::ImagePtr acted_on_;          // the last image that was shown
  std::optional<control::BrokerLifecycle::OutgoingRequest> life_question_;
  control::BrokerLife told_life_ = control::BrokerLife::kStarting;
  bool life_asked_ = false;
  // A registration that says that the last process has stopped cleanly waits until the logs are checked.
  bool awaits_logs_ = options_.life.previous_epoch >= 0;
  int64_t asked_ms_ = 0;
  std::optional<Endpoint> greeted_by_;
  struct Lease {
    Offset needed = 0;  // of the metadata
    int64_t until_ms = 0;
  };
  std::deque<Lease> leases_;  // that have not begun
  bool wants_lease_ = true;
  bool grants_leases_ = false;  // the active controller is one of this program
  bool ended_ = false;
  int64_t told_epoch_ = -1;
  bool told_fenced_ = true;
  Faults connection_faults_{"connection to the controllers"};
  Faults metadata_faults_{"metadata log"};
  Faults life_faults_{"controller"};
  Probe probe_;
};

}  // namespace tributary::broker
