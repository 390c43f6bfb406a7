#include "cluster_run.h"

namespace tributary::sim {

namespace {
// Requests may be on their way for so long after the faults end.
constexpr int64_t kQuietAfterMs = 1000;
}  // namespace

ClusterRun::ClusterRun(SimWorld& world, const ClusterProfile& profile)
    : ControllerRun(world, profile.controllers),
      kill_all_(profile.kill_all),
      damage_(profile.damage),
      metadata_(profile.replicas, events_),
      replicas_(*this, world, profile.replicas) {
  for (int i = 1; i <= profile.replicas.nodes; ++i)
    add_broker(std::make_unique<ClusterMachine>(*this, node_of(NodeId{i}), replicas_.node(NodeId{i})));
}

bool ClusterRun::play(int milliseconds) {
  const Profile& topics = replicas_.profile();
  trace(fmt::format("min ISR {}, synced: {}, unclean elections: {}", topics.min_isr, topics.synced,
                    topics.unclean));
  run(milliseconds);
  for (size_t at = 0; at < partitions() && !has_failed(); ++at) replicas_.check_takes_records(at);
  return !has_failed();
}

void ClusterRun::live() {
  if (is_healing() && healing_ms_++ == 0) replicas_.end_faults();
  ControllerRun::live();
  if (!is_healing() && happens(kill_all_)) kill_all();
  if (now() % 100 != 0) return;
  for (size_t at = 0; at < partitions(); ++at) look_after(at);
}

void ClusterRun::check() {
  for (int i = 1; i <= replicas_.profile().nodes; ++i) machine(NodeId{i}).follow_voter();
  read_commits();
}

void ClusterRun::read_commits() {
  while (metadata_.last_offset() < history().newest()->offset()) {
    metadata_.add(*history().images().upper_bound(metadata_.last_offset())->second);
    for (size_t at = 0; at < partitions(); ++at) replicas_.check_in_sync(at);
  }
}

// The replica that is proposed last falls behind, and is fenced for a moment when the request is repeated.
void ClusterRun::disturb_proposal(NodeId leader, const replica::IsrProposal& proposal) {
  const replica::IsrMember member = proposal.isr.back();
  if (is_healing() || member.id == leader || !happens(setup().late / 3)) return;
  cut(leader, member.id, ClusterLine::kLongestStraggleMs);
  after(ClusterLine::kTimeoutMs - 10, [this, member] {
    QuorumNode* active = any_leader();
    if (is_healing() || active == nullptr) return;
    controller_of(*active).controller().expire_broker(member.id, member.broker_epoch, active->moment());
    active->pump();
  });
}

void ClusterRun::kill_all() {
  hit(ClusterSeen::kAllKilled);
  for (int i = 1; i <= replicas_.profile().nodes; ++i) {
    if (ClusterMachine& one = machine(NodeId{i}); one.is_up()) one.end(QuorumNode::End::kKilled);
  }
}

void ClusterRun::before_start(QuorumNode& node) {
  if (!is_healing() && happens(damage_) && !metadata_.has_losses_besides(node.id()))
    machine(node.id()).damage_disk();
}

// ---- the operator

void ClusterRun::produce() {
  if (!happens(setup().request)) return;
  if (random_.one_in(10)) return ask_for_node_id();
  const auto topic = history().newest()->find_topic(topic_name_of(random_.below(partitions())));
  if (topic) random_.one_in(2) ? reassign(*topic) : elect_leaders(*topic, false);
}

// Within the manual's promise, a partition has to get a leader without an operator.
void ClusterRun::look_after(size_t at) {
  const auto topic = history().newest()->find_topic(topic_name_of(at));
  if (!topic) return create_topic_of(at);
  if (is_healing() && topic->partitions[0].leader == kNoNode && metadata_.is_beyond_promise(at))
    elect_leaders(*topic, true);
}

void ClusterRun::create_topic_of(size_t at) {
  const std::string name = topic_name_of(at), min_isr = std::to_string(replicas_.profile().min_isr);
  wire::CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = 1;
  topic.replication_factor = 3;
  topic.configs = {{"min.insync.replicas", min_isr, {}}};
  if (replicas_.profile().unclean) topic.configs.push_back({"unclean.leader.election.enable", "true", {}});
  ask(request, [](const wire::CreateTopicsResponse&) {});
}

// ---- the end

bool ClusterRun::is_healed() {
  return healing_ms_ >= kQuietAfterMs && ControllerRun::is_healed() && replicas_.alike();
}

void ClusterRun::describe() {
  ControllerRun::describe();
  replicas_.describe();
}

ClusterCounts ClusterRun::all_counts() const {
  const QuorumCounts& quorum = QuorumRun::counts();
  const ReplicationCounts& replicas = replicas_.counts();
  ClusterCounts all = events_;
  all.hit(ClusterSeen::kAcknowledged, replicas.of(Seen::kAcknowledged));
  all.hit(ClusterSeen::kTruncations, replicas.of(Seen::kTruncations));
  all.hit(ClusterSeen::kReplicasRemoved, replicas.of(Seen::kReplicasRemoved));
  all.hit(ClusterSeen::kClockJumps, replicas.of(Seen::kClockJumps));
  all.hit(ClusterSeen::kVotersAdded, quorum.of(QuorumSeen::kVotersAdded));
  all.hit(ClusterSeen::kVotersRemoved, quorum.of(QuorumSeen::kVotersRemoved));
  all.hit(ClusterSeen::kPowerCuts, quorum.of(QuorumSeen::kPowerCuts));
  all.hit(ClusterSeen::kDisksLost, quorum.of(QuorumSeen::kDisksLost));
  all.hit(ClusterSeen::kMetadataRollbacks, quorum.of(QuorumSeen::kBackupsRestored));
  all.hit(ClusterSeen::kSnapshots, quorum.of(QuorumSeen::kSnapshotsAdopted));
  all.hit(ClusterSeen::kControllers, counts().of(ControllerSeen::kActivations));
  all.hit(ClusterSeen::kShutdowns, counts().of(ControllerSeen::kControlledShutdowns));
  return all;
}

}  // namespace tributary::sim
