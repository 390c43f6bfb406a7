#include "sim/replication/node.h"

#include <fmt/format.h>

#include <functional>
#include <string_view>

#include "tributary/storage/checkpointed_start.h"

namespace tributary::sim {

using replica::Partition;
using wire::ErrorCode;

std::string log_directory_of(size_t partition) { return fmt::format("/d/t{}-0", partition); }

Uuid topic_of(size_t partition) {
  Uuid id;
  id.bytes.fill(static_cast<uint8_t>(partition + 1));
  return id;
}

ReplicationRun::Node::Node(ReplicationRun& run, NodeId id)
    : shown(run.profile_.partitions),
      run_(run),
      id_(id),
      partitions_(run.profile_.partitions),
      cuts_(run.profile_.partitions),
      staged_(run.profile_.partitions) {
  if (!disk_.create_directories("/d") || !disk_.sync_directory("/")) run.fail("no directory");
}

ReplicationRun::Node::~Node() = default;

void ReplicationRun::Node::later(int64_t delay, Event event) {
  run_.to_node(*this, delay, [this, mine = incarnation_, event = std::move(event)] {
    if (up_ && incarnation_ == mine) event();
  });
}

int64_t ReplicationRun::Node::disk_latency() {
  const bool slow = run_.now_ < slow_until_;
  return run_.latency() + static_cast<int64_t>(slow                     ? run_.random_.below(400)
                                               : run_.random_.one_in(8) ? run_.random_.below(60)
                                                                        : 0);
}

std::optional<int64_t> ReplicationRun::Node::active_epoch(NodeId broker) const {
  if (broker == id_) return broker_epoch_;
  const auto& active = metadata().active;
  const auto found = active.find(broker);
  return found == active.end() ? std::nullopt : std::optional(found->second);
}

// The controller would refuse one that may not join, but a leader does not even ask.
void ReplicationRun::Node::propose_isr(Partition& partition, const replica::IsrProposal& proposal) {
  const size_t at = index_of(partition.topic_id());
  const auto& isr = partition.state().isr;
  run_.seen(proposal.isr.size() > isr.size() ? Seen::kExpands : Seen::kShrinks);
  run_.trace(fmt::format("node {}: partition {} wants {} of {} in sync, high watermark {}", raw(id_), at,
                         proposal.isr.size(), isr.size(), partition.high_watermark()));
  for (const auto& member : proposal.isr) {
    const bool joins = std::ranges::find(isr, member.id) == isr.end();
    if (joins && active_epoch(member.id) != member.broker_epoch)
      run_.fail(
          fmt::format("node {}: partition {} asks for {}, which may not join", raw(id_), at, raw(member.id)));
  }
  run_.propose(*this, at, proposal);
}

// ---- life

// As after an end by a disk that fails, the process is started again until it comes up.
void ReplicationRun::Node::start() {
  up_ = true;
  ++incarnation_;
  clock_ = run_.now_;
  clock_base_ = static_cast<int64_t>(run_.random_.below(1'000'000));
  if (!open_all()) {
    run_.seen(Seen::kFailedOpenings);
    run_.trace(fmt::format("node {} cannot open its logs", raw(id_)));
    stop(End::kKilled);
    return run_.restart(*this, 100);
  }
  sessions_ = std::make_shared<broker::FetchSessionCache>(run_.profile_.sessions ? 16 : 0, 1000, 200,
                                                          run_.random_.next());
  broker_epoch_ = run_.controller_.register_broker(id_, std::exchange(clean_, false));
  run_.trace(fmt::format("node {} is up, epoch {}", raw(id_), broker_epoch_));
}

// What the newest metadata does not have here is set aside.
bool ReplicationRun::Node::open_all() {
  const auto& roles = run_.revisions()[run_.revisions().size() - 1].partitions;
  for (size_t at = 0; at < partitions_.size(); ++at) {
    if (!roles[at].is_replica(id_)) {
      kept_.erase(at);
      const std::string aside = log_directory_of(at) + "-stray";
      if (disk_.exists(log_directory_of(at)) &&
          (!disk_.rename(log_directory_of(at), aside) || !disk_.remove_all(aside)))
        return false;
    } else if (!open(at, checkpoints_[at], clean_)) {
      return false;
    }
    if (partitions_[at]) check_kept(at);
  }
  kept_.clear();
  checkpoints_ = take_checkpoints();  // not what they say of logs that are gone
  return true;
}

storage::LogOptions ReplicationRun::Node::options_of(size_t at, const Checkpoint& from, bool clean) {
  storage::LogOptions options;
  options.fs = &disk_;
  options.directory = log_directory_of(at);
  options.name = {fmt::format("t{}", at), 0};
  options.config.segment_bytes = run_.profile_.segment_bytes;
  options.config.segment_ms = 600'000;  // an hour's jump of the clock rolls
  options.config.min_insync_replicas = run_.profile_.min_isr;
  if (run_.profile_.synced) options.config.flush_messages = 1;
  options.probe = &probe_;
  options.now = wall_ms();
  options.recovery_point = from.recovery_point;
  options.log_start_offset = from.log_start;
  options.high_watermark = from.high_watermark;
  options.clean_shutdown = clean;
  return options;
}

bool ReplicationRun::Node::open(size_t at, const Checkpoint& from, bool clean) {
  const uint64_t torn = probe_.truncated_bytes.value();
  const uint64_t refused = disk_.refused_for_space();
  auto log = storage::Log::open(options_of(at, from, clean));
  if (!log) {
    if (!disk_.is_broken() && disk_.refused_for_space() == refused)
      run_.fail(fmt::format("node {}: {}", raw(id_), log.error().message));
    return false;
  }
  if (probe_.truncated_bytes.value() > torn) run_.seen(Seen::kTornTails);
  partitions_[at] = std::make_unique<Partition>(topic_of(at), std::move(*log), from.high_watermark, *this);
  shown[at] = {};
  run_.trace(fmt::format("node {}: partition {} opened from {} to {}, synced to {}", raw(id_), at,
                         partitions_[at]->log().start_offset(), partitions_[at]->log().end_offset(),
                         partitions_[at]->log().recovery_point()));
  return true;
}

void ReplicationRun::Node::stop(End end) {
  run_.trace(fmt::format("node {} {}", raw(id_),
                         end == End::kPower    ? "loses its power"
                         : end == End::kKilled ? "is killed"
                                               : "is shut down"));
  keep(end);
  clean_ = end == End::kClean && close_all();
  up_ = stopping_ = ending_ = checkpointing_ = false;
  paused_until_ = 0;
  fetchers_.clear();
  asked_.clear();
  awaiting_checkpoint_.clear();
  going_.clear();
  for (auto& partition : partitions_) partition.reset();
  for (auto& staged : staged_) staged.clear();
  sessions_.reset();
  seen_ = 0;
  // A disk that lost what it should have synced lets go of it in the end.
  const bool power = end == End::kPower || (disk_.is_broken() && run_.profile_.synced);
  power ? disk_.memory().crash(run_.random_) : disk_.memory().kill();
  disk_.repair();
}

// A start after this has to find it: all that was written by a process that died, all that was synced where
// the power went. What closes may find then that its disk is broken.
void ReplicationRun::Node::keep(End end) {
  const bool lost = end != End::kKilled || disk_.is_broken();
  if (lost) kept_.clear();
  disk_.memory().crash_at(UINT64_MAX);  // to see what it had when it went down
  for (size_t at = 0; at < partitions_.size(); ++at) {
    if (!partitions_[at]) continue;
    const auto& log = partitions_[at]->log();
    kept_[at] = content(at, 0, lost ? log.recovery_point() : log.end_offset());
  }
}

void ReplicationRun::Node::check_kept(size_t at) {
  const auto there = content(at, 0, INT64_MAX);
  if (disk_.is_broken()) return;  // it could not be read
  for (const auto& [base, print] : kept_[at]) {
    const auto found = there.find(base);
    if (found != there.end() && found->second == print) continue;
    return run_.fail(fmt::format("node {}: partition {} has lost what it kept at {}", raw(id_), at, base));
  }
}

// The order of the daemon's: what was appended stays, the checkpoints and the marker come last.
bool ReplicationRun::Node::close_all() {
  std::map<size_t, Checkpoint> closed;
  std::map<size_t, Content> all_there;
  bool all = true;
  for (size_t at = 0; at < partitions_.size(); ++at) {
    if (!partitions_[at]) continue;
    Partition& partition = *partitions_[at];
    all &= partition.flush().has_value();
    const Offset high_watermark = partition.high_watermark();
    all_there[at] = content(at, 0, INT64_MAX);
    partition.abandon(ErrorCode::kNotLeaderOrFollower);
    const Offset start = partition.log().start_offset(), end = partition.log().end_offset();
    all &= partition.log().close(storage::CloseSync::kLater).has_value();
    closed[at] = {end, high_watermark, start};
  }
  // With what removed replicas have left behind: the next start believes all that it finds.
  all = all && disk_.sync_file_system("/d").has_value();
  if (!all || disk_.is_broken()) return false;
  checkpoints_ = std::move(closed);
  kept_ = std::move(all_there);
  return true;
}

void ReplicationRun::Node::heal() {
  paused_until_ = slow_until_ = stalled_until_ = 0;
  disk_.memory().limit_space(UINT64_MAX);
  disk_.memory().fail_operations(0, 0, Errc::kIo);
  disk_.memory().crash_at(UINT64_MAX);
}

void ReplicationRun::Node::tick() {
  clock_ = run_.now_;
  if (disk_.is_broken() && !std::exchange(ending_, true)) {
    run_.trace(fmt::format("node {} has a broken disk", raw(id_)));
    const uint64_t at_most = run_.random_.one_in(3) ? 60 : 4;  // until the process has ended
    later(static_cast<int64_t>(run_.random_.below(at_most)),
          [this] { run_.end(*this, run_.profile_.synced); });
  }
  Random& random = run_.random_;
  if (random.one_in(run_.healing_ ? 2 : 3)) follow_metadata();
  if (random.one_in(40)) check_isrs();
  if (random.one_in(60)) checkpoint([](bool) {});
  if (random.one_in(100)) apply_retention();
  if (random.one_in(100)) sync_dirty();
}

void ReplicationRun::Node::check_isrs() {
  for (auto& partition : partitions_) {
    if (partition) partition->check_isr();
  }
}

// ---- metadata

// No role of the past is acted on: a start begins with the newest revision.
void ReplicationRun::Node::follow_metadata() {
  const size_t newest = run_.revisions().size() - 1;
  if (seen_ == newest || run_.now_ < stalled_until_) return;
  seen_ = seen_ == 0 || run_.random_.one_in(4) ? newest : seen_ + 1;
  apply(metadata());
  run_.on_metadata(*this);
}

void ReplicationRun::Node::apply(const Revision& revision) {
  for (size_t at = 0; at < partitions_.size(); ++at) {
    const PartitionRevision& role = revision.partitions[at];
    if (!role.is_replica(id_)) {
      drop(at);
    } else if (going_.contains(at)) {
      continue;
    } else if (partitions_[at]) {
      set_role(at, role);
    } else if (open(at, {}, false)) {
      run_.seen(Seen::kReplicasAdded);
      set_role(at, role);
    } else {
      run_.seen(Seen::kFailedOpenings);
      later(50, [this] { apply(metadata()); });
    }
  }
}

void ReplicationRun::Node::leave(Partition& partition) {
  if (partition.follower() != nullptr) fetcher_of(partition.leader()).remove({partition.topic_id(), 0});
}

void ReplicationRun::Node::drop(size_t at) {
  if (!partitions_[at]) return;
  run_.trace(fmt::format("node {}: partition {} is no replica any more", raw(id_), at));
  run_.seen(Seen::kReplicasRemoved);
  leave(*partitions_[at]);
  partitions_[at]->abandon(ErrorCode::kNotLeaderOrFollower);
  staged_[at].clear();
  const auto log = partitions_[at]->take_log();
  partitions_[at].reset();
  Uuid unique;
  unique.bytes.fill(static_cast<uint8_t>(run_.random_.below(256)));
  if (const auto aside = log->mark_deleted(unique))
    later(disk_latency(), [this, path = *aside] { (void)disk_.remove_all(path); });
  // Its name is free once no checkpoint speaks of it: a replica that comes back is another log.
  going_.insert(at);
  forget(at);
}

void ReplicationRun::Node::forget(size_t at) {
  checkpoint([this, at](bool written) {
    if (!written) return later(10, [this, at] { forget(at); });
    going_.erase(at);
    apply(metadata());
  });
}

// As shard_replicas.cc does it.
void ReplicationRun::Node::set_role(size_t at, const PartitionRevision& role) {
  Partition& partition = *partitions_[at];
  const LeaderEpoch epoch = partition.leader_epoch();
  if (role.state.leader_epoch > epoch) leave(partition);
  const Status taken =
      role.leader == id_ ? partition.lead(role.state) : partition.follow(role.leader, role.state);
  if (partition.leader_epoch() != epoch) staged_[at].clear();  // a change of roles has written them
  if (!taken) {
    run_.trace(fmt::format("node {}: partition {} in epoch {}: {}", raw(id_), at,
                           raw(partition.leader_epoch()), taken.error().message));
    return;
  }
  if (partition.leader_epoch() == epoch) return;
  run_.trace(fmt::format("node {}: partition {} in epoch {}: {}", raw(id_), at, raw(partition.leader_epoch()),
                         partition.is_leader() ? "leads" : fmt::format("follows {}", raw(role.leader))));
  if (partition.is_leader()) {
    sync_if_due(at);
    return run_.check_leader(*this, at);
  }
  if (partition.follower() == nullptr) return;
  const Key key{partition.topic_id(), 0};
  act(role.leader, {key, fetcher_of(role.leader).add(key, *partition.follower())});
  pump_later(role.leader);
}

// ---- checkpoints

// For all who ask while one round is being written in the next.
void ReplicationRun::Node::checkpoint(Written then) {
  awaiting_checkpoint_.push_back(std::move(then));
  if (!std::exchange(checkpointing_, true)) next_checkpoint();
}

void ReplicationRun::Node::next_checkpoint() {
  if (awaiting_checkpoint_.empty()) {
    checkpointing_ = false;
    return;
  }
  later(disk_latency(), [this, served = std::exchange(awaiting_checkpoint_, {}), taken = take_checkpoints()] {
    const bool room = disk_.space("/")->usable_bytes > 0;
    if (room) checkpoints_ = taken;
    for (const auto& one : served) one(room);
    next_checkpoint();
  });
}

std::map<size_t, ReplicationRun::Node::Checkpoint> ReplicationRun::Node::take_checkpoints() const {
  std::map<size_t, Checkpoint> taken;
  for (size_t at = 0; at < partitions_.size(); ++at) {
    if (!partitions_[at]) continue;
    const auto& log = partitions_[at]->log();
    taken[at] = {log.recovery_point(), partitions_[at]->high_watermark_for_checkpoint(),
                 storage::checkpointed_start(log)};
  }
  return taken;
}

// ---- the log's content

Result<std::vector<uint8_t>> ReplicationRun::Node::read(size_t at, Offset from, size_t max_bytes) const {
  const storage::Log& log = partitions_[at]->log();
  TRIBUTARY_ASSIGN(auto plan,
                   log.plan_read({from, max_bytes, storage::Isolation::kLogEnd, true}, log.end_offset()));
  std::vector<uint8_t> bytes(plan.size(storage::ReadMode::kBlocking).value_or(0));
  TRIBUTARY_ASSIGN(const auto outcome, plan.execute(bytes, storage::ReadMode::kBlocking));
  bytes.resize(outcome.bytes);
  return bytes;
}

Content ReplicationRun::Node::content(size_t at, Offset from, Offset to) {
  Content found;
  const storage::Log& log = partitions_[at]->log();
  for (Offset next = std::max(from, log.start_offset()); next < std::min(to, log.end_offset());) {
    const auto bytes = read(at, next, 4096);
    if (disk_.is_broken()) break;
    if (!bytes || bytes->empty()) {
      run_.fail(fmt::format("node {}: partition {} cannot be read at {}: {}", raw(id_), at, next,
                            bytes ? "nothing is there" : bytes.error().message));
      break;
    }
    for (ByteView rest = *bytes; !rest.empty();) {
      const auto batch = wire::BatchView::parse(rest);
      if (!batch || batch->last_offset() >= to) return found;
      found[batch->base_offset()] = print_of(*batch);
      rest = rest.subspan(batch->size());
      next = batch->next_offset();
    }
  }
  return found;
}

}  // namespace tributary::sim
