// This node as a member of a cluster: who controls the metadata, and how this node talks to them. Main
// thread, unless stated otherwise.
#pragma once
#include <functional>
#include "cluster/cluster_member.h"
#include "cluster/node_directories.h"
#include "cluster/seeds.h"
#include "shard/node.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class DirectoryReports;
class IsrProposals;
class NodeListeners;
class PeerSurvey;
class RemoteController;

// What a start has found before it opens the metadata log. All of it outlives the services' threads.
struct NodeStart {
  const config::Values& values;  // as at the start
  storage::FileSystem& fs;
  const NodeDirectories& directories;
  const NodeListeners& listeners;
  Random& random;
};

class ClusterService {
 public:
  // `on_fault` is called once, from the control thread, when this node can no longer be a member.
  ClusterService(Node& shared, std::function<void(const Error&)> on_fault);
  ~ClusterService();

  // The source of a node that is no controller.
  Result<std::unique_ptr<MetadataSource>> make_observer(const NodeStart& start);
  // Opens the metadata log. To be called before the control thread runs.
  Status open(const NodeStart& start, std::unique_ptr<MetadataSource> source);
  // Contacts the controllers, and returns the first image with everything that was committed when this node
  // joined. Fails with kCancelled after cancel().
  Result<control::ImagePtr> join();
  // The first image has been applied. Later images, including those that have already arrived, are passed to
  // `act` on the control thread.
  void follow(std::function<void(const control::ImagePtr&)> act);
  // Returns when the metadata has this process.
  Status wait_until_registered();
  // Returns when the other brokers reach this one, which listens now, or after the time limit.
  void wait_until_reached();
  // Returns when the controller has unfenced this broker.
  Status wait_until_running();
  void cancel();  // any thread

  // Begins a controlled shutdown. Returns when the controller confirms it, or after the time limit.
  void leave();
  // To be called when the control thread has ended.
  Status close();
  void release();  // destroys what may hold requests

  bool may_lead(int64_t now_ns) const { return now_ns / 1'000'000 < leads_until_ms; }  // any thread
  // True during the lease, and for as long afterwards as delays explain why it is not renewed. Any thread.
  bool has_controller(int64_t now_ns) const {
    const int64_t until_ms = leads_until_ms, late_ms = now_ns / 1'000'000 - until_ms;
    return late_ms < 0 || (until_ms > 0 && late_ms < node.delays.allowance_ms());
  }

  Node& node;
  // Null before open().
  std::unique_ptr<MetadataSource> metadata_source;  // of `member`
  std::unique_ptr<ClusterMember> member;
  std::unique_ptr<RemoteController> remote_controller;
  std::unique_ptr<IsrProposals> isr_proposals;
  std::unique_ptr<DirectoryReports> directory_reports;
  std::unique_ptr<PeerSurvey> peer_survey;
  // Runs its argument when the shards have the newest image and its new logs are open. Control thread.
  std::function<void(std::function<void()>)> when_applied;
  // The epoch of this process's registration with the controllers; -1: none. It is never that of another
  // process that took over the id.
  std::atomic<int64_t> broker_epoch{-1};
  // Until this time (monotonic clock), no other broker can lead the partitions that this broker leads. Apache
  // Kafka's controllers do not promise this: with them, and on a single node, there is no limit.
  std::atomic<int64_t> leads_until_ms{INT64_MAX};

 private:
  ClusterMemberOptions member_options(const NodeStart& start) const;
  bool checks_its_name() const;
  void become_ready();  // as soon as no outdated broker runs
  void on_image(control::ImagePtr image);
  void on_life(control::BrokerLife life);
  void follow_controller();
  void on_controller(const net::PeerChannel::Served& apis);
  void on_end(Status why);
  Status wait_for(const std::function<bool()>& reached);

  std::optional<SeedSearch> seed_search_;
  const std::function<void(const Error&)> on_fault_;
  std::function<void(const control::ImagePtr&)> act_;  // control thread
  bool awaits_peers_ = false;                          // likewise
  Mutex mutex_;
  ConditionVariable changed_;
  control::ImagePtr first_ GUARDED_BY(mutex_);
  control::ImagePtr newest_ GUARDED_BY(mutex_);  // of those before follow()
  control::BrokerLife life_ GUARDED_BY(mutex_) = control::BrokerLife::kStarting;
  std::optional<Status> ended_ GUARDED_BY(mutex_);
  bool cancelled_ GUARDED_BY(mutex_) = false;
  bool leaving_ GUARDED_BY(mutex_) = false;
};

}  // namespace tributary::broker
