#include "tributary/control/image.h"

#include "image/topic_name.h"
#include "tributary/base/assert.h"
#include "tributary/security/rules.h"

namespace tributary::control {
namespace {

template <typename Map>
bool same_entries(const Map& a, const Map& b) {
  if (a.size() != b.size()) return false;
  auto right = b.begin();
  for (const auto& [key, value] : a) {
    if constexpr (requires { value.get(); }) {
      if (key != right->first || *value != *right->second) return false;
    } else if (key != right->first || value != right->second) {
      return false;
    }
    ++right;
  }
  return true;
}

}  // namespace

std::shared_ptr<const security::Rules> Image::no_rules() { return std::make_shared<const security::Rules>(); }

TopicPtr Image::find_topic(std::string_view name) const {
  const TopicPtr* found = topics_by_name_.find(name);
  return found ? *found : nullptr;
}

TopicPtr Image::find_topic(const Uuid& id) const {
  const TopicPtr* found = topics_by_id_.find(id);
  return found ? *found : nullptr;
}

size_t Image::topic_count() const { return topics_by_name_.size(); }

void Image::for_each_topic(const std::function<void(const TopicPtr&)>& visit) const {
  for (const auto& [name, topic] : topics_by_name_) visit(topic);
}

TopicPtr Image::topic_at_or_after(std::string_view name) const {
  const auto found = topics_by_name_.lower_bound(name);
  return found == topics_by_name_.end() ? nullptr : found->second;
}

bool is_online(const Uuid& directory, std::span<const Uuid> working) {
  constexpr uint8_t kLost = 2;
  constexpr uint8_t kFirstReal = 100;
  const auto front = std::span(directory.bytes).first<15>();
  const bool small = std::ranges::all_of(front, [](uint8_t byte) { return byte == 0; });
  if (small && directory.bytes.back() < kFirstReal) return directory.bytes.back() != kLost;
  return std::ranges::find(working, directory) != working.end();
}

bool is_online(const BrokerImage* broker, const PartitionImage& partition, size_t replica) {
  if (broker == nullptr || broker->fenced) return false;
  // Below metadata.version 3.7, the records contain no directories.
  if (replica >= partition.directories.size() || broker->log_directories.empty()) return true;
  return is_online(partition.directories[replica], broker->log_directories);
}

std::shared_ptr<const BrokerImage> Image::find_broker(NodeId id) const {
  const auto found = brokers_->find(id);
  return found == brokers_->end() ? nullptr : found->second;
}

BrokerLoad Image::load(NodeId id) const {
  const auto found = loads_.find(id);
  return found == loads_.end() ? BrokerLoad{} : found->second;
}

const ConfigMap* Image::find_config(ResourceType type, std::string_view name) const {
  const auto* found = configs_.find(ConfigResource{type, std::string(name)});
  return found ? found->get() : nullptr;
}

void Image::for_each_topic_change(const Image& before, const Image& after,
                                  const std::function<void(const TopicPtr&, const TopicPtr&)>& visit) {
  const TopicPtr none;
  decltype(topics_by_id_)::for_each_difference(
      before.topics_by_id_, after.topics_by_id_,
      [&](const auto* old, const auto* now) { visit(old ? old->second : none, now ? now->second : none); });
}

void Image::for_each_config_change(const Image& before, const Image& after,
                                   const std::function<void(const ConfigResource&)>& visit) {
  decltype(configs_)::for_each_difference(
      before.configs_, after.configs_,
      [&](const auto* old, const auto* now) { visit(now ? now->first : old->first); });
}

std::optional<std::string> Image::find_collision(std::string_view name) const {
  const std::string prefix = collision_prefix(name);
  for (auto at = collision_keys_.lower_bound(prefix); at != collision_keys_.end(); ++at) {
    if (!at->first.starts_with(prefix)) break;
    const std::string_view other = std::string_view(at->first).substr(prefix.size());
    if (other != name) return std::string(other);
  }
  return std::nullopt;
}

void Image::check_invariants() const {
  TRIBUTARY_ASSERT(topics_by_name_.well_formed() && topics_by_id_.well_formed());
  TRIBUTARY_ASSERT(configs_.well_formed() && kept_.well_formed());
  TRIBUTARY_ASSERT(topics_by_name_.size() == topics_by_id_.size());
  std::map<NodeId, BrokerLoad> loads;
  size_t partitions = 0;
  for (const auto& [name, topic] : topics_by_name_) {
    TRIBUTARY_ASSERT(topic->name == name && find_topic(topic->id) == topic, "{}", name);
    TRIBUTARY_ASSERT(!has_collision_characters(name) || collision_keys_.find(collision_prefix(name) + name));
    partitions += topic->partitions.size();
    for (const PartitionImage& partition : topic->partitions) {
      TRIBUTARY_ASSERT(!partition.replicas.empty(), "{}", name);
      TRIBUTARY_ASSERT(partition.directories.size() == partition.replicas.size(), "{}", name);
      for (const NodeId id : partition.replicas) ++loads[id].replicas;
      if (partition.leader != kNoNode) ++loads[partition.leader].leaders;
    }
  }
  TRIBUTARY_ASSERT(partitions == partition_count_);
  TRIBUTARY_ASSERT(loads == loads_);
  for (const auto& [id, broker] : *brokers_) TRIBUTARY_ASSERT(broker && broker->id == id);
}

bool Image::same_state(const Image& other) const {
  return same_entries(topics_by_name_, other.topics_by_name_) &&
         same_entries(topics_by_id_, other.topics_by_id_) && same_entries(*brokers_, *other.brokers_) &&
         same_entries(configs_, other.configs_) && *features_ == *other.features_ &&
         same_entries(kept_, other.kept_) && *rules_ == *other.rules_ &&
         same_entries(collision_keys_, other.collision_keys_) && kraft_version_ == other.kraft_version_ &&
         next_producer_id_ == other.next_producer_id_ && loads_ == other.loads_ &&
         partition_count_ == other.partition_count_;
}

}  // namespace tributary::control
