#include "tributary/quorum/raft_node.h"

#include <fmt/format.h>

#include "raft_node_impl.h"
#include "tributary/base/assert.h"
#include "tributary/base/backoff.h"

namespace tributary::quorum {

using wire::ErrorCode;

RaftNodeImpl::RaftNodeImpl(RaftOptions options, Listener& listener)
    : options_(std::move(options)),
      self_(key_of(options_.self)),
      listener_(listener),
      store_(options_.store, listener),
      replica_(*options_.store.fs, store_,
               {self_.id, self_.directory_id, options_.cluster_id, options_.times.max_wait_ms,
                options_.max_fetch_bytes}),
      proof_(*options_.store.fs, options_.store.log_dir, self_.directory_id),
      pace_(options_.stopwatch) {
  options_.bootstrap = others_in(std::move(options_.bootstrap));
}

std::vector<Endpoint> RaftNodeImpl::others_in(std::vector<Endpoint> servers) const {
  std::erase_if(servers, [this](const Endpoint& server) {
    return std::ranges::any_of(options_.self.endpoints, [&](const Endpoint& own) {
      return own.host == server.host && own.port == server.port;
    });
  });
  return servers;
}

void RaftNodeImpl::set_bootstrap(std::vector<Endpoint> servers) {
  servers = others_in(std::move(servers));
  if (servers.empty()) return;
  options_.bootstrap = servers;
  search_->set_bootstrap(std::move(servers));
}

// ---- the ends of calls

Status RaftNodeImpl::finish_call(Status outcome) {
  if (outcome) outcome = record_proof();
  if (outcome) outcome = notify_listener();
  if (outcome) {
    check_invariants();
    return {};
  }
  if (outcome.error().code == Errc::kNoSpace) {
    fault_ = std::move(outcome.error().message);
    disk_full_ = leading_.has_value();
    return {};
  }
  dead_ = outcome.error();
  return outcome;
}

Status RaftNodeImpl::record_proof() {
  if (store_.log().recovery_point() < end_offset()) return {};
  proof_.set_voters(voters());
  proof_.note_stored(self_.directory_id, high_watermark());
  if (leading_) {
    for (const Voter& voter : voters()) {
      const Offset end = leading_->progress.end_of(key_of(voter), end_offset());
      proof_.note_stored(voter.directory_id, std::min(end, high_watermark()));
    }
  }
  return proof_.record(state_.epoch, store_.end());
}

void RaftNodeImpl::check_invariants() const {
  TRIBUTARY_ASSERT(store_.delivered() <= high_watermark() && high_watermark() <= end_offset(),
                   "delivered up to {}, committed up to {}, log end {}", store_.delivered(), high_watermark(),
                   end_offset());
  TRIBUTARY_ASSERT(store_.end().epoch <= state_.epoch, "the log has epoch {}, the node is in epoch {}",
                   raw(store_.end().epoch), raw(state_.epoch));
  TRIBUTARY_ASSERT(leading_.has_value() == (role_ == Role::kLeader), "role {}", name_of(role_));
  const bool has_led = role_ == Role::kLeader || role_ == Role::kResigned;
  TRIBUTARY_ASSERT(!has_led || state_.leader == self_.id, "{} in the epoch of node {}", name_of(role_),
                   raw(state_.leader));
  TRIBUTARY_ASSERT(role_ != Role::kFollower || (state_.leader != kNoNode && state_.leader != self_.id),
                   "follower of node {}", raw(state_.leader));
  TRIBUTARY_ASSERT(role_ != Role::kCandidate || state_.voted == self_.id, "a candidate has voted for node {}",
                   raw(state_.voted));
  TRIBUTARY_ASSERT(fetch_id_ == 0 || role_ == Role::kFollower || role_ == Role::kUnattached);
  TRIBUTARY_ASSERT(fetch_id_ == 0 || sent_.contains(fetch_id_), "nothing would end the wait for the fetch");
  TRIBUTARY_ASSERT(told_.epoch <= state_.epoch);
  TRIBUTARY_ASSERT(!leading_ || leading_->epoch_start <= end_offset(), "a leader has truncated its log");
  TRIBUTARY_ASSERT(leading_ || !disk_full_);
}

// Announces a new leader only when it has all records of earlier epochs. That is the case once its own first
// record is committed.
Status RaftNodeImpl::notify_listener() {
  LeaderAndEpoch now = leader();
  if (leading_ && store_.delivered() <= leading_->epoch_start) now.leader = kNoNode;
  const bool same = now.leader == told_.leader && (now.epoch == told_.epoch || now.leader == kNoNode);
  if (same) return {};
  told_ = now;
  return listener_.on_leader(now);
}

Status RaftNodeImpl::sync() {
  const Offset from = store_.log().recovery_point();
  const bool same_epoch = from > 0 && store_.log().epoch_for_offset(from - 1) == store_.log().latest_epoch();
  const Status synced = from < end_offset()
                            ? pace_.measure(
                                  same_epoch ? 1 : kSyncsOfNewEpoch, [this] { return store_.sync(); })
                            : store_.sync();
  if (synced && store_.log().recovery_point() >= end_offset()) return {};
  return fail(Errc::kIo,
              "cannot sync the metadata log: " +
                  (synced ? std::string("an earlier write to it failed") : synced.error().message));
}

// Call this after each append and truncation. The log may name other voters now, and it must be synced before
// this node sends its next message.
Status RaftNodeImpl::end_change_of_log() {
  TRIBUTARY_TRY(history_.follow(store_));
  std::vector<Voter> others = voters();
  std::erase_if(others, [this](const Voter& voter) { return voter.id == self_.id; });
  search_->set_voters(others);
  return sync();
}

// ---- timers

void RaftNodeImpl::take_time(Moment now) {
  now_ms_ = now.monotonic_ms;
  delay_allowance_ms_ = now.allowance_ms;
}

Status RaftNodeImpl::tick(Moment now) {
  take_time(now);
  if (dead_) return tl::unexpected<Error>(*dead_);
  if (leading_) return finish_call(check_leadership(now));
  return now.monotonic_ms < deadline_ ? Status{} : finish_call(on_deadline(now));
}

Status RaftNodeImpl::on_deadline(Moment now) {
  const bool stands = role_ == Role::kProspective || role_ == Role::kCandidate;
  if (!stands && now.monotonic_ms < yields_until_) {
    deadline_ = yields_until_;
    return {};
  }
  // If this node was stalled itself, the leader's answer may be waiting to be read.
  if (fetched_from_leader_ && now.allowance_ms > 0 && !std::exchange(has_waited_again_, true)) {
    deadline_ = now.monotonic_ms + std::min(now.allowance_ms, times().fetch_timeout_ms);
    return {};
  }
  deadline_ = now.monotonic_ms + random_election_timeout();  // even if the code below fails
  if (!may_stand()) {
    enter(Role::kUnattached, deadline_);
    return {};
  }
  if (!stands) return start_pre_vote(now);
  // The others have just granted a pre-vote, so they run. Their disks may be slower than this one.
  if (role_ == Role::kCandidate && pending_.count(PendingRequests::Answer::kNo) == 0) ++late_votes_;
  lose_election(now);
  return {};
}

int64_t RaftNodeImpl::wake_time() const {
  if (dead_) return INT64_MAX;
  const int64_t own = leading_ ? leader_wake_time() : deadline_;
  const int64_t first = std::min(own, pending_.wake_time());
  return fetches() && fetch_id_ == 0 ? std::min(first, search_->wake_time()) : first;
}

// ---- sending

bool RaftNodeImpl::fetches() const {
  return (role_ == Role::kFollower || role_ == Role::kUnattached) && search_->has_servers();
}

int64_t RaftNodeImpl::request_timeout() const {
  return doubled(times().request_timeout_ms, late_votes_, kMostDoublings) + allowance(kSyncsOfAnswer);
}

std::optional<RaftNode::OutgoingRequest> RaftNodeImpl::next(Moment now) {
  if (dead_) return std::nullopt;
  while (PendingRequests::Entry* pending = pending_.next_due(now.monotonic_ms)) {
    if (auto request = send_pending(*pending, now)) return request;
  }
  if (!fetches() || fetch_id_ != 0 || now.monotonic_ms < search_->wake_time()) return std::nullopt;
  return fetch();
}

std::optional<RaftNode::OutgoingRequest> RaftNodeImpl::send_pending(PendingRequests::Entry& pending,
                                                                    Moment now) {
  const auto to = role_ == Role::kFollower ? search_->leader_endpoint() : route_to(pending.to);
  if (!to) {
    PendingRequests::failed(pending, now.monotonic_ms, times().retry_backoff_ms);
    return std::nullopt;
  }
  pending.awaiting = true;
  Request request = request_to(pending.to);
  sent_[++last_id_] = {pending.to, role_number_, request.index(), *to, attempts_of(pending.to)};
  return OutgoingRequest{last_id_, *to, request_timeout(), std::move(request)};
}

RaftNode::OutgoingRequest RaftNodeImpl::fetch() {
  TRIBUTARY_ASSERT(store_.log().recovery_point() >= end_offset(),
                   "a fetch would promise records up to {}, but only {} is synced", end_offset(),
                   store_.log().recovery_point());
  fetch_id_ = ++last_id_;
  const Endpoint& to = search_->target();
  Request request = std::visit([](auto&& one) { return Request(std::forward<decltype(one)>(one)); },
                               replica_.request(state_.epoch));
  auto& tags = std::visit([](auto& one) -> wire::UnknownTags& { return one.unknown_tags; }, request);
  if (load_be<int32_t>(fetch_allowance_.data()) > 0) tags.add(wire::kSlowDiskTag, fetch_allowance_);
  // An election that this process has taken part in is later than all that it may have forgotten.
  if (!proof_.knows_its_past() && voted_in_ != state_.epoch) tags.add(wire::kForgetfulTag, {});
  sent_[fetch_id_] = {{}, role_number_, request.index(), to};
  return OutgoingRequest{fetch_id_, to, request_timeout(), std::move(request)};
}

// A voter that does not answer may have moved to another address, and the log learns that address only from a
// leader. So every other attempt goes to one of the bootstrap servers. Requests name their recipient, and any
// other node refuses them.
std::optional<Endpoint> RaftNodeImpl::route_to(const VoterKey& voter) const {
  if (is_newcomer(voter)) return endpoint_on(options_.listener, leading_->change->newcomer->endpoints);
  const size_t attempt = attempts_of(voter);
  if (attempt % 2 == 1 && !options_.bootstrap.empty())
    return options_.bootstrap[attempt / 2 % options_.bootstrap.size()];
  const auto at = std::ranges::find(voters(), voter, key_of);
  return at == voters().end() ? std::nullopt : endpoint_on(options_.listener, at->endpoints);
}

size_t RaftNodeImpl::attempts_of(const VoterKey& voter) const {
  const auto failed = failed_routes_.find(voter);
  return failed == failed_routes_.end() ? 0 : failed->second;
}

// Two requests that took the same route count once. Otherwise every other route could be skipped for ever.
void RaftNodeImpl::note_failed_route(const Sent& sent) {
  if (attempts_of(sent.to) == sent.attempt) ++failed_routes_[sent.to];
}

// ---- responses

Status RaftNodeImpl::on_response(uint64_t id, const Response& response, Moment now) {
  if (dead_) return tl::unexpected<Error>(*dead_);
  const auto sent = sent_.extract(id);
  if (sent.empty()) return {};
  TRIBUTARY_ASSERT(sent.mapped().kind == response.index(),
                   "request {} is of kind {}, its response of kind {}", id, sent.mapped().kind,
                   response.index());
  return finish_call(
      std::visit([&](const auto& one) { return take(one, id, sent.mapped(), now); }, response));
}

Status RaftNodeImpl::on_failure(uint64_t id, Failure why, Moment now) {
  if (dead_) return tl::unexpected<Error>(*dead_);
  const auto sent = sent_.extract(id);
  if (sent.empty()) return {};
  const VoterKey& to = sent.mapped().to;
  if (to.id != kNoNode) note_failed_route(sent.mapped());
  if (sent.mapped().role_number != role_number_) return {};
  if (id == fetch_id_) {
    fetch_id_ = 0;
    if (!replica_.survives_lost_answer()) replica_.drop_download();
    const bool asked_leader = search_->leader_endpoint().has_value();
    search_->failed(now.monotonic_ms);
    // The leader's process has ended. The other voters will see that, too, and grant a vote.
    if (why == Failure::kRefused && role_ == Role::kFollower && asked_leader) {
      fetched_from_leader_ = false;
      deadline_ = std::min(deadline_, now.monotonic_ms + jitter(times().election_timeout_ms / 20));
    }
  } else if (PendingRequests::Entry* pending = pending_.find(to)) {
    PendingRequests::failed(*pending, now.monotonic_ms, times().retry_backoff_ms);
    if (is_newcomer(to)) {
      refuse_newcomer();
      return {};
    }
    // A process that has ended gives no vote.
    if (why == Failure::kRefused && (role_ == Role::kProspective || role_ == Role::kCandidate)) {
      pending->answer = PendingRequests::Answer::kNo;
      return finish_call(count_votes(now));
    }
  }
  return {};
}

template <typename R>
Result<PendingRequests::Entry*> RaftNodeImpl::learn(const R& response, const Sent& sent, Moment now) {
  const auto* partition = only_partition(response);
  const bool to_other_cluster = response.error_code == ErrorCode::kInconsistentClusterId;
  const bool to_other =
      to_other_cluster || (partition != nullptr && partition->error_code == ErrorCode::kInvalidVoterKey);
  const bool sound = response.error_code == ErrorCode::kNone && partition != nullptr && !to_other;
  if (to_other) {
    note_failed_route(sent);
  } else {
    answered_[sent.to] = now.wall_ms;
  }
  if (sound) {
    TRIBUTARY_TRY(observe(leader_of(*partition), endpoint_in(response, *partition), now));
  } else if (to_other_cluster) {
    fault_ = other_cluster_at(sent.at, response.unknown_tags, options_.cluster_id);
  } else if (!to_other) {
    fault_ = fmt::format("node {} answered {}", raw(sent.to.id), wire::error_name(response.error_code));
  }
  PendingRequests::Entry* pending = sent.role_number == role_number_ ? pending_.find(sent.to) : nullptr;
  if (pending == nullptr) return nullptr;
  pending->awaiting = false;
  if (sound) return pending;
  PendingRequests::failed(*pending, now.monotonic_ms, times().retry_backoff_ms);
  return nullptr;
}

Status RaftNodeImpl::take(const wire::VoteResponse& response, uint64_t, const Sent& sent, Moment now) {
  TRIBUTARY_ASSIGN(PendingRequests::Entry * pending, learn(response, sent, now));
  if (pending == nullptr) return {};
  pending->answer =
      only_partition(response)->vote_granted ? PendingRequests::Answer::kYes : PendingRequests::Answer::kNo;
  if (wire::find_own_tag(response.unknown_tags, wire::kConsentTag))
    pending->answer = PendingRequests::Answer::kConsent;
  if (pending->answer == PendingRequests::Answer::kNo) note_refusal(now);
  return count_votes(now);
}

// The request is repeated until the voter fetches, and later whenever the voter is silent.
Status RaftNodeImpl::take(const wire::BeginQuorumEpochResponse& response, uint64_t, const Sent& sent,
                          Moment now) {
  TRIBUTARY_ASSIGN(PendingRequests::Entry * pending, learn(response, sent, now));
  if (pending != nullptr) pending->due = now.monotonic_ms + times().fetch_timeout_ms / 2;
  if (sent.role_number != role_number_ || !is_newcomer(sent.to)) return {};
  if (pending != nullptr && only_partition(response)->error_code == ErrorCode::kNone)
    return admit_newcomer(now);
  refuse_newcomer();
  return {};
}

Status RaftNodeImpl::take(const wire::EndQuorumEpochResponse& response, uint64_t, const Sent& sent,
                          Moment now) {
  TRIBUTARY_ASSIGN(PendingRequests::Entry * pending, learn(response, sent, now));
  if (pending != nullptr) pending->answer = PendingRequests::Answer::kYes;
  return {};
}

Status RaftNodeImpl::take(const wire::UpdateRaftVoterResponse& response, uint64_t, const Sent& sent,
                          Moment now) {
  PendingRequests::Entry* pending = sent.role_number == role_number_ ? pending_.find(sent.to) : nullptr;
  if (pending == nullptr) return {};
  pending->awaiting = false;
  if (response.error_code == ErrorCode::kNone) {
    pending->answer = PendingRequests::Answer::kYes;
  } else {
    PendingRequests::failed(*pending, now.monotonic_ms, times().fetch_timeout_ms);
  }
  return {};
}

Status RaftNodeImpl::take(const wire::FetchResponse& response, uint64_t id, const Sent&, Moment now) {
  return id == fetch_id_ ? take_fetched(response, now) : Status{};
}

Status RaftNodeImpl::take(const wire::FetchSnapshotResponse& response, uint64_t id, const Sent&, Moment now) {
  return id == fetch_id_ ? take_fetched(response, now) : Status{};
}

template <typename R>
Status RaftNodeImpl::take_fetched(const R& response, Moment now) {
  constexpr bool kOfSnapshot = std::is_same_v<R, wire::FetchSnapshotResponse>;
  fetch_id_ = 0;
  const auto* part = only_partition(response);
  if (response.error_code != ErrorCode::kNone || part == nullptr) {
    search_->forget_leader();
    return try_again(response.error_code == ErrorCode::kInconsistentClusterId
                         ? other_cluster_at(search_->asked(), response.unknown_tags, options_.cluster_id)
                         : fmt::format("a controller answered {}", wire::error_name(response.error_code)),
                     now);
  }
  learn_stored_offsets(response.unknown_tags);
  const LeaderAndEpoch said = leader_of(part->current_leader);
  const uint64_t role_before = role_number_;
  TRIBUTARY_TRY(observe(said, endpoint_in(response, part->current_leader), now));
  if (part->error_code != ErrorCode::kNone) {
    if (role_number_ != role_before) return {};  // a leader was found, and is asked at once
    replica_.drop_download();
    search_->forget_leader();
    search_->learn(said, endpoint_in(response, part->current_leader));
    // During an election no node can serve fetches, so that is not a fault.
    if (part->error_code != ErrorCode::kNotLeaderOrFollower)
      fault_ = fmt::format("a controller rejected a fetch: {}", wire::error_name(part->error_code));
    search_->failed(now.monotonic_ms);
    return {};
  }
  if (said.leader == self_.id) {
    has_met_namesake_ = true;
    return try_again(
        fmt::format("another node with node.id {} is the active controller; give this node a unique ID",
                    raw(self_.id)),
        now);
  }
  const bool from_leader =
      role_ == Role::kFollower && said.leader == state_.leader && said.epoch == state_.epoch;
  if (!from_leader || replica_.is_downloading() != kOfSnapshot) return {};
  search_->succeeded();
  failed_routes_.clear();  // a leader keeps the addresses in the log up to date
  fetched_from_leader_ = true;
  Result<LogReplica::RetriableError> taken = copy(*part);
  if (taken && *taken && storage::is_disk_failure(**taken)) return tl::unexpected<Error>(**taken);
  // Sync even if the new records could not be read, because the next fetch says that they are synced.
  const Status ended = end_change_of_log();
  wait_for_leader(now);
  TRIBUTARY_ASSIGN(const LogReplica::RetriableError error, std::move(taken));
  TRIBUTARY_TRY(ended);
  // If the election came after the loss, the leader's first record follows all that was committed before.
  const bool has_earlier_epochs = voted_in_ == state_.epoch && store_.end().epoch == state_.epoch;
  if (caught_up() || has_earlier_epochs) proof_.caught_up();
  plan_voter_update(now);
  return error ? try_again(error->message, now) : Status{};
}

// Changes the log as the leader's response says.
template <typename Part>
Result<LogReplica::RetriableError> RaftNodeImpl::copy(const Part& part) {
  const Offset end = end_offset();
  if constexpr (std::is_same_v<Part, wire::FetchResponse::PartitionData>) {
    if (part.diverging_epoch.end_offset >= 0) {
      TRIBUTARY_TRY(proof_.check_truncation(replica_.common_end(part.diverging_epoch)));
      TRIBUTARY_TRY(proof_.allow_truncation());
    }
    auto taken = replica_.take(part, state_.epoch);
    if (end_offset() < end) {
      options_.on_note(
          fmt::format("truncated the metadata log from offset {} to {}, to match that of node {}", end,
                      end_offset(), raw(state_.leader)));
    }
    return taken;
  } else {
    if (is_behind({part.snapshot_id.end_offset, LeaderEpoch{part.snapshot_id.epoch}}, store_.end()))
      TRIBUTARY_TRY(proof_.allow_truncation());
    auto taken = replica_.take(part);
    if (replica_.is_downloading() || !taken || *taken) return taken;
    history_.begin(store_.delivered(), store_.voters);
    options_.on_note(fmt::format(
        "replaced the metadata log, which ended at offset {}, by a snapshot up to {}", end, end_offset()));
    return taken;
  }
}

void RaftNodeImpl::learn_stored_offsets(const wire::UnknownTags& tags) {
  if (const auto offsets = wire::find_own_tag(tags, wire::kStoredOffsetsTag))
    proof_.learn(*offsets, end_offset());
}

Status RaftNodeImpl::try_again(std::string why, Moment now) {
  fault_ = std::move(why);
  search_->failed(now.monotonic_ms);
  return {};
}

// ---- requests, snapshots, facts

Status RaftNodeImpl::on_request(const Request& request, Answer answer, Moment now) {
  take_time(now);
  if (dead_) return tl::unexpected<Error>(*dead_);
  return finish_call(std::visit([&](const auto& one) { return serve(one, answer, now); }, request));
}

Status RaftNodeImpl::write_snapshot(OffsetAndEpoch end, TimestampMs last_contained_timestamp, TimestampMs now,
                                    const SnapshotSource& content) {
  if (end.offset > store_.delivered())
    return fail(Errc::kInvalidArgument, "a snapshot cannot contain uncommitted records");
  return store_.snapshots().write({end, last_contained_timestamp, now, history_.at(end.offset)}, content);
}

Status RaftNodeImpl::clean(TimestampMs now) {
  TRIBUTARY_TRY(store_.clean(now));
  history_.forget_before(store_.log().start_offset());
  return {};
}

bool RaftNodeImpl::caught_up() const {
  if (leading_) return store_.delivered() > leading_->epoch_start;
  const Offset said = replica_.leader_high_watermark();
  return fetched_from_leader_ && said >= 0 && store_.delivered() >= said;
}

VoterStatus RaftNodeImpl::status() const {
  const auto& committed = history_.at(high_watermark()).voters;
  const bool is_listed = !committed || std::ranges::find(*committed, self_, key_of) != committed->end();
  return {.is_committed_voter = is_voter() && is_listed,
          .hears_leader = leading_ || fetched_from_leader_,
          .has_met_namesake = has_met_namesake_,
          .loss = proof_.describe_loss(end_offset()),
          .is_copy = proof_.is_copy(),
          .slow_sync_ms = pace_.sync_ms()};
}

QuorumFacts RaftNodeImpl::describe(TimestampMs now) const {
  QuorumFacts facts;
  facts.leader = leader();
  facts.high_watermark = high_watermark();
  facts.nodes = voters();
  if (leading_) {
    leading_->progress.describe(voters(), now, end_offset(), facts);
    return facts;
  }
  const ReplicaFacts own{self_.id, self_.directory_id, end_offset(), now, now};
  for (const Voter& voter : voters()) {
    // Without a leader, the voters ask each other for votes all the time.
    const auto answered = answered_.find(key_of(voter));
    const TimestampMs heard = answered == answered_.end() ? kNoTimestamp : answered->second;
    facts.voters.push_back(key_of(voter) == self_ ? own
                                                  : ReplicaFacts{voter.id, voter.directory_id, -1, heard});
  }
  if (!is_voter()) facts.observers.push_back(own);
  return facts;
}

}  // namespace tributary::quorum
