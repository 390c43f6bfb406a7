#include "cluster_proposals.h"

#include "cluster_metadata.h"

namespace tributary::sim {

void ClusterProposals::send(const control::Image& image) {
  if (waiting_.empty() || !line_.is_free()) return;
  sent_ = std::exchange(waiting_, {});
  wire::AlterPartitionRequest request;
  request.broker_id = raw(node_.self());
  request.broker_epoch = node_.broker_epoch();
  for (const auto& [at, proposal] : sent_) {
    auto& topic = request.topics.emplace_back();
    topic.topic_id = image.find_topic(topic_name_of(at))->id;
    auto& partition = topic.partitions.emplace_back();
    partition.leader_epoch = raw(proposal.leader_epoch);
    partition.partition_epoch = proposal.partition_epoch;
    for (const auto& member : proposal.isr)
      partition.new_isr_with_epochs.push_back({raw(member.id), member.broker_epoch, {}});
  }
  run_.history().note_proposal(request);
  line_.call<wire::AlterPartitionResponse>(request, [this](const auto* response) { take(response); });
}

void ClusterProposals::take(const wire::AlterPartitionResponse* response) {
  if (response == nullptr || response->error_code != wire::ErrorCode::kNone) return waiting_.merge(sent_);
  size_t next = 0;
  for (const auto& [at, asked] : sent_) answer(at, asked, response->topics.at(next++).partitions.at(0));
}

void ClusterProposals::answer(size_t at, const replica::IsrProposal& asked,
                              const wire::AlterPartitionResponse::PartitionData& result) {
  run_.trace(fmt::format("node {}: partition {} has its answer: {}", raw(node_.self()), at,
                         wire::error_name(result.error_code)));
  replica::PartitionRegistration valid{{}, {}, LeaderEpoch{result.leader_epoch}, result.partition_epoch};
  for (const int32_t id : result.isr) valid.isr.push_back(NodeId{id});
  if (auto* partition = node_.find(at)) partition->on_isr_answer(asked, result.error_code, valid);
}

void ClusterProposals::close() {
  line_.close();
  waiting_.clear();
}

}  // namespace tributary::sim
