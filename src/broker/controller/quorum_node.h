// This node as one of the cluster's controllers. It runs the voter of the metadata quorum and the controller:
// it sends their requests, hands in what arrives, and makes the controller active while this node leads the
// quorum. Control thread.
#pragma once
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include "tributary/net/timer.h"

#include "cluster/metadata_source.h"
#include "controller/auto_join.h"
#include "controller/controller_registration.h"
#include "controller/mutation_quotas.h"
#include "controller/voter_watch.h"
#include "tributary/base/clock.h"
#include "tributary/control/quorum_controller.h"
#include "tributary/net/peer_channel.h"
#include "tributary/quorum/founding.h"

namespace tributary::broker {

class AccessControl;

struct QuorumNodeOptions {
  quorum::RaftOptions raft;
  control::QuorumControllerOptions controller;
  size_t voters = 3;  // how many the cluster should have
  std::string rack;
  std::string inter_broker_listener;
  AccessControl* access_control = nullptr;  // outlives the node
  client::Security to_brokers;
  config::SecurityProtocol protocol = config::SecurityProtocol::kPlaintext;  // of the controllers' listener
  bool all_directories_readable = true;  // if not, replicas may be in a directory that this node cannot read
};

// For the metrics. Any thread may read it.
struct QuorumProbe {
  std::atomic<int32_t> leader{-1}, epoch{-1}, voters{0};
  std::atomic<int64_t> high_watermark{0}, end_offset{0};
  std::atomic<bool> is_voter{false};
};

class QuorumNode final : public MetadataSource, private quorum::Listener {
 public:
  QuorumNode(const net::Peers& controllers, QuorumNodeOptions options, const Clock& clock);

  Status open() override;
  void start() override;
  control::MetadataFollower& follower() override { return follower_; }
  quorum::Quorum& quorum() override { return *raft_; }
  std::optional<Endpoint> controller() const override;
  std::optional<net::PeerChannel::LocalPeer> local_controller() override;
  bool caught_up() const override { return raft_->caught_up(); }
  Status close() override;

  // Requests of other nodes, and of this one's broker. After one or more, call run().
  control::QuorumController& active_controller() { return *controller_; }
  MutationQuotas& mutation_quotas() { return mutation_quotas_; }
  void ask(const quorum::RaftNode::Request& request, quorum::RaftNode::Answer answer);
  quorum::Moment now() const;
  // Does what has become due, and sends what there is to send.
  void run();

  const quorum::RaftOptions& identity() const { return options_.raft; }
  AccessControl& access_control() const { return *options_.access_control; }
  quorum::Introduction introduce() const;
  bool leads() const { return leads_; }  // any thread
  bool is_sure_to_lead() const { return leads_ && raft_->is_surely_leader(now()); }
  const QuorumProbe& probe() const { return probe_; }

  // This node's connection may be lost because its process has ended.
  void suspect(NodeId node);

  // Gives up the leadership, if this node has it. Calls `done` once another node leads, or after a moment.
  void hand_over(std::function<void()> done);

 private:
  Status on_snapshot(const quorum::SnapshotContent& snapshot) override;
  Status on_commit(const quorum::CommittedBatch& batch) override;
  Status on_read(int16_t kraft_version) override;
  Status on_leader(quorum::LeaderAndEpoch leader) override;

  bool is_single_node() const { return options_.controller.single_node.has_value(); }
  Endpoint own_address() const;
  void follow_leadership();
  void look_after_voters();
  void report_vote();
  void end_handover();
  void send(quorum::RaftNode::OutgoingRequest request);
  template <typename Response>
  void take(const quorum::RaftNode::OutgoingRequest& sent, const Response* response,
            const net::PeerChannel& channel);
  void probe_broker(const control::BrokerImage& broker);
  void ask_for_answer(NodeId id, const Endpoint& address, client::Security security);
  void update_probe();
  std::shared_ptr<net::PeerChannel> channel_to(const Endpoint& to, bool fetches);
  void wake_later();
  bool end_if_failed(Status outcome);

  const net::Peers controllers_;
  boost::asio::io_context& context_ = controllers_.context;
  const QuorumNodeOptions options_;
  net::Delays& delays_ = net::delays_of(context_);
  const Clock& clock_;
  control::MetadataFollower follower_;
  std::unique_ptr<quorum::RaftNode> raft_;
  std::unique_ptr<control::QuorumController> controller_;
  std::vector<quorum::Voter> founders_;  // empty if this node has joined later
  MutationQuotas mutation_quotas_{*options_.controller.values};
  VoterWatch watch_;
  AutoJoin auto_join_;
  ControllerRegistration registration_;
  // By address. Fetches have their own, because they wait for news.
  std::map<std::pair<std::string, bool>, std::shared_ptr<net::PeerChannel>> channels_;
  std::set<std::string> asked_brokers_;  // addresses from which ask_for_answer() awaits one
  net::Timer timer_;
  quorum::LeaderAndEpoch leader_;   // as the quorum told it
  LeaderEpoch active_epoch_{-1};    // in which the controller became active
  std::atomic<bool> leads_{false};  // the controller is active
  bool was_voter_ = false;          // this node has been a voter
  QuorumProbe probe_;
  net::Timer handover_timer_;
  std::function<void()> handed_over_;
  bool running_ = false;
  bool ended_ = false;
};

}  // namespace tributary::broker
