// What must hold of a QuorumRun at every step.
#include <fmt/format.h>

#include "sim/quorum/run.h"

namespace tributary::sim {

using wire::ErrorCode;

void QuorumRun::note_vote(LeaderEpoch epoch, const QuorumNode& voter, NodeId candidate) {
  const auto [vote, first] = votes_.try_emplace({epoch, voter.directory_id()}, candidate);
  if (first || vote->second == candidate) return;
  fail(fmt::format("node {} votes for {} and for {} in epoch {}", raw(voter.id()), raw(vote->second),
                   raw(candidate), raw(epoch)));
}

void QuorumRun::note_leader(QuorumNode& node) {
  if (!node.leads()) return;
  const LeaderEpoch epoch = node.raft().leader().epoch;
  const auto [leader, first] = leaders_.try_emplace(epoch, Leader{node.id(), node.incarnation()});
  if (leader->second.id != node.id() || leader->second.incarnation != node.incarnation())
    return fail(fmt::format("nodes {} and {} both lead epoch {}", raw(leader->second.id), raw(node.id()),
                            raw(epoch)));
  if (!first) return;
  seen(QuorumSeen::kLeaders);
  if (profile_.splits && !world_.healing) disturb_new_leader(node);
  if (node.raft().describe(0).nodes.size() == 1) seen(QuorumSeen::kSoleLeaders);
  trace(fmt::format("node {} leads epoch {} from {}", raw(node.id()), raw(epoch), node.raft().end_offset()));
  // Whatever older leaders committed. A newer one may exist already.
  for (auto last = committed_.rbegin(); last != committed_.rend(); ++last) {
    if (last->second.epoch >= epoch) continue;
    if (last->first > node.raft().end_offset())
      fail(fmt::format("node {} leads epoch {} with a log up to {}, but {} was committed", raw(node.id()),
                       raw(epoch), node.raft().end_offset(), last->first));
    break;
  }
}

void QuorumRun::note_committed(QuorumNode& node, const quorum::OffsetAndEpoch& end, uint64_t digest) {
  const auto [known, first] = committed_.try_emplace(end.offset, Committed{digest, end.epoch});
  if (!first && known->second.digest != digest)
    fail(fmt::format("node {} has something else committed up to {}", raw(node.id()), end.offset));
}

void QuorumRun::inspect(QuorumNode& node, const quorum::Frame& request,
                        const quorum::RaftNode::Response& response) {
  if (const auto* vote = std::get_if<wire::VoteResponse>(&response);
      vote != nullptr && !vote->topics.empty()) {
    const auto asked = quorum::unpack<quorum::RaftNode::Request>(request);
    const auto& ask = std::get<wire::VoteRequest>(asked).topics[0].partitions[0];
    const bool granted = vote->topics[0].partitions[0].vote_granted;
    trace(fmt::format("node {} {} a {} to {} in epoch {}: {}", raw(node.id()), granted ? "grants" : "refuses",
                      ask.pre_vote ? "pre-vote" : "vote", ask.replica_id, ask.replica_epoch,
                      wire::error_name(vote->topics[0].partitions[0].error_code)));
    if (granted && !ask.pre_vote) note_vote(LeaderEpoch{ask.replica_epoch}, node, NodeId{ask.replica_id});
    if (granted && !ask.pre_vote) seen(QuorumSeen::kVotesGranted);
    if (!granted) seen(ask.pre_vote ? QuorumSeen::kPreVotesRefused : QuorumSeen::kVotesRefused);
  } else if (std::holds_alternative<wire::EndQuorumEpochResponse>(response)) {
    seen(QuorumSeen::kEpochsEnded);
  } else if (const auto* fetch = std::get_if<wire::FetchResponse>(&response);
             fetch != nullptr && !fetch->responses.empty()) {
    if (fetch->responses[0].partitions[0].diverging_epoch.end_offset >= 0)
      seen(QuorumSeen::kDivergingAnswers);
  } else if (const auto* update = std::get_if<wire::UpdateRaftVoterResponse>(&response)) {
    if (update->error_code == ErrorCode::kNone) seen(QuorumSeen::kVotersMoved);
  } else if (const auto* chunk = std::get_if<wire::FetchSnapshotResponse>(&response);
             chunk != nullptr && !chunk->topics.empty()) {
    if (chunk->topics[0].partitions[0].error_code == ErrorCode::kNone) seen(QuorumSeen::kSnapshotChunks);
  }
}

}  // namespace tributary::sim
