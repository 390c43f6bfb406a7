#include "links/group_config_replicator.h"

#include <spdlog/spdlog.h>

#include "cluster/remote_controller.h"

namespace tributary::broker {
namespace {

constexpr int64_t kGroupConfigsTimeoutMs = 30'000;
constexpr size_t kGroupConfigsAtOnce = 100;
constexpr int16_t kListsGroupConfigs = 1;  // Apache Kafka since 4.1
constexpr int8_t kGroupResource = static_cast<int8_t>(control::ResourceType::kGroup);
constexpr int8_t kOfTheGroupItself = 8;  // DYNAMIC_GROUP_CONFIG

}  // namespace

GroupConfigReplicator::GroupConfigReplicator(LinkService& service, const net::Peers& source,
                                             std::shared_ptr<const link::LinkDefinition> link)
    : service_(service),
      link_(std::move(link)),
      patterns_(*NamePatterns::compile(link_->groups, link_->exclude_groups)),
      channel_(source.channel(fmt::format("link-{}-group-configs", link_->name))),
      timer_(service.node.control) {
  list_request_.resource_types = {kGroupResource};
  if (!link_->groups.empty()) rest();
}

GroupConfigReplicator::~GroupConfigReplicator() {
  while_alive_ = {};
  channel_->close();
}

void GroupConfigReplicator::follow(link::CatalogPtr source, control::ImagePtr image) {
  source_ = std::move(source);
  image_ = std::move(image);
  if (!source_) notes_said_.clear();
}

void GroupConfigReplicator::rest() {
  timer_.after(std::chrono::milliseconds(link_->group_sync_ms), [this] { begin(); });
}

void GroupConfigReplicator::begin() {
  if (!source_ || source_->brokers.empty()) return rest();
  const auto turn = static_cast<ptrdiff_t>(failures_ % source_->brokers.size());
  const link::SourceBroker& broker = std::next(source_->brokers.begin(), turn)->second;
  broker_ = {"", broker.host, broker.port};
  channel_->call<wire::ListConfigResourcesResponse>(
      broker_, list_request_, kGroupConfigsTimeoutMs,
      while_alive_([this](const wire::ListConfigResourcesResponse* answer) { take(answer); }),
      kListsGroupConfigs);
}

// The link reports a source that does not answer. The source does not list a group whose last config is
// deleted, so those that have configs here are asked for too.
void GroupConfigReplicator::take(const wire::ListConfigResourcesResponse* answer) {
  failures_ += answer == nullptr;
  if (answer == nullptr) return rest();
  notes_.clear();
  groups_.clear();
  if (answer->error_code != wire::ErrorCode::kNone) {
    notes_["configs"] = fmt::format(
        "group configs are not copied, because listing them at the source failed with {}. The link's user "
        "needs DESCRIBE_CONFIGS on the source cluster",
        wire::error_name(answer->error_code));
    return next_groups();
  }
  std::set<std::string> groups;
  for (const auto& one : answer->config_resources)
    if (patterns_.match(one.resource_name)) groups.emplace(one.resource_name);
  for (const auto& [resource, configs] : image_->configs())
    if (resource.type == control::ResourceType::kGroup && patterns_.match(resource.name))
      groups.insert(resource.name);
  groups.merge(configs_.groups());
  groups_.assign(groups.begin(), groups.end());
  next_groups();
}

void GroupConfigReplicator::next_groups() {
  if (groups_.empty() || !source_) {
    for (const auto& [group, note] : notes_)
      if (!notes_said_.contains(group)) spdlog::warn("link {}: group {}: {}", link_->name, group, note);
    notes_said_ = std::exchange(notes_, {});
    return rest();
  }
  const size_t count = std::min(groups_.size(), kGroupConfigsAtOnce);
  asked_.assign(groups_.end() - static_cast<ptrdiff_t>(count), groups_.end());
  groups_.resize(groups_.size() - count);
  describe_request_ = {};
  for (const std::string& group : asked_)
    describe_request_.resources.push_back({kGroupResource, group, std::nullopt, {}});
  channel_->call<wire::DescribeConfigsResponse>(
      broker_, describe_request_, kGroupConfigsTimeoutMs,
      while_alive_([this](const wire::DescribeConfigsResponse* answer) { take(answer); }));
}

void GroupConfigReplicator::take(const wire::DescribeConfigsResponse* answer) {
  if (answer == nullptr || !source_) return rest();
  std::vector<link::GroupConfigs::Change> changes;
  for (const auto& result : answer->results) {
    const std::string group(result.resource_name);
    if (result.error_code != wire::ErrorCode::kNone) {
      notes_[group] = fmt::format(
          "its configs are not copied, because the source returned {}. The link's user needs "
          "DESCRIBE_CONFIGS on the group in the source cluster",
          wire::error_name(result.error_code));
      continue;
    }
    control::ConfigMap there;
    for (const auto& config : result.configs)
      if (config.value && config.config_source == kOfTheGroupItself) there.set(config.name, *config.value);
    const control::ConfigMap* here = image_->find_config(control::ResourceType::kGroup, group);
    if (const std::string own = configs_.follow(group, there, here ? *here : control::ConfigMap{}, changes);
        !own.empty())
      notes_[group] = fmt::format("it keeps its own {}, which differs from the source's", own);
  }
  alter(std::move(changes));
}

void GroupConfigReplicator::alter(std::vector<link::GroupConfigs::Change> changes) {
  if (changes.empty()) return next_groups();
  constexpr int8_t kSetIt = 0, kDeleteIt = 1;
  const auto kept = std::make_shared<const std::vector<link::GroupConfigs::Change>>(std::move(changes));
  wire::IncrementalAlterConfigsRequest request;
  for (const auto& [group, name, value] : *kept) {
    if (request.resources.empty() || request.resources.back().resource_name != group)
      request.resources.push_back({kGroupResource, group, {}, {}});
    request.resources.back().configs.push_back({name, value ? kSetIt : kDeleteIt, value, {}});
  }
  service_.cluster.remote_controller->alter_configs(
      std::move(request), while_alive_([this, kept](const wire::IncrementalAlterConfigsResponse* answer) {
        if (answer == nullptr) return rest();
        for (const auto& result : answer->responses) {
          if (result.error_code != wire::ErrorCode::kNone)
            notes_[std::string(result.resource_name)] =
                fmt::format("this cluster rejects its configs: {}",
                            result.error_message.value_or(wire::error_name(result.error_code)));
        }
        next_groups();
      }));
}

}  // namespace tributary::broker
