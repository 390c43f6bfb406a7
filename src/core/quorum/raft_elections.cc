// Roles, votes, and how epochs begin and end.
#include <fmt/format.h>

#include <algorithm>

#include "raft_node_impl.h"
#include "tributary/base/assert.h"
#include "tributary/base/backoff.h"
#include "tributary/quorum/rebuild.h"

namespace tributary::quorum {

using wire::ErrorCode;

// ---- the voters and the leader

const std::vector<Voter>& RaftNodeImpl::voters() const {
  const auto& named = history_.latest().voters;
  return named ? *named : options_.founders;
}

bool RaftNodeImpl::is_voter() const { return std::ranges::find(voters(), self_, key_of) != voters().end(); }

bool RaftNodeImpl::is_only_voter() const { return voters().size() == 1 && is_voter(); }

// Also returns true for a node whose removal may not be committed: if only its own log has the record of
// that, no other node can win an election.
bool RaftNodeImpl::may_stand() const {
  if (proof_.has_loss() || is_rebuilt_between(store_.end().epoch, state_.epoch)) return false;
  return is_voter() || history_.may_hold(self_, high_watermark());
}

std::vector<VoterKey> RaftNodeImpl::other_voters() const {
  std::vector<VoterKey> others;
  for (const Voter& voter : voters()) {
    if (key_of(voter) != self_) others.push_back(key_of(voter));
  }
  return others;
}

LeaderAndEpoch RaftNodeImpl::leader() const {
  const bool known = role_ == Role::kLeader || role_ == Role::kFollower;
  return {known ? state_.leader : kNoNode, state_.epoch};
}

std::optional<Endpoint> RaftNodeImpl::leader_endpoint() const {
  return role_ == Role::kFollower ? search_->leader_endpoint() : std::nullopt;
}

KnownLeader RaftNodeImpl::known_leader() const {
  return {leader(), leading_ ? endpoint_on(options_.listener, options_.self.endpoints) : leader_endpoint()};
}

int64_t RaftNodeImpl::jitter(int64_t up_to) const {
  return static_cast<int64_t>(options_.random->below(static_cast<uint64_t>(up_to) + 1));
}

int64_t RaftNodeImpl::random_election_timeout() const {
  return doubled(times().election_timeout_ms, late_votes_, kMostDoublings) +
         jitter(times().election_timeout_ms) + allowance(kSyncsOfElection);
}

// A follower has heard from its leader. The leader relies on what earlier fetches have told it, so the
// deadline never moves closer.
void RaftNodeImpl::wait_for_leader(Moment now) {
  const int64_t added = allowance(kSyncsOfAnswer);
  const int64_t timeout = times().fetch_timeout_ms + jitter(times().fetch_timeout_ms / 8) + added;
  deadline_ = std::max(deadline_, now.monotonic_ms + timeout);
  has_waited_again_ = false;
  store_be(fetch_allowance_.data(), static_cast<int32_t>(added));
}

// ---- changes of role

Status RaftNodeImpl::persist(const QuorumState& next) {
  if (next == state_) return {};
  TRIBUTARY_ASSERT(next.epoch >= state_.epoch, "from epoch {} to {}", raw(state_.epoch), raw(next.epoch));
  if (next.epoch == state_.epoch) {
    TRIBUTARY_ASSERT(state_.leader == kNoNode || next.leader == state_.leader, "two leaders in one epoch");
    TRIBUTARY_ASSERT(state_.voted == kNoNode || next.voted == state_.voted || next.leader != kNoNode,
                     "two votes");
  }
  TRIBUTARY_TRY(
      pace_.measure(2, [&] { return write_quorum_state(*options_.store.fs, store_.directory(), next); }));
  state_ = next;
  return {};
}

// If the node's candidate has won, the vote on the disk already keeps it from voting again in the epoch. A
// slow disk is spared the second write, which would make each election twice as long.
Status RaftNodeImpl::keep_leader(LeaderAndEpoch leader) {
  const QuorumState next{leader.leader, leader.epoch, kNoNode, {}};
  const bool has_voted_so = state_.epoch == leader.epoch && state_.voted == leader.leader;
  if (!has_voted_so || pace_.sync_ms() == 0) return persist(next);
  state_ = next;
  return {};
}

std::string_view RaftNodeImpl::name_of(Role role) {
  constexpr std::array<std::string_view, 6> kNames{"unattached", "prospective", "candidate",
                                                   "leader",     "resigned",    "follower"};
  return kNames.at(static_cast<size_t>(role));
}

// Any role can learn of a later epoch, with or without a leader. A node that has led resigns at its start.
bool RaftNodeImpl::may_change(Role from, Role to) {
  switch (to) {
    case Role::kUnattached:
    case Role::kFollower:
      return true;
    case Role::kProspective:
      return from == Role::kUnattached || from == Role::kFollower || from == Role::kResigned;
    case Role::kCandidate:
      return from == Role::kProspective;
    case Role::kLeader:
      return from == Role::kCandidate;
    case Role::kResigned:
      return from == Role::kLeader || from == Role::kUnattached;
  }
  return false;
}

// Without a majority a node loses one pre-vote after another, or keeps trying the last leader. That is not
// logged.
void RaftNodeImpl::log_role(Role role) {
  const bool is_news = logged_.epoch != state_.epoch || logged_.leader != state_.leader;
  if (!is_news && (lost_elections_ > 0 || role == role_ || !may_stand())) return;
  logged_ = {state_.leader, state_.epoch};
  std::string whom;
  if (role == Role::kFollower) whom = fmt::format(" of node {}", raw(state_.leader));
  if (role == Role::kUnattached && state_.voted != kNoNode)
    whom = fmt::format(", voted for node {}", raw(state_.voted));
  options_.on_note(fmt::format("{} -> {}{}, epoch {}, log end {}", name_of(role_), name_of(role), whom,
                               raw(state_.epoch), end_offset()));
}

void RaftNodeImpl::enter(Role role, int64_t deadline) {
  TRIBUTARY_ASSERT(may_change(role_, role), "from {} to {} in epoch {}", name_of(role_), name_of(role),
                   raw(state_.epoch));
  log_role(role);
  end_leading();
  role_ = role;
  ++role_number_;
  deadline_ = deadline;
  pending_.clear();
  fetch_id_ = 0;
  fetched_from_leader_ = false;
  fetch_allowance_ = {};
  replica_.drop_download();
  search_->forget_leader();
  search_->learn({kNoNode, state_.epoch}, std::nullopt);
}

Status RaftNodeImpl::follow(LeaderAndEpoch leader, const std::optional<Endpoint>& at, Moment now) {
  TRIBUTARY_TRY(keep_leader(leader));
  enter(Role::kFollower, now.monotonic_ms);
  wait_for_leader(now);
  lost_elections_ = late_votes_ = 0;
  search_->learn(leader, at);
  plan_voter_update(now);
  return {};
}

// Takes what another node says about the leader. Ignores older epochs.
Status RaftNodeImpl::observe(LeaderAndEpoch said, const std::optional<Endpoint>& at, Moment now) {
  const bool names_other = said.leader != kNoNode && said.leader != self_.id;
  if (said.epoch > state_.epoch) {
    if (names_other) return follow(said, at, now);
    TRIBUTARY_TRY(persist({kNoNode, said.epoch, kNoNode, {}}));
    enter(Role::kUnattached, now.monotonic_ms + random_election_timeout());
  } else if (said.epoch == state_.epoch && names_other) {
    const bool same = said.leader == state_.leader;
    if (state_.leader == kNoNode || (same && role_ == Role::kUnattached)) return follow(said, at, now);
    if (same && (role_ == Role::kFollower || (role_ == Role::kProspective && at))) search_->learn(said, at);
  }
  return {};
}

// ---- elections

// First asks the other voters whether they would vote for this node (pre-vote). So a node that was cut off
// does not disturb a leader that the others follow.
Status RaftNodeImpl::start_pre_vote(Moment now) {
  enter(Role::kProspective, now.monotonic_ms + random_election_timeout());
  for (const VoterKey& voter : other_voters()) pending_.add(voter, now.monotonic_ms);
  return count_votes(now);
}

Status RaftNodeImpl::begin_candidacy(Moment now) {
  TRIBUTARY_TRY(persist({kNoNode, LeaderEpoch{raw(state_.epoch) + 1}, self_.id, self_.directory_id}));
  enter(Role::kCandidate, now.monotonic_ms + random_election_timeout());
  for (const VoterKey& voter : other_voters()) pending_.add(voter, now.monotonic_ms);
  return count_votes(now);
}

Status RaftNodeImpl::count_votes(Moment now) {
  TRIBUTARY_ASSERT(role_ == Role::kProspective || role_ == Role::kCandidate, "{}", name_of(role_));
  const size_t all = voters().size(), needed = all / 2 + 1;
  const bool votes = is_voter() && !proof_.is_copy(), only_consents = is_voter() && proof_.is_copy();
  const size_t granted = (votes ? 1 : 0) + pending_.count(PendingRequests::Answer::kYes);
  const size_t consents = (only_consents ? 1 : 0) + pending_.count(PendingRequests::Answer::kConsent);
  const size_t refused = pending_.count(PendingRequests::Answer::kNo);
  TRIBUTARY_ASSERT(granted + consents + refused <= all, "a voter was counted twice");
  if (proof_.has_loss()) {
    lose_election(now);  // another voter has shown this since the election began
  } else if (granted >= needed || granted + consents == all) {
    return role_ == Role::kProspective ? begin_candidacy(now) : lead(now);
  } else if (refused > 0 && all - refused - consents < needed) {
    lose_election(now);
  }
  return {};
}

// It grows, because usually a majority of voters is missing.
int64_t RaftNodeImpl::election_pause() const {
  return std::min(doubled(times().retry_backoff_ms, lost_elections_, 10), times().election_timeout_ms / 2);
}

// The vote that decides may be that of the old leader, which hangs. A new election is quicker than to wait
// for it.
void RaftNodeImpl::note_refusal(Moment now) {
  deadline_ = std::min(deadline_,
                       now.monotonic_ms + kPausesAfterRefusal * election_pause() + allowance(kSyncsOfAnswer));
}

// The random pause keeps two candidates apart.
void RaftNodeImpl::lose_election(Moment now) {
  const int64_t pause = election_pause();
  ++lost_elections_;
  const int64_t again = now.monotonic_ms + pause + jitter(pause);
  const bool has_leader = state_.leader != kNoNode && state_.leader != self_.id;
  // Voters that refused may have said where the leader is now.
  const std::optional<Endpoint> at = search_->leader_endpoint();
  enter(has_leader ? Role::kFollower : Role::kUnattached, again);
  if (has_leader) search_->learn({state_.leader, state_.epoch}, at);
}

// From now on the epoch has no leader. This node tells the other voters, so that they need not wait.
void RaftNodeImpl::step_down(Moment now) {
  TRIBUTARY_ASSERT(leading_, "{}", name_of(role_));
  const std::vector<VoterKey> successors = leading_->progress.successors(voters());
  enter(Role::kResigned, now.monotonic_ms + random_election_timeout());
  for (const VoterKey& voter : successors) pending_.add(voter, now.monotonic_ms);
}

Status RaftNodeImpl::resign(Moment now) {
  if (dead_) return tl::unexpected<Error>(*dead_);
  if (leading_ && !other_voters().empty()) step_down(now);
  return finish_call({});
}

// ---- what others ask

bool RaftNodeImpl::is_foreign(const std::optional<std::string_view>& cluster_id) const {
  return cluster_id && *cluster_id != options_.cluster_id;
}

bool RaftNodeImpl::accepts_log(const wire::VoteRequest::PartitionData& ask) const {
  const OffsetAndEpoch theirs{ask.last_offset, LeaderEpoch{ask.last_offset_epoch}};
  if (is_behind(theirs, store_.end())) return false;
  return !proof_.lacks_records(ask.replica_directory_id, theirs) &&
         !is_rebuilt_between(theirs.epoch, LeaderEpoch{ask.replica_epoch});
}

// `state` is the state of this node after it has taken over the candidate's epoch.
bool RaftNodeImpl::grants(const wire::VoteRequest::PartitionData& ask, const QuorumState& state,
                          bool newer) const {
  if (!accepts_log(ask)) return false;
  if (ask.pre_vote) return newer || (role_ != Role::kLeader && !fetched_from_leader_);
  const VoterKey candidate{NodeId{ask.replica_id}, ask.replica_directory_id};
  return state.leader == kNoNode &&
         (state.voted == kNoNode || candidate == VoterKey{state.voted, state.voted_directory});
}

Status RaftNodeImpl::serve(const wire::VoteRequest& request, const Answer& answer, Moment now) {
  const auto refuse = [&](ErrorCode error) {
    const KnownLeader known = known_leader();
    answer(epoch_response<wire::VoteResponse>(error, known));
    return Status{};
  };
  if (is_foreign(request.cluster_id)) return refuse_foreign<wire::VoteResponse>(answer);
  const auto* ask = only_partition(request);
  if (ask == nullptr || ask->last_offset < 0 || ask->last_offset_epoch < 0 || ask->replica_id < 0 ||
      ask->last_offset_epoch > ask->replica_epoch - (ask->pre_vote ? 0 : 1)) {
    return refuse(ErrorCode::kInvalidRequest);
  }
  const bool for_other =
      request.voter_id >= 0 && VoterKey{NodeId{request.voter_id}, ask->voter_directory_id} != self_;
  if (for_other) return refuse(ErrorCode::kInvalidVoterKey);
  const LeaderEpoch asked{ask->replica_epoch};
  if (asked < state_.epoch) return refuse(ErrorCode::kFencedLeaderEpoch);
  const bool newer = asked > state_.epoch;
  QuorumState next = newer ? QuorumState{kNoNode, asked, kNoNode, {}} : state_;
  // A leader's log is what counts, whatever a candidate remembers.
  if (newer || !leading_) learn_stored_offsets(request.unknown_tags);
  const bool granted = grants(*ask, next, newer);
  if (granted && !ask->pre_vote) {
    voted_in_ = asked;
    next.voted = NodeId{ask->replica_id};
    next.voted_directory = ask->replica_directory_id;
  }
  if (next != state_) {
    TRIBUTARY_TRY(persist(next));
    enter(Role::kUnattached, now.monotonic_ms + random_election_timeout());
  }
  // The candidate needs time to store its own vote. A rival would split the votes meanwhile.
  if (granted && ask->pre_vote) yields_until_ = now.monotonic_ms + allowance(kSyncsOfAnswer);
  // Delays that are longer than the random pauses would let two rivals split the votes again and again.
  if (granted && role_ == Role::kProspective && now.allowance_ms > 0 && ask->replica_id < raw(self_.id))
    lose_election(now);
  const KnownLeader known = known_leader();
  auto response = epoch_response<wire::VoteResponse>(ErrorCode::kNone, known);
  response.topics[0].partitions[0].vote_granted = granted && proof_.knows_its_past();
  if (granted && !proof_.knows_its_past()) response.unknown_tags.add(wire::kConsentTag, {});
  answer(response);
  return {};
}

Status RaftNodeImpl::serve(const wire::BeginQuorumEpochRequest& request, const Answer& answer, Moment now) {
  const auto reply = [&](ErrorCode error) {
    const KnownLeader known = known_leader();
    answer(epoch_response<wire::BeginQuorumEpochResponse>(error, known));
    return Status{};
  };
  if (is_foreign(request.cluster_id)) return refuse_foreign<wire::BeginQuorumEpochResponse>(answer);
  const auto* begun = only_partition(request);
  if (begun == nullptr || begun->leader_id < 0 || NodeId{begun->leader_id} == self_.id)
    return reply(ErrorCode::kInvalidRequest);
  const bool for_other =
      request.voter_id >= 0 && VoterKey{NodeId{request.voter_id}, begun->voter_directory_id} != self_;
  if (for_other) return reply(ErrorCode::kInvalidVoterKey);
  const LeaderAndEpoch said = leader_of(*begun);
  if (said.epoch < state_.epoch) return reply(ErrorCode::kFencedLeaderEpoch);
  const auto at = endpoint_on(options_.listener, endpoints_of(request.leader_endpoints));
  TRIBUTARY_TRY(observe(said, at, now));
  if (said.leader != state_.leader) return reply(ErrorCode::kInvalidRequest);
  // This node had given up the leader, and now follows it again.
  if (role_ != Role::kFollower) TRIBUTARY_TRY(follow(said, at, now));
  wait_for_leader(now);
  return reply(ErrorCode::kNone);
}

Status RaftNodeImpl::serve(const wire::EndQuorumEpochRequest& request, const Answer& answer, Moment now) {
  const auto reply = [&](ErrorCode error) {
    const KnownLeader known = known_leader();
    answer(epoch_response<wire::EndQuorumEpochResponse>(error, known));
    return Status{};
  };
  if (is_foreign(request.cluster_id)) return refuse_foreign<wire::EndQuorumEpochResponse>(answer);
  const auto* ended = only_partition(request);
  if (ended == nullptr || ended->leader_id < 0 || NodeId{ended->leader_id} == self_.id)
    return reply(ErrorCode::kInvalidRequest);
  const LeaderAndEpoch said = leader_of(*ended);
  if (said.epoch < state_.epoch) return reply(ErrorCode::kFencedLeaderEpoch);
  const auto at = endpoint_on(options_.listener, endpoints_of(request.leader_endpoints));
  TRIBUTARY_TRY(observe(said, at, now));
  if (role_ == Role::kFollower && said.leader == state_.leader) {
    // The first candidate stands at once. Each later one first gives those before it time to win.
    const auto place = std::ranges::find_if(ended->preferred_candidates, [this](const auto& candidate) {
      return VoterKey{NodeId{candidate.candidate_id}, candidate.candidate_directory_id} == self_;
    });
    fetched_from_leader_ = false;
    deadline_ = now.monotonic_ms +
                (place - ended->preferred_candidates.begin()) * kSuccessorSteps * times().retry_backoff_ms;
  }
  return reply(ErrorCode::kNone);
}

// ---- what this node asks

RaftNode::Request RaftNodeImpl::request_to(const VoterKey& to) {
  if (role_ == Role::kLeader) return begin_epoch_request(to);
  if (role_ == Role::kResigned) return end_epoch_request();
  if (role_ == Role::kFollower) return update_voter_request();
  return vote_request(to);
}

wire::VoteRequest RaftNodeImpl::vote_request(const VoterKey& to) {
  TRIBUTARY_ASSERT(role_ == Role::kProspective || role_ == Role::kCandidate, "{}", name_of(role_));
  wire::VoteRequest request;
  auto& ask = begin_request(request, options_.cluster_id);
  const OffsetAndEpoch end = store_.end();
  request.voter_id = raw(to.id);
  ask.voter_directory_id = to.directory_id;
  ask.replica_epoch = raw(state_.epoch);
  ask.replica_id = raw(self_.id);
  ask.replica_directory_id = self_.directory_id;
  ask.last_offset_epoch = raw(end.epoch);
  ask.last_offset = end.offset;
  ask.pre_vote = role_ == Role::kProspective;
  request.unknown_tags.add(wire::kStoredOffsetsTag, proof_.offsets());
  return request;
}

wire::BeginQuorumEpochRequest RaftNodeImpl::begin_epoch_request(const VoterKey& to) const {
  wire::BeginQuorumEpochRequest request;
  auto& begun = begin_request(request, options_.cluster_id);
  request.voter_id = raw(to.id);
  begun.voter_directory_id = to.directory_id;
  begun.leader_id = raw(self_.id);
  begun.leader_epoch = raw(state_.epoch);
  list_endpoints(options_.self.endpoints, request.leader_endpoints);
  return request;
}

wire::EndQuorumEpochRequest RaftNodeImpl::end_epoch_request() const {
  wire::EndQuorumEpochRequest request;
  auto& ended = begin_request(request, options_.cluster_id);
  ended.leader_id = raw(self_.id);
  ended.leader_epoch = raw(state_.epoch);
  for (const PendingRequests::Entry& pending : pending_.all())
    ended.preferred_candidates.push_back({raw(pending.to.id), pending.to.directory_id, {}});
  list_endpoints(options_.self.endpoints, request.leader_endpoints);
  return request;
}

}  // namespace tributary::quorum
