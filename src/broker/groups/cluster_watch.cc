#include "groups/cluster_watch.h"

#include <algorithm>

#include "tributary/group/metadata_hash.h"

namespace tributary::broker {
namespace {

bool have_same_racks(const control::Image& before, const control::Image& now) {
  const auto same = [](const auto& a, const auto& b) {
    return a.first == b.first && a.second->rack == b.second->rack;
  };
  return &before.brokers() == &now.brokers() || std::ranges::equal(before.brokers(), now.brokers(), same);
}

}  // namespace

void ClusterWatch::follow(const control::Image& before, const control::Image& now) {
  control::Image::for_each_topic_change(
      before, now, [&](const control::TopicPtr& was, const control::TopicPtr& is) {
        constexpr auto kReplicas = &control::PartitionImage::replicas;
        if (was && is && std::ranges::equal(was->partitions, is->partitions, {}, kReplicas, kReplicas))
          return;
        ++revisions_.cluster;
        if (was) hashes_.erase(was->id);
        if (!was || !is) revisions_.names = now.offset();
      });
  control::Image::for_each_config_change(before, now, [&](const control::ConfigResource& resource) {
    if (resource.type != control::ResourceType::kTopic) ++revisions_.cluster;
  });
  if (&before.rules() != &now.rules()) revisions_.names = now.offset();
  if (have_same_racks(before, now)) return;
  ++revisions_.cluster;
  hashes_.clear();
}

int64_t ClusterWatch::hash_of(const control::Image& image, const control::TopicImage& topic) {
  const auto [known, is_new] = hashes_.try_emplace(topic.id);
  if (!is_new) return known->second;
  std::vector<std::vector<std::string_view>> racks(topic.partitions.size());
  for (size_t i = 0; i < racks.size(); ++i) {
    for (const NodeId replica : topic.partitions[i].replicas) {
      if (const auto broker = image.find_broker(replica); broker && broker->rack)
        racks[i].emplace_back(*broker->rack);
    }
  }
  return known->second = group::hash_topic(topic.id, topic.name, std::move(racks));
}

}  // namespace tributary::broker
