#include "plans/alter_configs.h"

#include <fmt/format.h>

#include <set>

#include "image/config_view.h"
#include "image/record_strings.h"
#include "plans/archive_readers.h"
#include "plans/config_checks.h"
#include "plans/node_ids.h"
#include "plans/partition_changes.h"
#include "plans/placement.h"
#include "plans/returning_mirrors.h"
#include "plans/update_features.h"
#include "tributary/base/parse_number.h"
#include "tributary/config/validate.h"
#include "tributary/control/config_requests.h"
#include "tributary/control/protected_topics.h"
#include "tributary/control/topic_names.h"
#include "tributary/wire/own_tags.h"
#include "tributary/wire/records/metadata.h"
#include "tributary/wire/setting_checksum.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

enum class Operation : int8_t { kSet = 0, kDelete = 1, kAppend = 2, kSubtract = 3 };

std::string_view name_of(Operation operation) {
  return operation == Operation::kAppend ? "APPEND" : "SUBTRACT";
}

// Splits like Java's String.split(): empty parts at the end are dropped, but an empty text is one part.
std::vector<std::string_view> split(std::string_view text) {
  std::vector<std::string_view> parts;
  for (size_t start = 0; start <= text.size();) {
    const size_t comma = std::min(text.find(',', start), text.size());
    parts.push_back(text.substr(start, comma - start));
    start = comma + 1;
  }
  while (!text.empty() && !parts.empty() && parts.back().empty()) parts.pop_back();
  return parts;
}

std::string join(const std::vector<std::string_view>& parts) {
  std::string joined;
  for (size_t i = 0; i < parts.size(); ++i) joined.append(i == 0 ? "" : ",").append(parts[i]);
  return joined;
}

std::string changed_list(const std::string& present, Operation operation, std::string_view change) {
  std::vector<std::string_view> parts = split(present);
  std::erase(parts, std::string_view());
  for (const std::string_view part : split(change)) {
    const auto found = std::find(parts.begin(), parts.end(), part);
    if (operation == Operation::kAppend && found == parts.end()) parts.push_back(part);
    if (operation == Operation::kSubtract && found != parts.end()) parts.erase(found);
  }
  return join(parts);
}

// The type and the default of a setting.
struct Schema {
  bool is_list = false;
  std::string default_value;
};

Schema schema_of(ResourceType type, std::string_view name) {
  if (type == ResourceType::kTopic) {
    const auto* setting = config::find_topic_setting(name);
    if (setting == nullptr) return {};
    return {setting->type == config::ValueType::kList, std::string(setting->default_value.value_or(""))};
  }
  if (type == ResourceType::kClientMetrics) {
    const auto all = config::subscription_settings();
    const auto found = std::ranges::find(all, name, &config::Setting::name);
    return {found != all.end() && found->type == config::ValueType::kList, ""};
  }
  const auto* setting = config::find_setting(name);
  if (setting == nullptr) return {};
  return {setting->type == config::ValueType::kList, std::string(setting->default_value.value_or(""))};
}

using Target = std::pair<int8_t, std::string_view>;

// Returns the resources that the request names more than once. All their entries are refused.
template <typename Resources>
std::set<Target> repeated(const Resources& resources) {
  std::set<Target> seen;
  std::set<Target> twice;
  for (const auto& resource : resources) {
    const Target target(resource.resource_type, resource.resource_name);
    if (!seen.insert(target).second) twice.insert(target);
  }
  return twice;
}

template <typename Configs, typename NeedsValue>
Checked<void> check_keys(const Configs& configs, NeedsValue needs_value) {
  std::set<std::string_view> seen;
  std::string nulls;
  for (const auto& config : configs) {
    if (!seen.insert(config.name).second)
      return refuse(ErrorCode::kInvalidRequest, "Error due to duplicate config keys");
    if (!config.value && needs_value(config)) nulls.append(nulls.empty() ? "" : ", ").append(config.name);
  }
  if (nulls.empty()) return {};
  return refuse(ErrorCode::kInvalidRequest, "Null value not supported for : " + nulls);
}

Checked<void> check_strings(std::string_view resource, const ConfigMap& configs,
                            const SettingNames& touched) {
  const bool fit = std::ranges::all_of(touched, [&](std::string_view name) {
    return !configs.contains(name) || (fits_record(name) && fits_record(configs.at(name)));
  });
  if (fit && fits_record(resource)) return {};
  return refuse(ErrorCode::kInvalidRequest,
                fmt::format("Names and values must be at most {} bytes of UTF-8.", kMaxRecordString));
}

// Only the controller writes this setting. A client that replaces all settings may repeat it or leave it out.
Checked<void> keep_last_node_id(const ConfigMap& present, ConfigMap& next, const SettingNames& touched) {
  const std::string* last = find_value(&present, kLastNodeId);
  const std::string* asked = find_value(&next, kLastNodeId);
  if (touched.contains(kLastNodeId) && (last == nullptr || asked == nullptr || *last != *asked))
    return refuse(ErrorCode::kInvalidConfig, fmt::format("Only the controller sets {}.", kLastNodeId));
  if (last != nullptr && asked == nullptr) next.set(kLastNodeId, *last);
  return {};
}

constexpr const char* kAllTopics = "";

// In a cluster, each broker checks changes of its own settings, because only it knows its directories. The
// controller accepts the changes that the brokers have passed on.
enum class Brokers { kOnlyThisOne, kAll };

class ConfigAlterer {
 public:
  ConfigAlterer(const Image& image, const config::Values& values, NodeId node, Brokers brokers)
      : image_(image), values_(values), node_(node), brokers_(brokers), view_(image, values, node) {}

  // Returns an error unless the resource exists and may be changed.
  Checked<void> check_resource(int8_t type, std::string_view name) const {
    switch (ResourceType{type}) {
      case ResourceType::kTopic:
        return check_topic(name);
      case ResourceType::kBroker:
        return name.empty() ? Checked<void>{} : check_node(name);
      case ResourceType::kClientMetrics:
        if (name.empty()) return refuse(ErrorCode::kInvalidRequest, "Subscription name can't be empty");
        return {};
      case ResourceType::kGroup:
        if (name.empty())
          return refuse(ErrorCode::kInvalidRequest, "Default group resources are not allowed.");
        return {};
      default:
        break;
    }
    return refuse(ErrorCode::kInvalidRequest, fmt::format("Unknown resource type {}", int{type}));
  }

  Checked<ConfigMap> incremental(
      ResourceType type, const ConfigMap& present,
      const wire::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) const {
    ConfigMap next = present;
    for (const auto& config : resource.configs) {
      if (config.config_operation < 0 ||
          config.config_operation > static_cast<int8_t>(Operation::kSubtract)) {
        return refuse(ErrorCode::kInvalidRequest,
                      fmt::format("Unknown operations type {}", int{config.config_operation}));
      }
      TRIBUTARY_TRY_API(
          apply(type, Operation{config.config_operation}, config.name, config.value.value_or(""), next));
    }
    return next;
  }

  // Checks the complete new configuration, then adds records for the differences. Broker settings in
  // `touched` always get a record, so that the broker reloads the files that they name (KAFKA-14136).
  Checked<void> change(ResourceType type, std::string_view name, const ConfigMap& present, ConfigMap next,
                       const SettingNames& touched, const wire::UnknownTags& tags) {
    if (type == ResourceType::kBroker) TRIBUTARY_TRY_API(keep_last_node_id(present, next, touched));
    TRIBUTARY_TRY_API(check_configs(type, name, next, touched));
    // The controller does not know where logs start. A client that has looked says so.
    if (type == ResourceType::kTopic && !wire::find_own_tag(tags, wire::kAllRecordsLocalTag))
      TRIBUTARY_TRY_API(check_end_of_tiering(present, next));
    if (brokers_ == Brokers::kAll) TRIBUTARY_TRY_API(check_strings(name, next, touched));
    if (type == ResourceType::kTopic && !needs_archive(&present))
      TRIBUTARY_TRY_API(check_archive_readers(image_, &next, *image_.find_topic(name)));
    if (type == ResourceType::kBroker) {
      if (brokers_ == Brokers::kOnlyThisOne) TRIBUTARY_TRY_API(check_with_files(next, touched, values_));
      TRIBUTARY_TRY_API(check_min_insync(name, present, next, touched));
      if (name.empty()) records_.append(epochs_after_failback(image_, present, next));
    }
    SettingNames changed = type == ResourceType::kBroker ? touched : SettingNames();
    ConfigMap::for_each_change(&present, &next,
                               [&](const std::string& key, auto&&...) { changed.insert(key); });
    for (const std::string_view key : changed) {
      if (next.contains(key)) add_record(type, name, key, next.at(key));
    }
    for (const std::string_view key : changed) {
      if (present.contains(key) && !next.contains(key)) add_record(type, name, key, std::nullopt);
    }
    return {};
  }

  ConfigMap present(ResourceType type, std::string_view name) const {
    const ConfigMap* stored = image_.find_config(type, name);
    if (stored == nullptr) return {};
    ConfigMap configs = *stored;
    if (type != ResourceType::kTopic) return configs;
    for (const auto& [key, value] : *stored) {
      if (const auto* setting = config::find_topic_setting(key))
        configs.set(key, config::normal_form(*setting, value));
    }
    return configs;
  }

  RecordList take_records() {
    records_.append(std::move(clear_elr_));
    if (!cleared_topics_.empty()) keep_eligible_leaders();
    return std::move(records_);
  }

 private:
  Checked<void> check_configs(ResourceType type, std::string_view name, ConfigMap& configs,
                              const SettingNames& touched) const {
    if (type == ResourceType::kTopic) return check_topic_configs(name, configs, touched, view_);
    if (type == ResourceType::kClientMetrics) return check_client_metrics(configs);
    if (type == ResourceType::kGroup) return check_group_configs(configs, touched, view_);
    return check_broker_configs(configs, touched, name.empty());
  }

  // All brokers must use the same min.insync.replicas, because it decides which replicas are eligible.
  Checked<void> check_min_insync(std::string_view broker, const ConfigMap& present, const ConfigMap& next,
                                 const SettingNames& touched) const {
    if (!elr_enabled(image_)) return {};
    const bool removed = present.contains(kMinInsyncReplicas) && !next.contains(kMinInsyncReplicas);
    if (!broker.empty() && (removed || touched.contains(kMinInsyncReplicas))) {
      return refuse(ErrorCode::kInvalidConfig,
                    "Broker-level min.insync.replicas cannot be altered while ELR is enabled.");
    }
    if (!removed) return {};
    return refuse(ErrorCode::kInvalidConfig,
                  "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.");
  }

  Checked<void> check_topic(std::string_view name) const {
    if (name.empty()) return refuse(ErrorCode::kInvalidRequest, "Default topic resources are not allowed.");
    if (auto fault = topic_name_fault(name))
      return refuse(ErrorCode::kInvalidTopicException, std::move(*fault));
    if (image_.find_topic(name)) return {};
    return refuse(ErrorCode::kUnknownTopicOrPartition, fmt::format("The topic '{}' does not exist.", name));
  }

  Checked<void> check_node(std::string_view name) const {
    const auto id = parse_number<int32_t>(name);
    if (!id) {
      return refuse(ErrorCode::kInvalidRequest,
                    fmt::format("Node id must be an integer, but it is: {}", name));
    }
    if (brokers_ == Brokers::kAll || NodeId{*id} == node_) return {};
    return refuse(ErrorCode::kInvalidRequest,
                  fmt::format("Unexpected broker id, expected {}, but received {}", raw(node_), name));
  }

  Checked<void> apply(ResourceType type, Operation operation, std::string_view key, std::string_view value,
                      ConfigMap& configs) const {
    if (operation == Operation::kDelete) {
      configs.erase(key);
      return {};
    }
    if (operation == Operation::kSet) {
      configs.set(key, value);
      return {};
    }
    const Schema schema = schema_of(type, key);
    if (!schema.is_list) {
      return refuse(ErrorCode::kInvalidConfig,
                    fmt::format("Can't {} to key {} because its type is not LIST.", name_of(operation), key));
    }
    configs.set(
        key, changed_list(configs.contains(key) ? configs.at(key) : schema.default_value, operation, value));
    return {};
  }

  void add_record(ResourceType type, std::string_view name, std::string_view key,
                  std::optional<std::string_view> value) {
    wire::metadata::ConfigRecord record;
    record.resource_type = static_cast<int8_t>(type);
    record.resource_name = name;
    record.name = key;
    record.value = value;
    records_.add(record);
    if (key != kMinInsyncReplicas || !elr_enabled(image_)) return;
    wire::metadata::ClearElrRecord clear;
    if (type == ResourceType::kTopic) clear.topic_name = name;
    clear_elr_.add(clear);
    cleared_topics_.emplace(type == ResourceType::kTopic ? name : kAllTopics);
  }

  // While a partition has no ISR, nothing is committed, whatever min.insync.replicas is. So its eligible
  // leaders stay valid, and no other replica could lead. Writes them again after the ClearElrRecord.
  void keep_eligible_leaders() {
    const int16_t version = record_versions(metadata_version(image_)).partition;
    for_each_partition(image_, [&](const TopicImage& topic, size_t i, const PartitionImage& partition) {
      if (!partition.isr.empty() ||
          (partition.eligible_leader_replicas.empty() && partition.last_known_elr.empty()))
        return;
      if (!cleared_topics_.contains(kAllTopics) && !cleared_topics_.contains(topic.name)) return;
      wire::metadata::PartitionChangeRecord kept;
      kept.topic_id = topic.id;
      kept.partition_id = static_cast<int32_t>(i);
      kept.eligible_leader_replicas = raw_ids(partition.eligible_leader_replicas);
      kept.last_known_elr = raw_ids(partition.last_known_elr);
      records_.add(kept, version);
    });
  }

  const Image& image_;
  const config::Values& values_;
  const NodeId node_;
  const Brokers brokers_;
  ConfigView view_;
  RecordList records_;
  RecordList clear_elr_;
  std::set<std::string, std::less<>> cleared_topics_;
};

Checked<void> alter(ConfigAlterer& alterer,
                    const wire::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) {
  TRIBUTARY_TRY_API(check_keys(resource.configs, [](const auto& config) {
    return config.config_operation != static_cast<int8_t>(Operation::kDelete);
  }));
  // The log levels live in the process, not in the metadata log. The caller changes them.
  if (ResourceType{resource.resource_type} == ResourceType::kBrokerLogger) return {};
  TRIBUTARY_TRY_API(alterer.check_resource(resource.resource_type, resource.resource_name));
  const ResourceType type{resource.resource_type};
  const ConfigMap present = alterer.present(type, resource.resource_name);
  auto next = alterer.incremental(type, present, resource);
  TRIBUTARY_TRY_API(next);
  SettingNames touched;
  for (const auto& config : resource.configs) touched.insert(config.name);
  return alterer.change(type, resource.resource_name, present, *std::move(next), touched,
                        resource.unknown_tags);
}

Checked<void> alter(ConfigAlterer& alterer, const wire::AlterConfigsRequest::AlterConfigsResource& resource) {
  TRIBUTARY_TRY_API(check_keys(resource.configs, [](const auto&) { return true; }));
  TRIBUTARY_TRY_API(alterer.check_resource(resource.resource_type, resource.resource_name));
  const ResourceType type{resource.resource_type};
  ConfigMap next;
  SettingNames touched;
  for (const auto& config : resource.configs) {
    next.set(config.name, *config.value);
    touched.insert(config.name);
  }
  // This request removes the settings that it does not name. A tool that knows of no protection must not end
  // it.
  const ConfigMap present = alterer.present(type, resource.resource_name);
  if (present.contains(kProtectedSetting) && !next.contains(kProtectedSetting))
    next.set(kProtectedSetting, present.at(kProtectedSetting));
  return alterer.change(type, resource.resource_name, present, std::move(next), touched,
                        resource.unknown_tags);
}

// Only the controller checks these, because a broker's image can be behind that of the request's sender.
Checked<void> check_conditions(const Image& image,
                               const wire::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) {
  const ConfigMap* present = image.find_config(ResourceType{resource.resource_type}, resource.resource_name);
  std::string_view overtaken;
  bool is_repeated = true;
  for (const auto& config : resource.configs) {
    const auto condition = wire::find_own_tag(config.unknown_tags, wire::kOnlyIfTag);
    if (!condition) continue;
    const std::string* value = find_value(present, config.name);
    if (as_text(*condition) != wire::checksum_of_setting(value)) overtaken = config.name;
    is_repeated &= value == nullptr ? !config.value : config.value == *value;
  }
  if (overtaken.empty() || is_repeated) return {};
  return refuse(ErrorCode::kInvalidUpdateVersion,
                fmt::format("{} has changed since it was read.", overtaken));
}
Checked<void> check_conditions(const Image&, const wire::AlterConfigsRequest::AlterConfigsResource&) {
  return {};
}

template <typename Response, typename Request>
Planned<Response> plan(const OperationContext& context, const Request& request) {
  ConfigAlterer alterer(context.image, context.values, context.node,
                        context.one_node ? Brokers::kOnlyThisOne : Brokers::kAll);
  const std::set<Target> twice = repeated(request.resources);
  Planned<Response> planned;
  for (const auto& resource : request.resources) {
    typename Response::AlterConfigsResourceResponse result;
    result.resource_type = resource.resource_type;
    result.resource_name = resource.resource_name;
    set_success(result);
    auto done = twice.contains({resource.resource_type, resource.resource_name})
                    ? refuse(ErrorCode::kInvalidRequest, "Each resource must appear at most once.")
                    : check_conditions(context.image, resource);
    if (done) done = alter(alterer, resource);
    if (!done) set_fault(result, std::move(done).error(), context.arena);
    planned.response.responses.push_back(std::move(result));
  }
  if (!request.validate_only) planned.records = alterer.take_records();
  return planned;
}

constexpr bool is_for_controller(int8_t type) {
  const ResourceType known{type};
  return known == ResourceType::kTopic || known == ResourceType::kClientMetrics ||
         known == ResourceType::kGroup;
}

// A broker that is down cannot check its own change. This one is valid whatever its directories are.
bool drains_fenced_broker(const Image& image,
                          const wire::IncrementalAlterConfigsRequest::AlterConfigsResource& resource) {
  if (ResourceType{resource.resource_type} != ResourceType::kBroker || resource.configs.size() != 1)
    return false;
  const auto broker = image.find_broker(NodeId{parse_number<int32_t>(resource.resource_name).value_or(-1)});
  const auto& config = resource.configs.front();
  return broker && broker->fenced && config.name == kCordonedLogDirs && config.value == "*" &&
         config.config_operation == static_cast<int8_t>(Operation::kSet);
}
bool drains_fenced_broker(const Image&, const wire::AlterConfigsRequest::AlterConfigsResource&) {
  return false;
}

template <typename Response, typename Request>
auto check_own(const Image& image, const config::Values& values, NodeId node, const Request& request,
               wire::Arena& arena) {
  using Answer = typename Response::AlterConfigsResourceResponse;
  ConfigAlterer alterer(image, values, node, Brokers::kOnlyThisOne);
  const std::set<Target> twice = repeated(request.resources);
  std::vector<std::optional<Answer>> answers;
  for (const auto& resource : request.resources) {
    const bool own_logger = ResourceType{resource.resource_type} == ResourceType::kBrokerLogger;
    Checked<void> good;
    if (twice.contains({resource.resource_type, resource.resource_name})) {
      good = refuse(ErrorCode::kInvalidRequest, "Each resource must appear at most once.");
    } else if (!is_for_controller(resource.resource_type) && !drains_fenced_broker(image, resource)) {
      good = alter(alterer, resource);
    }
    auto& answer = answers.emplace_back();
    if (good && !own_logger) continue;
    answer.emplace();
    answer->resource_type = resource.resource_type;
    answer->resource_name = resource.resource_name;
    set_success(*answer);
    if (!good) set_fault(*answer, std::move(good).error(), arena);
  }
  return answers;
}

}  // namespace

std::vector<std::optional<wire::AlterConfigsResponse::AlterConfigsResourceResponse>> check_own_configs(
    const Image& image, const config::Values& values, NodeId node, const wire::AlterConfigsRequest& request,
    wire::Arena& arena) {
  return check_own<wire::AlterConfigsResponse>(image, values, node, request, arena);
}

std::vector<std::optional<wire::IncrementalAlterConfigsResponse::AlterConfigsResourceResponse>>
check_own_configs(const Image& image, const config::Values& values, NodeId node,
                  const wire::IncrementalAlterConfigsRequest& request, wire::Arena& arena) {
  return check_own<wire::IncrementalAlterConfigsResponse>(image, values, node, request, arena);
}

Planned<wire::AlterConfigsResponse> plan_alter_configs(const OperationContext& context,
                                                       const wire::AlterConfigsRequest& request) {
  return plan<wire::AlterConfigsResponse>(context, request);
}

Planned<wire::IncrementalAlterConfigsResponse> plan_incremental_alter_configs(
    const OperationContext& context, const wire::IncrementalAlterConfigsRequest& request) {
  return plan<wire::IncrementalAlterConfigsResponse>(context, request);
}

}  // namespace tributary::control
