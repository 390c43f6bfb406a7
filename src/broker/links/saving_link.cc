#include "links/saving_link.h"

#include "shard/endpoint.h"
#include "shard/shard.h"

namespace tributary::broker {

void SavingLink::follow(const control::Image& image, const link::FailbacksPtr& failbacks) {
  auto saving = failbacks->orders;
  std::erase_if(saving, [](const auto& one) { return one.second->step != link::FailbackStep::kSaving; });
  if (saving.empty() && orders_.empty()) return;
  if (std::exchange(orders_, saving) != saving) define();
  share_out(image);
}

void SavingLink::define() {
  link::LinkDefinition definition;
  definition.name = link::kSavingLink;
  common_ = {};
  for (const auto& [topic, order] : orders_) {
    if (!order->saved_topic.empty()) add_flow(topic, order, true, definition);
    if (!order->kept_topic.empty()) add_flow(topic, order, false, definition);
  }
  common_.link = std::make_shared<const link::LinkDefinition>(std::move(definition));
  common_.security = std::make_shared<const client::Security>(node_.to_brokers);
  common_.cluster_id = node_.cluster_id;
  common_.targets = std::make_shared<const LinkWork::Targets>();
}

// What retention deletes meanwhile is not the failback's loss.
void SavingLink::add_flow(const std::string& topic, const std::shared_ptr<const link::Failback>& order,
                          bool takes_tails, link::LinkDefinition& definition) {
  link::FlowDefinition& flow = definition.flows.emplace_back();
  flow.name = flow.into = takes_tails ? order->saved_topic : order->kept_topic;
  flow.topics = {topic};
  flow.mode = link::FlowMode::kGather;
  flow.lost = link::Lost::kGap;
  link::ReplayDefinition& replay = flow.replay.emplace();
  for (const link::Tail& tail : order->tails) {
    if (takes_tails && tail.saved_records() > 0) replay.offsets[tail.partition] = {tail.first(), tail.end};
    if (!takes_tails && tail.keeps_some()) replay.offsets[tail.partition] = {tail.start, tail.kept_until};
  }
  link::GatherFlow gather = std::move(*link::GatherFlow::make(flow));
  gather.failback = order;
  gather.takes_tails = takes_tails;
  common_.gathers.push_back(std::make_shared<const link::GatherFlow>(std::move(gather)));
}

void SavingLink::share_out(const control::Image& image) {
  LinkWork common = common_;
  for (const auto& [id, broker] : image.brokers()) {
    if (const control::EndpointImage* address = endpoint_on(*broker, node_.inter_broker_listener))
      common.brokers[id] = {address->host, address->port, ""};
  }
  std::vector<LinkWork> parts(node_.shards.size(), common);
  for (size_t i = 0; i < common.gathers.size(); ++i) {
    const link::FlowDefinition& flow = common.link->flows[i];
    const control::TopicPtr from = image.find_topic(common.gathers[i]->failback->topic_id),
                            into = image.find_topic(flow.into);
    if (!from || !into) continue;
    for (const auto& [partition, range] : flow.replay->offsets) {
      const auto index = static_cast<size_t>(partition);
      if (index >= std::min(from->partitions.size(), into->partitions.size()) ||
          into->partitions[index].leader != node_.node_id)
        continue;
      const control::PartitionImage& source = from->partitions[index];
      link::Feed feed{i,        from->name, from->id, partition, source.leader, source.leader_epoch,
                      into->id, partition};
      feed.gathers = true;
      parts[node_.shard_of(into->id, partition)].feeds.push_back(std::move(feed));
    }
  }
  work_.resize(parts.size());
  for (size_t i = 0; i < parts.size(); ++i) {
    if (work_[i] && *work_[i] == parts[i]) continue;
    work_[i] = orders_.empty() ? nullptr : std::make_shared<const LinkWork>(std::move(parts[i]));
    Shard& shard = *node_.shards[i];
    shard.post([&shard, work = work_[i]] { shard.links().set(std::string(link::kSavingLink), work); });
  }
}

}  // namespace tributary::broker
