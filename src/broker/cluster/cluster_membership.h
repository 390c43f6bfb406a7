// Starts and stops this node's broker as a member of a cluster. This is main's interface to ClusterMember,
// and it creates the members' part of ClusterContext. Main thread, unless stated otherwise.
#pragma once
#include <condition_variable>
#include <functional>
#include <mutex>
#include <vector>

#include "cluster/cluster_context.h"
#include "cluster/cluster_member.h"
#include "cluster/seeds.h"
#include "tributary/quorum/observer.h"

namespace tributary::broker {

class ClusterMembership {
 public:
  // `on_fault` is called once, from the control thread, when this node can no longer be a member.
  ClusterMembership(ClusterContext& context, std::function<void(const Error&)> on_fault)
      : context_(context), on_fault_(std::move(on_fault)) {}

  // Opens the metadata log. To be called before the control thread runs.
  Status open(ClusterMemberOptions options, std::unique_ptr<MetadataSource> source);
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
  int64_t epoch() const { return context_.member->life().epoch(); }

 private:
  bool checks_its_name() const;
  void on_image(control::ImagePtr image);
  void on_life(control::BrokerLife life);
  void follow_controller();
  void on_controller(const net::PeerChannel::Served& apis);
  void on_end(Status why);
  Status wait_for(const std::function<bool()>& reached);

  ClusterContext& context_;
  std::optional<SeedSearch> seed_search_;
  const std::function<void(const Error&)> on_fault_;
  std::function<void(const control::ImagePtr&)> act_;  // control thread
  std::mutex mutex_;
  std::condition_variable changed_;
  control::ImagePtr first_;
  control::ImagePtr newest_;  // of those before follow()
  control::BrokerLife life_ = control::BrokerLife::kStarting;
  std::optional<Status> ended_;
  bool cancelled_ = false;
  bool leaving_ = false;
};

// Derive options from the settings.
ClusterMemberOptions cluster_member_options(const config::Values& values);
Result<quorum::ObserverOptions> observer_options(const config::Values& values);

}  // namespace tributary::broker
