// What the clients and operators of a ControllerRun ask for.
#include <algorithm>

#include "sim/controller/run.h"
#include "tributary/wire/messages/alter_partition_reassignments.h"
#include "tributary/wire/messages/create_partitions.h"
#include "tributary/wire/messages/delete_topics.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/messages/incremental_alter_configs.h"
#include "tributary/wire/messages/unregister_broker.h"

namespace tributary::sim {

using control::TopicImage;
using control::TopicPtr;
using wire::ErrorCode;

namespace {
constexpr size_t kMostTopics = 12;
}

void ControllerRun::produce() {
  if (!happens(setup_.request)) return;
  const size_t topics = history_.newest()->topic_count();
  if (topics == 0 || (topics < kMostTopics && random_.one_in(4))) return create_topic();
  const TopicPtr topic = any_topic();
  switch (random_.below(topics == kMostTopics ? 8 : 20)) {
    case 0:
      return delete_topic(*topic);
    case 1:
      return unregister_broker();
    case 2:
      return ask_for_node_id();
    case 3:
    case 4:
      return add_partitions(*topic);
    case 5:
    case 6:
      return elect_leaders(*topic, random_.one_in(3));
    case 7:
    case 8:
    case 9:
      return change_config(*topic);
    default:
      return reassign(*topic);
  }
}

TopicPtr ControllerRun::any_topic() const {
  std::vector<TopicPtr> topics;
  history_.newest()->for_each_topic([&](const TopicPtr& topic) { topics.push_back(topic); });
  return topics[random_.below(topics.size())];
}

std::vector<int32_t> ControllerRun::any_brokers() {
  std::vector<int32_t> ids;
  ids.reserve(brokers_.size());
  for (const auto& broker : brokers_) ids.push_back(raw(broker->id()));
  for (size_t i = 1; i < ids.size(); ++i) std::swap(ids[i], ids[random_.below(i + 1)]);
  ids.resize(setup_.fewest_replicas + random_.below(4 - setup_.fewest_replicas));
  return ids;
}

// A name may come again, with or without the topic that had it.
void ControllerRun::create_topic() {
  const bool is_placed = !random_.one_in(4);
  const uint64_t number = names_ > 0 && random_.one_in(4) ? random_.below(names_) : names_++;
  const std::string name = fmt::format("{}-{}", is_placed ? "placed" : "assigned", number);
  const std::string min_isr = std::to_string(1 + random_.below(3));
  wire::CreateTopicsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = name;
  topic.num_partitions = is_placed ? 1 + static_cast<int32_t>(random_.below(4)) : -1;
  topic.replication_factor = is_placed ? static_cast<int16_t>(1 + random_.below(3)) : int16_t{-1};
  if (!is_placed) topic.assignments = {{0, any_brokers(), {}}};
  if (random_.one_in(2)) topic.configs.push_back({"min.insync.replicas", min_isr, {}});
  if (random_.one_in(4)) topic.configs.push_back({"unclean.leader.election.enable", "true", {}});
  ask(request, [this](const wire::CreateTopicsResponse& response) {
    if (response.topics[0].error_code == ErrorCode::kNone) seen(ControllerSeen::kTopicsCreated);
  });
}

void ControllerRun::delete_topic(const TopicImage& topic) {
  wire::DeleteTopicsRequest request;
  auto& deleted = request.topics.emplace_back();
  if (random_.one_in(4)) {
    deleted.name = topic.name;
  } else {
    deleted.topic_id = topic.id;
  }
  history_.note_deletion(topic.name, deleted.topic_id);
  ask(request, [this](const wire::DeleteTopicsResponse& response) {
    if (response.responses[0].error_code == ErrorCode::kNone) seen(ControllerSeen::kTopicsDeleted);
  });
}

void ControllerRun::add_partitions(const TopicImage& topic) {
  wire::CreatePartitionsRequest request;
  auto& grown = request.topics.emplace_back();
  grown.name = topic.name;
  grown.count = static_cast<int32_t>(topic.partitions.size()) + 1;
  grown.assignments = std::nullopt;
  ask(request, [this](const wire::CreatePartitionsResponse& response) {
    if (response.results[0].error_code == ErrorCode::kNone) seen(ControllerSeen::kPartitionsAdded);
  });
}

void ControllerRun::reassign(const TopicImage& topic) {
  wire::AlterPartitionReassignmentsRequest request;
  auto& moved = request.topics.emplace_back();
  moved.name = topic.name;
  auto& partition = moved.partitions.emplace_back();
  partition.partition_index = static_cast<int32_t>(random_.below(topic.partitions.size()));
  const bool cancels = random_.one_in(3);
  if (!cancels) partition.replicas = any_brokers();
  ask(request, [this, cancels](const wire::AlterPartitionReassignmentsResponse& response) {
    if (response.error_code != ErrorCode::kNone ||
        response.responses[0].partitions[0].error_code != ErrorCode::kNone)
      return;
    seen(cancels ? ControllerSeen::kReassignmentsCancelled : ControllerSeen::kReassignments);
  });
}

void ControllerRun::elect_leaders(const TopicImage& topic, bool is_unclean) {
  if (is_unclean) history_.note_unclean_election(topic.name);
  wire::ElectLeadersRequest request;
  request.election_type = is_unclean ? 1 : 0;
  request.topic_partitions->push_back({topic.name, {0}, {}});
  ask(request, [this](const wire::ElectLeadersResponse& response) {
    if (response.error_code != ErrorCode::kNone) return;
    if (response.replica_election_results[0].partition_result[0].error_code == ErrorCode::kNone)
      seen(ControllerSeen::kElections);
  });
}

void ControllerRun::change_config(const TopicImage& topic) {
  const std::string value = std::to_string(1 + random_.below(3));
  const bool is_cluster_wide = random_.one_in(4);
  wire::IncrementalAlterConfigsRequest request;
  auto& resource = request.resources.emplace_back();
  resource.resource_type =
      static_cast<int8_t>(is_cluster_wide ? control::ResourceType::kBroker : control::ResourceType::kTopic);
  if (!is_cluster_wide) resource.resource_name = topic.name;
  resource.configs = {{"min.insync.replicas", 0, value, {}}};
  ask(request, [this](const wire::IncrementalAlterConfigsResponse& response) {
    if (response.responses[0].error_code == ErrorCode::kNone) seen(ControllerSeen::kConfigChanges);
  });
}

void ControllerRun::unregister_broker() {
  wire::UnregisterBrokerRequest request;
  request.broker_id = any_brokers()[0];
  ask(request, [this](const wire::UnregisterBrokerResponse& response) {
    if (response.error_code == ErrorCode::kNone) seen(ControllerSeen::kBrokersUnregistered);
  });
}

void ControllerRun::ask_for_node_id() {
  ask(wire::FindFoundersRequest{}, [this](const wire::FindFoundersResponse& response) {
    if (response.offered_node_id >= 0) seen(ControllerSeen::kNodeIds);
  });
}

}  // namespace tributary::sim
