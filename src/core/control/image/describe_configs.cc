#include <fmt/format.h>

#include <set>

#include "image/config_view.h"
#include "tributary/base/parse_number.h"
#include "tributary/control/config_requests.h"
#include "tributary/control/group_settings.h"
#include "tributary/control/topic_names.h"

namespace tributary::control {
namespace {

using wire::DescribeConfigsRequest;
using wire::DescribeConfigsResponse;
using wire::ErrorCode;

struct Fault {
  ErrorCode code;
  std::string message;
};
using Rows = tl::expected<std::vector<DescribeConfigsResponse::DescribeConfigsResourceResult>, Fault>;

tl::unexpected<Fault> invalid(std::string message) {
  return tl::unexpected(Fault{ErrorCode::kInvalidRequest, std::move(message)});
}

class Describer {
 public:
  Describer(const Image& image, const config::Values& values, NodeId node,
            const DescribeConfigsRequest& request, wire::Arena& arena)
      : image_(image),
        values_(values),
        node_(node),
        request_(request),
        arena_(arena),
        view_(image, values, node) {}

  DescribeConfigsResponse::DescribeConfigsResult describe(
      const DescribeConfigsRequest::DescribeConfigsResource& resource) {
    wanted_ = resource.configuration_keys ? std::set<std::string_view>(resource.configuration_keys->begin(),
                                                                       resource.configuration_keys->end())
                                          : std::set<std::string_view>();
    DescribeConfigsResponse::DescribeConfigsResult result;
    result.resource_type = resource.resource_type;
    result.resource_name = resource.resource_name;
    result.error_message = std::nullopt;
    Rows rows = rows_of(resource);
    if (rows) {
      result.configs = std::move(*rows);
    } else {
      result.error_code = rows.error().code;
      if (!rows.error().message.empty()) result.error_message = arena_.keep(std::move(rows.error().message));
    }
    return result;
  }

 private:
  Rows rows_of(const DescribeConfigsRequest::DescribeConfigsResource& resource) {
    switch (ResourceType{resource.resource_type}) {
      case ResourceType::kTopic:
        return topic_rows(resource.resource_name);
      case ResourceType::kBroker:
        return broker_rows(resource.resource_name);
      case ResourceType::kClientMetrics:
        return subscription_rows(resource.resource_name);
      case ResourceType::kGroup:
        return group_rows(resource.resource_name);
      default:
        return invalid(
            fmt::format("Unsupported resource type: {}", static_cast<int>(resource.resource_type)));
    }
  }

  bool wanted(std::string_view name) const { return wanted_.empty() || wanted_.contains(name); }

  // Calls `visit` with the name and the value of each wanted setting. `configs` may be null.
  void for_each_wanted(const ConfigMap* configs, const auto& visit) const {
    if (configs == nullptr) return;
    if (wanted_.empty())
      for (const auto& [name, value] : *configs) visit(name, value);
    for (const std::string_view name : wanted_)
      if (const auto found = configs->find(name); found != configs->end()) visit(found->first, found->second);
  }

  Rows topic_rows(std::string_view topic) {
    if (auto fault = topic_name_fault(topic)) {
      return tl::unexpected(Fault{ErrorCode::kInvalidTopicException, std::move(*fault)});
    }
    if (!image_.find_topic(topic)) return tl::unexpected(Fault{ErrorCode::kUnknownTopicOrPartition, ""});
    const ConfigMap* configs = image_.find_config(ResourceType::kTopic, topic);
    Rows rows;
    for (const config::TopicSetting& setting : config::topic_settings()) {
      const bool hidden = setting.name.starts_with("internal.") && !find_value(configs, setting.name);
      if (!hidden && wanted(setting.name)) rows->push_back(topic_row(setting, configs));
    }
    return rows;
  }

  DescribeConfigsResponse::DescribeConfigsResourceResult topic_row(const config::TopicSetting& setting,
                                                                   const ConfigMap* configs) {
    ResolvedConfig resolved = view_.topic_setting(setting, configs);
    std::vector<ConfigSynonym> synonyms;
    if (resolved.source == ConfigSource::kTopic)
      synonyms.push_back({std::string(setting.name), *resolved.value, ConfigSource::kTopic});
    if (!setting.synonyms.empty()) {
      const std::string_view broker_name = setting.synonyms.front().broker_name;
      for (auto& synonym : view_.synonyms(config::broker_synonyms(broker_name), broker_name)) {
        synonyms.push_back(std::move(synonym));
      }
    }
    auto row = make_row(setting.name, std::move(resolved.value), synonyms,
                        setting.type == config::ValueType::kPassword);
    row.config_type = static_cast<int8_t>(setting.type);
    if (request_.include_documentation) row.documentation = setting.doc;
    return row;
  }

  Rows broker_rows(std::string_view name) {
    if (name.empty()) return cluster_rows();
    const auto id = parse_number<int32_t>(name);
    if (!id) return invalid(fmt::format("Broker id must be an integer, but it is: {}", name));
    if (*id != raw(node_)) {
      return invalid(fmt::format("Unexpected broker id, expected {} or empty string, but received {}",
                                 raw(node_), name));
    }
    Rows rows;
    for (const std::string_view setting : broker_names()) {
      if (wanted(setting)) rows->push_back(broker_row(setting, view_.broker_setting(setting).value, true));
    }
    return rows;
  }

  // Apache Kafka's controllers may have stored settings that this program does not have.
  Rows group_rows(std::string_view group) {
    Rows rows = stored_rows(ResourceType::kGroup, group, ConfigSource::kGroup);
    if (!rows) return rows;
    const ConfigMap* configs = image_.find_config(ResourceType::kGroup, group);
    const auto add = [&](std::string_view name, const config::Setting& setting) {
      const std::string* own = find_value(configs, name);
      if (!wanted(name) || (own == nullptr && !shown(setting))) return;
      const std::string broker_name = fmt::format("group.{}", name);
      std::vector<ConfigSynonym> synonyms;
      if (config::find_setting(broker_name)) {
        synonyms = view_.synonyms({broker_name}, broker_name);
      } else if (setting.default_value) {
        synonyms.push_back({std::string(name), std::string(*setting.default_value), ConfigSource::kDefault});
      }
      if (own != nullptr) synonyms.insert(synonyms.begin(), {std::string(name), *own, ConfigSource::kGroup});
      std::erase_if(*rows, [&](const auto& row) { return row.name == name; });
      std::optional<std::string> value(setting.default_value);
      if (!synonyms.empty()) value = synonyms.front().value;
      rows->push_back(make_row(name, std::move(value), synonyms, false));
      rows->back().config_type = static_cast<int8_t>(setting.type);
      if (request_.include_documentation) rows->back().documentation = setting.doc;
    };
    for (const GroupSetting& setting : group_settings())
      add(setting.name, *config::find_setting(setting.broker_name()));
    for (const config::Setting& setting : group_only_settings()) add(setting.name, setting);
    return rows;
  }

  Rows subscription_rows(std::string_view name) {
    Rows rows = stored_rows(ResourceType::kClientMetrics, name, ConfigSource::kClientMetrics);
    if (!rows) return rows;
    for (const config::Setting& setting : config::subscription_settings()) {
      if (!wanted(setting.name)) continue;
      auto row = std::ranges::find_if(*rows, [&](const auto& one) { return one.name == setting.name; });
      if (row == rows->end())
        row = rows->insert(row, make_row(setting.name, std::string(*setting.default_value), {}, false));
      row->config_type = static_cast<int8_t>(setting.type);
      if (request_.include_documentation) row->documentation = setting.doc;
    }
    return rows;
  }

  // Returns only the values that are set.
  Rows stored_rows(ResourceType type, std::string_view name, ConfigSource source) {
    if (name.empty()) return invalid("The name must not be empty");
    Rows rows;
    for_each_wanted(image_.find_config(type, name), [&](const std::string& key, const std::string& value) {
      rows->push_back(make_row(key, value, {{key, value, source}}, false));
    });
    return rows;
  }

  // Returns only what is set in the cluster-wide default.
  Rows cluster_rows() {
    Rows rows;
    for_each_wanted(view_.cluster(), [&](const std::string& name, const std::string& value) {
      rows->push_back(broker_row(name, value, false));
    });
    return rows;
  }

  // Returns all listed settings and all others that have been set (custom names, listener overrides).
  std::set<std::string_view> broker_names() const {
    std::set<std::string_view> names;
    for (const config::Setting& setting : config::broker_settings()) {
      if (shown(setting) && setting.listed) names.insert(setting.name);
    }
    const auto add = [&](std::string_view name) {
      if (name.starts_with(config::kCredentialsPrefix)) return;
      const config::Setting* setting = config::find_setting(name);
      if (setting == nullptr || shown(*setting) || wanted_.contains(name)) names.insert(name);
    };
    for (const auto& [name, entry] : values_.explicit_values()) add(name);
    for (const ConfigMap* map : {view_.broker(), view_.cluster()})
      for_each_wanted(map, [&](const std::string& name, const std::string&) { add(name); });
    return names;
  }

  static bool shown(const config::Setting& setting) {
    return !setting.own && setting.standing != config::Standing::kInternal;
  }

  DescribeConfigsResponse::DescribeConfigsResourceResult broker_row(std::string_view name,
                                                                    std::optional<std::string> value,
                                                                    bool per_broker) {
    const std::string_view base = config::listener_override_base(name);
    const config::Setting* setting = config::find_setting(base.empty() ? name : base);
    std::vector<std::string_view> names = config::broker_synonyms(name);
    if (names.empty()) names.push_back(name);
    auto synonyms = view_.synonyms(names, name);
    if (!per_broker) {
      std::erase_if(synonyms, [](const auto& s) { return s.source != ConfigSource::kDynamicDefaultBroker; });
    }
    // An unknown setting may be the password of a plug-in, so it is sensitive.
    const bool sensitive = setting == nullptr ? !name.starts_with("tributary.") : setting->secret();
    auto row = make_row(name, std::move(value), synonyms, sensitive);
    row.read_only = setting == nullptr || (base.empty() && setting->scope == config::Scope::kReadOnly);
    row.config_type = setting ? static_cast<int8_t>(setting->type) : int8_t{0};
    if (request_.include_documentation && setting) row.documentation = setting->doc;
    return row;
  }

  DescribeConfigsResponse::DescribeConfigsResourceResult make_row(std::string_view name,
                                                                  std::optional<std::string> value,
                                                                  const std::vector<ConfigSynonym>& synonyms,
                                                                  bool sensitive) {
    DescribeConfigsResponse::DescribeConfigsResourceResult row;
    row.name = arena_.keep(std::string(name));
    row.value = value && !sensitive ? std::optional(arena_.keep(std::move(*value))) : std::nullopt;
    row.is_sensitive = sensitive;
    row.config_source =
        static_cast<int8_t>(synonyms.empty() ? ConfigSource::kDefault : synonyms.front().source);
    row.documentation = std::nullopt;
    if (request_.include_synonyms) add_synonyms(row, synonyms, sensitive);
    return row;
  }

  void add_synonyms(DescribeConfigsResponse::DescribeConfigsResourceResult& row,
                    const std::vector<ConfigSynonym>& synonyms, bool sensitive) {
    for (const ConfigSynonym& synonym : synonyms) {
      DescribeConfigsResponse::DescribeConfigsSynonym out;
      out.name = arena_.keep(synonym.name);
      out.value = sensitive ? std::nullopt : std::optional(arena_.keep(synonym.value));
      out.source = static_cast<int8_t>(synonym.source);
      row.synonyms.push_back(out);
    }
  }

  const Image& image_;
  const config::Values& values_;
  NodeId node_;
  const DescribeConfigsRequest& request_;
  wire::Arena& arena_;
  ConfigView view_;
  std::set<std::string_view> wanted_;  // empty: all
};

}  // namespace

DescribeConfigsResponse describe_configs(const Image& image, const config::Values& values, NodeId node,
                                         const DescribeConfigsRequest& request, int16_t /*version*/,
                                         wire::Arena& arena) {
  Describer describer(image, values, node, request, arena);
  DescribeConfigsResponse response;
  // Describes each resource once, so that a request that repeats a name cannot make the response huge.
  std::set<std::pair<int8_t, std::string_view>> seen;
  for (const auto& resource : request.resources) {
    if (!seen.emplace(resource.resource_type, resource.resource_name).second) continue;
    response.results.push_back(describer.describe(resource));
  }
  return response;
}

}  // namespace tributary::control
