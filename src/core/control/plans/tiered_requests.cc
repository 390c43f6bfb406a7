#include "tributary/control/tiered_requests.h"

#include "plans/archive_readers.h"

namespace tributary::control {
namespace {

const ConfigMap kTiered{{"remote.storage.enable", "true"}};

template <typename Configs>
bool asks_for_archive(const Configs& configs) {
  return std::ranges::any_of(configs, [](const auto& config) {
    if constexpr (requires { config.config_operation; }) {
      if (config.config_operation != 0) return false;  // SET
    }
    return config.name == "remote.storage.enable" && enables_archive(config.value.value_or(""));
  });
}

bool is_tiered(const Image& image, std::string_view topic) {
  return needs_archive(image.find_config(ResourceType::kTopic, topic));
}

// The controller refuses brokers that do not exist.
Checked<void> check_readers(const Image& image, std::span<const int32_t> brokers) {
  std::vector<NodeId> known;
  for (const int32_t id : brokers) {
    if (image.find_broker(NodeId{id})) known.push_back(NodeId{id});
  }
  return check_archive_readers(image, &kTiered, known);
}

// Without assignments, the controller may choose any broker.
template <typename Assignment>
Checked<void> check_assignments(const Image& image, const std::vector<Assignment>& assignments) {
  for (const Assignment& assignment : assignments)
    TRIBUTARY_TRY_API(check_readers(image, assignment.broker_ids));
  if (!assignments.empty()) return {};
  std::vector<NodeId> all;
  for (const auto& [id, broker] : image.brokers()) all.push_back(id);
  auto checked = check_archive_readers(image, &kTiered, all);
  if (!checked)
    *checked.error().message += " Apache Kafka's controllers may choose it, so assign the replicas yourself.";
  return checked;
}

// Removes the items that `check` refuses, and passes them to `answer` with the reason.
template <typename Item>
void take_refused(std::vector<Item>& items, const auto& check, const auto& answer) {
  std::erase_if(items, [&](const Item& item) {
    Checked<void> checked = check(item);
    if (checked) return false;
    answer(item, std::move(checked).error());
    return true;
  });
}

template <typename Response, typename Request>
Response refuse_configs(const Image& image, Request& request, wire::Arena& arena) {
  Response response;
  const auto check = [&](const auto& resource) -> Checked<void> {
    if (ResourceType{resource.resource_type} != ResourceType::kTopic) return {};
    const TopicPtr topic = image.find_topic(resource.resource_name);
    if (!topic || !asks_for_archive(resource.configs) || is_tiered(image, topic->name)) return {};
    return check_archive_readers(image, &kTiered, *topic);
  };
  take_refused(request.resources, check, [&](const auto& resource, ApiFault fault) {
    auto& result = response.responses.emplace_back();
    result.resource_type = resource.resource_type;
    result.resource_name = resource.resource_name;
    set_fault(result, std::move(fault), arena);
  });
  return response;
}

}  // namespace

wire::CreateTopicsResponse refuse_tiered(const Image& image, wire::CreateTopicsRequest& request,
                                         wire::Arena& arena) {
  wire::CreateTopicsResponse response;
  const auto check = [&](const auto& topic) {
    const bool is_checked = asks_for_archive(topic.configs) && !image.find_topic(topic.name);
    return is_checked ? check_assignments(image, topic.assignments) : Checked<void>{};
  };
  take_refused(request.topics, check, [&](const auto& topic, ApiFault fault) {
    response.topics.emplace_back().name = topic.name;
    set_fault(response.topics.back(), std::move(fault), arena);
  });
  return response;
}

wire::CreatePartitionsResponse refuse_tiered(const Image& image, wire::CreatePartitionsRequest& request,
                                             wire::Arena& arena) {
  using Assignments = std::vector<wire::CreatePartitionsRequest::CreatePartitionsAssignment>;
  wire::CreatePartitionsResponse response;
  const auto check = [&](const auto& topic) {
    return is_tiered(image, topic.name) ? check_assignments(image, topic.assignments.value_or(Assignments{}))
                                        : Checked<void>{};
  };
  take_refused(request.topics, check, [&](const auto& topic, ApiFault fault) {
    response.results.emplace_back().name = topic.name;
    set_fault(response.results.back(), std::move(fault), arena);
  });
  return response;
}

// A replica that is there already may stay, so that an operator can move such replicas away one by one.
wire::AlterPartitionReassignmentsResponse refuse_tiered(const Image& image,
                                                        wire::AlterPartitionReassignmentsRequest& request,
                                                        wire::Arena& arena) {
  wire::AlterPartitionReassignmentsResponse response;
  const auto check = [&](const auto& asked) -> Checked<void> {
    const TopicPtr topic = image.find_topic(asked.name);
    if (!topic || !is_tiered(image, asked.name)) return {};
    for (const auto& partition : asked.partitions) {
      const auto index = static_cast<size_t>(partition.partition_index);
      if (!partition.replicas || index >= topic->partitions.size()) continue;
      std::vector<int32_t> added = *partition.replicas;
      for (const NodeId id : topic->partitions[index].replicas) std::erase(added, raw(id));
      TRIBUTARY_TRY_API(check_readers(image, added));
    }
    return {};
  };
  take_refused(request.topics, check, [&](const auto& asked, const ApiFault& fault) {
    auto& result = response.responses.emplace_back();
    result.name = asked.name;
    const std::string_view message = arena.keep(fault.message.value_or(""));
    for (const auto& partition : asked.partitions)
      result.partitions.push_back({partition.partition_index, fault.code, message, {}});
  });
  return response;
}

wire::AlterConfigsResponse refuse_tiered(const Image& image, wire::AlterConfigsRequest& request,
                                         wire::Arena& arena) {
  return refuse_configs<wire::AlterConfigsResponse>(image, request, arena);
}

wire::IncrementalAlterConfigsResponse refuse_tiered(const Image& image,
                                                    wire::IncrementalAlterConfigsRequest& request,
                                                    wire::Arena& arena) {
  return refuse_configs<wire::IncrementalAlterConfigsResponse>(image, request, arena);
}

}  // namespace tributary::control
