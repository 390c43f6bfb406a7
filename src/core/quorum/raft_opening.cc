// Opens a node's directory, and checks that the node may take part in the quorum with it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "raft_node_impl.h"
#include "tributary/quorum/rebuild.h"

namespace tributary::quorum {
namespace {

// Without a checkpoint a voter cannot fetch its log again: it must not forget what it has promised.
tl::unexpected<Error> advise(Error error) {
  if (error.code == Errc::kCorruption)
    error.message +=
        ". If most of the other controllers are running, start this node with empty data directories; that "
        "also deletes its partitions, so first make sure that each has another in-sync replica. Otherwise "
        "restore the metadata from a backup";
  return tl::unexpected(std::move(error));
}

}  // namespace

Status RaftNodeImpl::open(Moment now) {
  TRIBUTARY_TRY(proof_.read());
  TRIBUTARY_TRY(open_store());
  history_.begin(store_.delivered(), store_.voters);
  TRIBUTARY_TRY(history_.follow(store_));
  if (!options_.only_reads) TRIBUTARY_TRY(check_loss());
  const bool empty = end_offset() == 0 && store_.snapshots().entries().empty() && !proof_.has_loss();
  const bool takes_all = is_surely_alone() || options_.only_reads;
  TRIBUTARY_TRY(replica_.commit_up_to(takes_all ? end_offset() : store_.delivered()));
  if (options_.bootstrap.empty() && !empty) TRIBUTARY_TRY(check_alone());
  if (!options_.knows_quorum && end_offset() > 0 && !proof_.has_loss()) TRIBUTARY_TRY(check_controllers());
  TRIBUTARY_TRY(listener_.on_read(history_.latest().kraft_version));
  if (empty && !options_.founders.empty()) TRIBUTARY_TRY(format(now.wall_ms));
  TRIBUTARY_TRY(sync());
  TRIBUTARY_TRY(read_state());
  search_.emplace(options_.bootstrap, options_.listener, state_.epoch, *options_.random);
  search_->set_voters(voters());
  TRIBUTARY_TRY(begin_role(now));
  TRIBUTARY_TRY(record_proof());
  return notify_listener();
}

// The other voters have what is damaged here. The files are kept, so that an operator can examine them.
Status RaftNodeImpl::open_store() {
  const Status opened = store_.open();
  if (opened) {
    fault_ = store_.opening_fault();
    return {};
  }
  const bool is_unreadable = opened.error().code == Errc::kCorruption && store_.delivered() == 0;
  if (!is_unreadable || !proof_.had_other_voters() || options_.bootstrap.empty() || options_.only_reads)
    return advise(opened.error());
  TRIBUTARY_TRY(proof_.sync());
  TRIBUTARY_ASSIGN(fault_, store_.set_aside(opened.error(), *options_.random));
  return store_.open();
}

// Compares the log with what it should be. A node that cannot fetch the rest goes on with what it has, unless
// it would begin another cluster that way.
Status RaftNodeImpl::check_loss() {
  proof_.check(store_.end());
  if (!proof_.has_loss()) return {};
  const bool is_rebuilt = is_rebuilt_between(proof_.last_epoch(), store_.end().epoch) && is_only_voter();
  if (is_rebuilt) {
    proof_.caught_up();
    return {};
  }
  // Opening has created missing files, so only the checkpoint can tell the next start.
  if (Status synced = proof_.sync(); !synced && synced.error().code != Errc::kNoSpace) return synced;
  const bool was_alone = is_only_voter() && !proof_.had_other_voters() && proof_.knows_former_end();
  if (!options_.bootstrap.empty() && !was_alone) return {};
  const std::string loss = proof_.describe_loss(end_offset());
  if (proof_.had_other_voters()) {
    return fail(Errc::kUnsupported, loss +
                                        ". Set controller.quorum.bootstrap.servers, so that this node can "
                                        "fetch the log from the other controllers");
  }
  if (end_offset() == 0) {
    return fail(Errc::kCorruption, loss +
                                       ". No other controller has it. Restore the directory from a backup, "
                                       "or empty all data directories to create a new cluster");
  }
  fault_ = fmt::format(
      "{}. No other controller has the rest, so the last changes of topics and settings are "
      "lost{}{}",
      loss, fault_.empty() ? "" : "; ", fault_);
  proof_.caught_up();
  return {};
}

Status RaftNodeImpl::read_state() {
  const auto read = read_quorum_state(*options_.store.fs, store_.directory());
  const bool is_replaceable = !read && read.error().code == Errc::kCorruption && proof_.had_other_voters();
  if (!read && !is_replaceable && read.error().code == Errc::kCorruption && is_surely_alone())
    return fail(
        Errc::kCorruption,
        read.error().message + ". There is no other voter, so delete the file and start this node again");
  if (!read && !is_replaceable) return advise(read.error());
  state_ = read.value_or(QuorumState{});
  // If the file is missing, the log still says which epoch was the last.
  const LeaderEpoch logged = store_.end().epoch;
  if (logged > state_.epoch) state_ = {kNoNode, logged, kNoNode, {}};
  // The node may have voted in a later one. A vote for itself keeps it from voting twice.
  if (proof_.last_epoch() > state_.epoch)
    return persist({kNoNode, proof_.last_epoch(), self_.id, self_.directory_id});
  // The epoch has records, so it had a leader. See keep_leader().
  const bool kept_only_vote = read && state_ == *read && state_.leader == kNoNode && logged == state_.epoch;
  if (kept_only_vote) state_.leader = state_.voted;
  return {};
}

// A node that knows no other servers must be the only voter. Otherwise it could commit records that the other
// voters have not accepted.
Status RaftNodeImpl::check_alone() const {
  std::vector<NodeId> all;
  if (!history_.latest().voters) all = store_.electorate;  // the last election's voters; some may be gone
  for (const Voter& voter : voters()) {
    if (voter.id == self_.id && voter.directory_id != self_.directory_id) {
      return fail(Errc::kUnsupported,
                  fmt::format("{} lists voter {} with directory ID {}, but the ID of this directory is {}",
                              store_.directory(), raw(self_.id), voter.directory_id.to_string(),
                              self_.directory_id.to_string()));
    }
    all.push_back(voter.id);
  }
  for (const NodeId voter : all) {
    if (voter == self_.id) continue;
    return fail(Errc::kUnsupported,
                fmt::format("{} belongs to a quorum with node {} as a voter, but node {} knows no other "
                            "controllers; set controller.quorum.bootstrap.servers",
                            store_.directory(), raw(voter), raw(self_.id)));
  }
  return {};
}

Status RaftNodeImpl::check_controllers() const {
  const auto is_named = [this](const Endpoint& endpoint) {
    return std::ranges::any_of(options_.bootstrap, [&](const Endpoint& named) {
      return named.host == endpoint.host && named.port == endpoint.port;
    });
  };
  const auto is_reached = [&](const Voter& voter) { return std::ranges::any_of(voter.endpoints, is_named); };
  if (is_voter() || std::ranges::any_of(voters(), is_reached)) return {};
  if (voters().empty()) {
    return fail(
        Errc::kUnsupported,
        fmt::format(
            "{} does not list its voters (kraft.version 0). While Apache Kafka still runs the controllers, "
            "run kafka-features.sh --bootstrap-server HOST:PORT upgrade --feature kraft.version=1",
            store_.directory()));
  }
  std::vector<std::string> known;
  for (const Voter& voter : voters()) {
    for (const Endpoint& endpoint : voter.endpoints)
      known.push_back(fmt::format("{}@{}", raw(voter.id), join_address(endpoint.host, endpoint.port)));
  }
  return fail(
      Errc::kUnsupported,
      fmt::format(
          "{} is a copy of the metadata log of other controllers ({}), but "
          "controller.quorum.bootstrap.servers lists none of them. This broker cannot leave that cluster and "
          "keep its data: set process.roles=broker and the addresses of these controllers",
          store_.directory(), fmt::join(known, ", ")));
}

// Does the same as formatting a directory: writes the voter set to a snapshot before the first offset.
Status RaftNodeImpl::format(TimestampMs now) {
  const VoterSet founders{1, options_.founders};
  TRIBUTARY_TRY(store_.snapshots().write({{}, now, now, founders}, [](const auto&) -> Status { return {}; }));
  history_.begin(0, founders);
  return {};
}

// The disk may be a copy from the time before the quorum grew. So the only voter first asks the other
// controllers in its configuration, if there are any.
bool RaftNodeImpl::is_surely_alone() const {
  return is_only_voter() && !proof_.has_loss() && (options_.bootstrap.empty() || end_offset() == 0);
}

Status RaftNodeImpl::begin_role(Moment now) {
  if (is_surely_alone() && may_stand()) return start_pre_vote(now);
  if (is_only_voter()) {
    enter(Role::kUnattached, now.monotonic_ms + times().election_timeout_ms);
    return {};
  }
  const QuorumState before = state_;
  if (before.leader == self_.id) {
    enter(Role::kResigned, now.monotonic_ms + random_election_timeout());
    // A node at another address may be a copy of the leader, and must not end its epoch.
    const auto listed = std::ranges::find(voters(), self_, key_of);
    if (listed != voters().end() && listed->endpoints != options_.self.endpoints) return {};
    for (const VoterKey& voter : other_voters()) pending_.add(voter, now.monotonic_ms);
    return {};
  }
  if (before.leader != kNoNode) {
    TRIBUTARY_TRY(follow({before.leader, before.epoch}, std::nullopt, now));
    // The leader may still rely on a fetch that this node's previous process has sent.
    fetched_from_leader_ = true;
    return {};
  }
  // This node may stand soon, because a pre-vote does not disturb a leader that others follow.
  enter(Role::kUnattached, now.monotonic_ms + jitter(times().election_timeout_ms / 4));
  return {};
}

Result<std::unique_ptr<RaftNode>> open_raft_node(RaftOptions options, Moment now, Listener& listener) {
  options.store.keep_damaged = true;
  auto node = std::make_unique<RaftNodeImpl>(std::move(options), listener);
  TRIBUTARY_TRY(node->open(now));
  return node;
}

}  // namespace tributary::quorum
