#include "cluster/isr_proposals.h"

#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

using replica::PartitionRegistration;
using wire::ErrorCode;

namespace {
constexpr int64_t kAlterPartitionTimeoutMs = 4500;  // if the controller hangs, another one soon replaces it
constexpr auto kAlterPartitionRetryAfter = std::chrono::milliseconds(100);
}  // namespace

IsrProposals::IsrProposals(ClusterService& cluster, ClusterMember& member)
    : ControllerReports(cluster, member, "alter-partition", kAlterPartitionRetryAfter) {}

void IsrProposals::propose(size_t shard, const Uuid& topic, int32_t partition,
                           const replica::IsrProposal& proposal) {
  net::post(node_.control, [this, shard, topic, partition, proposal] {
    waiting_.insert_or_assign({topic, partition}, Proposal{shard, proposal});
    pump();
  });
}

void IsrProposals::send(net::PeerChannel& channel, const Endpoint& controller) {
  TRIBUTARY_ASSERT(sent_.empty(), "a leader would get no answer");
  sent_ = std::exchange(waiting_, {});
  request_ = request_of_sent();
  channel.call<wire::AlterPartitionResponse>(
      controller, request_, kAlterPartitionTimeoutMs,
      [this](const wire::AlterPartitionResponse* response) { take(response); });
}

wire::AlterPartitionRequest IsrProposals::request_of_sent() const {
  wire::AlterPartitionRequest request;
  request.broker_id = raw(node_.node_id);
  request.broker_epoch = member_.life().epoch();
  for (const auto& [key, proposal] : sent_) {
    if (request.topics.empty() || request.topics.back().topic_id != key.first)
      request.topics.emplace_back().topic_id = key.first;
    auto& partition = request.topics.back().partitions.emplace_back();
    partition.partition_index = key.second;
    partition.leader_epoch = raw(proposal.isr.leader_epoch);
    partition.partition_epoch = proposal.isr.partition_epoch;
    if (proposal.isr.hands_over) partition.unknown_tags.add(wire::kHandOverTag, {});
    if (proposal.isr.wants_new_epoch) partition.unknown_tags.add(wire::kNewEpochTag, {});
    for (const auto& member : proposal.isr.isr) {
      partition.new_isr.push_back(raw(member.id));
      auto& state = partition.new_isr_with_epochs.emplace_back();
      state.broker_id = raw(member.id);
      state.broker_epoch = member.broker_epoch;
    }
  }
  return request;
}

void IsrProposals::take(const wire::AlterPartitionResponse* response) {
  if (closed()) return;
  if (response == nullptr || response->error_code != ErrorCode::kNone) {
    // merge() does not replace newer proposals for the same partition.
    waiting_.merge(sent_);
    sent_.clear();
    return finished(Next::kLater);
  }
  bool refused = false;
  for (const auto& topic : response->topics) {
    for (const auto& partition : topic.partitions) {
      refused |= partition.error_code != ErrorCode::kNone;
      answer(topic.topic_id, partition);
    }
  }
  // Proposals that the response does not mention are sent again.
  waiting_.merge(sent_);
  sent_.clear();
  // The leader may repeat a refused proposal at once, so this waits before the next request.
  finished(refused ? Next::kLater : Next::kAtOnce);
}

void IsrProposals::answer(const Uuid& topic, const wire::AlterPartitionResponse::PartitionData& answer) {
  const auto at = sent_.find({topic, answer.partition_index});
  if (at == sent_.end()) return;
  PartitionRegistration now_valid;
  now_valid.leader_epoch = LeaderEpoch{answer.leader_epoch};
  now_valid.partition_epoch = answer.partition_epoch;
  for (const int32_t id : answer.isr) now_valid.isr.push_back(NodeId{id});
  Shard& shard = *node_.shards[at->second.shard];
  shard.post([&shard, topic, index = answer.partition_index, error = answer.error_code,
              asked = at->second.isr, now_valid = std::move(now_valid)] {
    if (auto* partition = shard.find_partition(topic, index))
      partition->on_isr_answer(asked, error, now_valid);
  });
  sent_.erase(at);
}

}  // namespace tributary::broker
