// Adds and removes voters and changes their addresses (KIP-853), one voter at a time: the majorities of two
// sets that differ by one voter always overlap.
#include <fmt/format.h>

#include <algorithm>

#include "raft_node_impl.h"
#include "tributary/base/assert.h"

namespace tributary::quorum {
namespace {

using wire::ErrorCode;

// Returns a function that answers an AddRaftVoter or RemoveRaftVoter request.
template <typename Response>
auto reply_with(RaftNode::Answer answer) {
  return [answer = std::move(answer)](ErrorCode error, std::string_view message) {
    Response response;
    response.error_code = error;
    if (!message.empty()) response.error_message = message;
    answer(response);
  };
}

}  // namespace

// Until a record of its own epoch is committed, a leader cannot know whether an earlier change is pending.
std::pair<ErrorCode, std::string_view> RaftNodeImpl::check_change() const {
  if (!leading_) return {ErrorCode::kNotLeaderOrFollower, "this node does not lead the quorum"};
  if (history_.latest().kraft_version < 1)
    return {ErrorCode::kUnsupportedVersion, "the voters are fixed; upgrade kraft.version to 1 first"};
  if (high_watermark() <= leading_->epoch_start)
    return {ErrorCode::kRequestTimedOut, "the leader has not committed a record yet; try again"};
  if (leading_->change && leading_->change->newcomer)
    return {ErrorCode::kRequestTimedOut, "another node is about to become a voter; try again"};
  if (high_watermark() < history_.changed_at())
    return {ErrorCode::kRequestTimedOut, "another change of the voters is not committed yet; try again"};
  return {ErrorCode::kNone, {}};
}

// Returns true if the replica fetches, and has the whole log.
bool RaftNodeImpl::has_followed(const VoterKey& replica, Moment now) const {
  const int64_t since = now.monotonic_ms - times().fetch_timeout_ms;
  return leading_->progress.is_caught_up(replica, since, now.monotonic_ms);
}

bool RaftNodeImpl::can_commit(const std::vector<Voter>& next, Moment now) const {
  const auto running = std::ranges::count_if(
      next, [&](const Voter& voter) { return key_of(voter) == self_ || has_followed(key_of(voter), now); });
  return static_cast<size_t>(running) > next.size() / 2;
}

// `change.reply` is called once the change is committed.
Status RaftNodeImpl::change_voters(const std::vector<Voter>& next, VoterChange change, Moment now) {
  TRIBUTARY_ASSERT(high_watermark() > leading_->epoch_start, "an earlier leader may have begun a change");
  TRIBUTARY_ASSERT(high_watermark() >= history_.changed_at(), "the last change is not committed");
  TRIBUTARY_ASSERT(!next.empty() && next.size() <= voters().size() + 1);
  std::vector<uint8_t> batch = voters_batch(batch_options(), now.wall_ms, next);
  change.end = end_offset() + 1;
  leading_->change = std::move(change);
  if (Status written = write(batch, now.wall_ms); !written) {
    if (leading_->change) finish_change(ErrorCode::kKafkaStorageError, written.error().message);
    return written;
  }
  pending_.retarget(other_voters(), now.monotonic_ms);
  return {};
}

void RaftNodeImpl::finish_change(ErrorCode error, std::string_view message) {
  TRIBUTARY_ASSERT(leading_ && leading_->change);
  const VoterChange change = std::move(*leading_->change);
  leading_->change.reset();
  pending_.retarget(other_voters(), now_ms_);  // a newcomer that was refused gets no more requests
  change.reply(error, message);
}

Status RaftNodeImpl::serve(const wire::AddRaftVoterRequest& request, const Answer& answer, Moment now) {
  const Reply reply = reply_with<wire::AddRaftVoterResponse>(answer);
  const auto refuse = [&](ErrorCode error, std::string_view why) {
    reply(error, why);
    return Status{};
  };
  if (is_foreign(request.cluster_id))
    return refuse(ErrorCode::kInconsistentClusterId, "this quorum belongs to another cluster");
  if (const auto [error, why] = check_change(); error != ErrorCode::kNone) return refuse(error, why);
  const Voter added{NodeId{request.voter_id}, request.voter_directory_id, endpoints_of(request.listeners)};
  if (std::ranges::find(voters(), added.id, &Voter::id) != voters().end())
    return refuse(ErrorCode::kDuplicateVoter, "a voter with this ID exists; remove it first");
  if (added.id < NodeId{0} || !endpoint_on(options_.listener, added.endpoints))
    return refuse(ErrorCode::kInvalidRequest, "the voter has no address on the controller listener");
  // The new voter counts for the majority at once, so it must be alive.
  if (!has_followed(key_of(added), now))
    return refuse(ErrorCode::kRequestTimedOut, "the node has not caught up with the metadata log; try again");
  leading_->change = VoterChange{.deadline = now.monotonic_ms + request.timeout_ms,
                                 .reply = reply,
                                 .newcomer = added,
                                 .waits = request.ack_when_committed};
  pending_.add(key_of(added), now.monotonic_ms);
  return {};
}

// ---- a node that is to vote
//
// A broker that is no controller fetches the log, too. So the leader first announces its epoch to the node,
// at the given address, as it does to voters. Only the controller with this id and directory accepts that.

bool RaftNodeImpl::is_newcomer(const VoterKey& key) const {
  return leading_ && leading_->change && leading_->change->newcomer &&
         key_of(*leading_->change->newcomer) == key;
}

Status RaftNodeImpl::admit_newcomer(Moment now) {
  VoterChange change = std::move(*leading_->change);
  std::vector<Voter> next = voters();
  next.push_back(*std::exchange(change.newcomer, std::nullopt));
  const bool waits = change.waits;
  TRIBUTARY_TRY(change_voters(next, std::move(change), now));
  if (!waits && leading_->change) finish_change(ErrorCode::kNone, {});
  return {};
}

void RaftNodeImpl::refuse_newcomer() {
  const Voter& newcomer = *leading_->change->newcomer;
  const Endpoint at = *endpoint_on(options_.listener, newcomer.endpoints);
  finish_change(ErrorCode::kInvalidRequest,
                fmt::format("node {0} does not answer as a controller at {1}; correct the address, or start "
                            "node {0} with process.roles=broker,controller",
                            raw(newcomer.id), join_address(at.host, at.port)));
}

Status RaftNodeImpl::serve(const wire::RemoveRaftVoterRequest& request, const Answer& answer, Moment now) {
  const Reply reply = reply_with<wire::RemoveRaftVoterResponse>(answer);
  const auto refuse = [&](ErrorCode error, std::string_view why) {
    reply(error, why);
    return Status{};
  };
  if (is_foreign(request.cluster_id))
    return refuse(ErrorCode::kInconsistentClusterId, "this quorum belongs to another cluster");
  if (const auto [error, why] = check_change(); error != ErrorCode::kNone) return refuse(error, why);
  const VoterKey removed{NodeId{request.voter_id}, request.voter_directory_id};
  std::vector<Voter> next = voters();
  if (std::erase_if(next, [&](const Voter& voter) { return key_of(voter) == removed; }) == 0)
    return refuse(ErrorCode::kVoterNotFound, "no voter has this ID and directory ID");
  if (next.empty()) return refuse(ErrorCode::kInvalidRequest, "the last voter cannot be removed");
  // Otherwise no controller could ever be elected again, or undo the removal.
  if (!can_commit(next, now))
    return refuse(ErrorCode::kInvalidRequest,
                  "too few of the other voters are running to keep a majority without this voter; start "
                  "them, or first remove the lost voters");
  return change_voters(next, {.reply = reply}, now);
}

Status RaftNodeImpl::serve(const wire::UpdateRaftVoterRequest& request, const Answer& answer, Moment now) {
  const Reply reply = [answer, known = known_leader()](ErrorCode error, std::string_view) {
    wire::UpdateRaftVoterResponse response;
    response.error_code = error;
    response.current_leader.leader_id = raw(known.leader.leader);
    response.current_leader.leader_epoch = raw(known.leader.epoch);
    if (known.at) response.current_leader.host = known.at->host;
    if (known.at) response.current_leader.port = known.at->port;
    answer(response);
  };
  ErrorCode error = check_reader(request.current_leader_epoch);
  if (is_foreign(request.cluster_id)) error = ErrorCode::kInconsistentClusterId;
  if (error == ErrorCode::kNone) error = check_change().first;
  const Voter updated{NodeId{request.voter_id}, request.voter_directory_id, endpoints_of(request.listeners),
                      request.kraft_version_feature.min_supported_version,
                      request.kraft_version_feature.max_supported_version};
  std::vector<Voter> next = voters();
  const auto place = std::ranges::find(next, key_of(updated), key_of);
  if (error == ErrorCode::kNone && place == next.end()) error = ErrorCode::kVoterNotFound;
  if (error != ErrorCode::kNone || *place == updated) {
    reply(error, {});
    return {};
  }
  *place = updated;
  return change_voters(next, {.reply = reply}, now);
}

// ---- a voter whose address changed tells the leader

void RaftNodeImpl::plan_voter_update(Moment now) {
  if (role_ != Role::kFollower) return;
  const auto own = std::ranges::find(voters(), self_, key_of);
  const bool differs = own != voters().end() && !options_.self.endpoints.empty() && *own != options_.self;
  if (!differs || history_.latest().kraft_version < 1) return pending_.clear();
  const auto leader = std::ranges::find(voters(), state_.leader, &Voter::id);
  if (leader != voters().end() && pending_.find(key_of(*leader)) == nullptr)
    pending_.add(key_of(*leader), now.monotonic_ms);
}

wire::UpdateRaftVoterRequest RaftNodeImpl::update_voter_request() const {
  wire::UpdateRaftVoterRequest request;
  request.cluster_id = options_.cluster_id;
  request.current_leader_epoch = raw(state_.epoch);
  request.voter_id = raw(self_.id);
  request.voter_directory_id = self_.directory_id;
  list_endpoints(options_.self.endpoints, request.listeners);
  request.kraft_version_feature.min_supported_version = options_.self.min_kraft_version;
  request.kraft_version_feature.max_supported_version = options_.self.max_kraft_version;
  return request;
}

}  // namespace tributary::quorum
