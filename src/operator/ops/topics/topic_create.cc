
#include "tributary/ops/configs.h"
#include "tributary/ops/topic_verbs.h"
#include "tributary/wire/messages/create_topics.h"

namespace tributary::ops {
namespace {

wire::CreateTopicsRequest to_request(const TopicCreateOptions& options,
                                     const std::vector<ConfigChange>& configs, int32_t timeout_ms) {
  wire::CreateTopicsRequest request;
  request.timeout_ms = timeout_ms;
  request.validate_only = options.dry_run;
  for (const std::string& name : options.topics.names) {
    auto& topic = request.topics.emplace_back();
    topic.name = name;
    topic.num_partitions = options.partitions;
    topic.replication_factor = options.replicas;
    for (const ConfigChange& config : configs) {
      auto& entry = topic.configs.emplace_back();
      entry.name = config.name;
      entry.value = config.value;
    }
  }
  return request;
}

}  // namespace

Json to_json(const CreatedTopic& topic) {
  Json json = {{"name", topic.name},
               {"topic_id", null_if_zero(topic.id)},
               {"partitions", null_if_negative(topic.partitions)},
               {"replicas", null_if_negative(topic.replicas)}};
  put_error(json, topic.error, topic.message);
  return json;
}

Result<std::vector<CreatedTopic>> topic_create(Session& session, const TopicCreateOptions& options) {
  TRIBUTARY_ASSIGN(const auto configs, parse_assignments(options.configs, ConfigOperation::kSet));
  const auto request = to_request(options, configs, session.cluster().timeout_ms());
  const auto code_of = [](const auto& response) {
    return response.topics.empty() ? wire::ErrorCode::kNone : response.topics.front().error_code;
  };
  TRIBUTARY_ASSIGN(const auto answer,
                   session.cluster().ask_controller<wire::CreateTopicsResponse>(request, code_of));
  std::vector<CreatedTopic> created;
  for (const auto& topic : answer->topics) {
    created.push_back({std::string(topic.name), topic.topic_id, topic.num_partitions,
                       topic.replication_factor, topic.error_code,
                       std::string(topic.error_message.value_or(""))});
    const bool may_exist = topic.error_code == wire::ErrorCode::kTopicAlreadyExists && options.if_not_exists;
    if (topic.error_code != wire::ErrorCode::kNone && !may_exist)
      session.report.failure(topic.name, topic.error_code, created.back().message);
  }
  return created;
}

}  // namespace tributary::ops
