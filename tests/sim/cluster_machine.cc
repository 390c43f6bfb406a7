#include "cluster_machine.h"

#include "cluster_run.h"
#include "controller_broker.h"

namespace tributary::sim {

using control::BrokerLife;
using ReplicasEnd = ReplicationRun::Node::End;

ClusterMachine::ClusterMachine(ClusterRun& run, QuorumNode& voter, ReplicationRun::Node& replicas)
    : run_(run),
      voter_(voter),
      replicas_(replicas),
      rack_(fmt::format("rack-{}", run.random().below(run.setup().racks))),
      directory_(voter.directory_id()),
      disk_(replicas, run.random()),
      life_line_(run, voter, run.setup().late),
      directory_line_(run, voter, run.setup().late),
      proposals_(run, voter, replicas) {}

void ClusterMachine::live() {
  follow_voter();
  if (!life_ || voter_.is_paused()) return;
  if (life_->state() == BrokerLife::kGone) return finish_shutdown();
  if (life_line_.is_free()) keep_registered();
  if (!replicas_.up()) return open_replicas();
  report_logs();
  proposals_.send(image());
  if (directory_line_.is_free() && run_.random().one_in(50)) assign_directories();
}

void ClusterMachine::play_faults() {
  if (life_ && run_.happens(run_.setup().shut_down)) life_->begin_shutdown(now_ms());
  if (!replicas_.up() || !run_.random().one_in(300)) return;
  disk_.take_snapshot();
  voter_.back_up();
}

bool ClusterMachine::serves() const {
  return replicas_.up() && life_->state() == BrokerLife::kRunning &&
         replicas_.metadata().active.contains(id());
}

// ---- the process

void ClusterMachine::follow_voter() {
  if (life_ && !voter_.is_up()) stop_broker();
  if (directory_ != voter_.directory_id()) lose_disk();
  if (!life_ && voter_.is_up()) start_broker();
  replicas_.pause_for(voter_.paused_until() - run_.now());
}

void ClusterMachine::end(QuorumNode::End how) {
  run_.end(voter_, how);
  stop_broker();
}

void ClusterMachine::start_broker() {
  reported_.clear();
  control::BrokerLifecycleOptions options;
  options.node = id();
  options.cluster_id = "cluster";
  options.incarnation = Uuid::generate(run_.random());
  options.endpoints = {{"PLAINTEXT", voter_.endpoint().host, voter_.endpoint().port, 0}};
  options.rack = rack_;
  options.log_directories = {directory_};
  options.previous_epoch = std::exchange(clean_epoch_, -1);
  options.heartbeat_interval_ms = 40;
  options.shutdown_patience_ms = 500;
  options.random = &run_.random();
  run_.history().note_process(options.incarnation, options.previous_epoch >= 0);
  life_.emplace(std::move(options));
}

// A power cut also takes what an earlier process has not synced.
void ClusterMachine::stop_broker() {
  const bool power = voter_.last_end() == QuorumNode::End::kPower;
  if (power || replicas_.up()) replicas_.stop(power ? ReplicasEnd::kPower : ReplicasEnd::kKilled);
  if (power && !run_.replicas().profile().synced) note_loss();
  life_.reset();
  life_line_.close();
  directory_line_.close();
  proposals_.close();
}

void ClusterMachine::lose_disk() {
  directory_ = voter_.directory_id();
  replicas_.lose_disk();
  disk_.forget_snapshot();
  note_loss();
}

// A broker that has stopped cleanly checks its logs before it says so.
void ClusterMachine::damage_disk() {
  follow_voter();
  const bool rolls_back = run_.random().one_in(2);
  if (!(rolls_back ? disk_.roll_back()
                   : disk_.delete_files(run_.random().below(run_.replicas().profile().partitions))))
    return;
  run_.trace(fmt::format("machine {} {}", raw(id()), rolls_back ? "is rolled back" : "loses files"));
  if (rolls_back) run_.roll_back(voter_);
  run_.hit(rolls_back ? ClusterSeen::kRollbacks : ClusterSeen::kFilesDeleted);
  if (!replicas_.has_stopped_cleanly() || replicas_.has_incomplete_log()) clean_epoch_ = -1;
  note_loss();
}

void ClusterMachine::note_loss() { run_.metadata().note_loss(id(), replicas_.broker_epoch()); }

void ClusterMachine::report_logs() {
  std::vector<control::LogEnd> logs;
  for (size_t at = 0; at < run_.replicas().profile().partitions; ++at) {
    const replica::Partition* partition = replicas_.find(at);
    const control::TopicPtr topic = image().find_topic(topic_name_of(at));
    if (!topic || partition == nullptr || partition->leader() != kNoNode) continue;
    logs.push_back(control::log_end_of(topic->id, partition->leader_epoch(), partition->log(),
                                       partition->high_watermark()));
  }
  if (std::exchange(reported_, logs) != logs) life_->set_log_ends(std::move(logs), now_ms());
}

void ClusterMachine::open_replicas() {
  if (epoch() < 0 || voter_.applied() <= epoch()) return;
  run_.read_commits();
  life_->set_ready(now_ms());
  replicas_.start();
}

void ClusterMachine::finish_shutdown() {
  if (replicas_.up()) {
    run_.seen(ControllerSeen::kControlledShutdowns);
    replicas_.stop(ReplicasEnd::kClean);
    if (replicas_.has_stopped_cleanly()) clean_epoch_ = epoch();
  }
  end(QuorumNode::End::kKilled);
}

// ---- requests to the controller

// A broker that was replaced would register again. Here a new process does so, because replicas keep their
// epoch.
template <typename Response>
void ClusterMachine::take(const Response* response) {
  const Status taken =
      response != nullptr ? life_->on_answer(*response, now_ms()) : life_->on_failure(now_ms());
  if (!taken) return run_.fail(fmt::format("broker {} gives up: {}", raw(id()), taken.error().message));
  if (replicas_.up() && epoch() != replicas_.broker_epoch()) end(QuorumNode::End::kKilled);
}

void ClusterMachine::keep_registered() {
  const auto request = life_->next(now_ms());
  if (!request) return;
  const auto then = [this](const auto* response) { take(response); };
  if (const auto* beat = std::get_if<wire::BrokerHeartbeatRequest>(&*request))
    return life_line_.call<wire::BrokerHeartbeatResponse>(*beat, then);
  life_line_.call<wire::BrokerRegistrationResponse>(std::get<wire::BrokerRegistrationRequest>(*request),
                                                    then);
}

// The metadata will show whether it has to be asked again.
void ClusterMachine::assign_directories() {
  if (const auto request = directory_assignment(image(), *this, {directory_}))
    directory_line_.call<wire::AssignReplicasToDirsResponse>(*request, [](const auto*) {});
}

}  // namespace tributary::sim
