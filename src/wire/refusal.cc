#include "tributary/wire/refusal.h"

#include <set>

#include "tributary/wire/messages/all.h"
#include "tributary/wire/own_tags.h"

namespace tributary::wire {
namespace {

// Puts the error on the items of a response.
class Marker {
 public:
  Marker(const WholeRefusal& refusal, int16_t request_version)
      : version(request_version), refusal_(refusal) {}

  template <typename Item>
  Item& mark(Item& item) {
    item.error_code = refusal_.code;
    if constexpr (requires { item.error_message; }) {
      const bool is_told = !refusal_.message.empty() && ++told_ <= refusal_.most_messages;
      item.error_message = is_told ? std::optional(refusal_.message) : std::nullopt;
    }
    return item;
  }
  template <typename Items>
  auto& add(Items& items) {
    return mark(items.emplace_back());
  }
  ErrorCode code() const { return refusal_.code; }

  const int16_t version;

 private:
  const WholeRefusal& refusal_;
  size_t told_ = 0;
};

// For most APIs.
template <typename Message, typename Response>
  requires requires(Response response) { response.error_code; }
void fill(const Message&, Response& response, Marker& marker) {
  marker.mark(response);
}

// ---- records and topics

void fill(const ProduceRequest& request, ProduceResponse& response, Marker& marker) {
  for (const auto& topic : request.topic_data) {
    response.responses.push_back({.name = topic.name, .topic_id = topic.topic_id});
    for (const auto& data : topic.partition_data) {
      auto& answer = marker.add(response.responses.back().partition_responses);
      answer.index = data.index;
      answer.base_offset = -1;
    }
  }
}

void fill(const FetchRequest& request, FetchResponse& response, Marker& marker) {
  constexpr int16_t kFirstById = 13;
  marker.mark(response);
  if (marker.version >= kFirstById) return;
  for (const auto& topic : request.topics) {
    response.responses.push_back({.topic = topic.topic});
    for (const auto& asked : topic.partitions) {
      auto& answer = marker.add(response.responses.back().partitions);
      answer.partition_index = asked.partition;
      answer.high_watermark = -1;
    }
  }
}

// For the messages whose topics have a name and partitions with an index.
template <typename Requested, typename Answered>
void fill_partitions(const Requested& topics, Answered& answers, Marker& marker) {
  for (const auto& topic : topics) {
    auto& answer = answers.emplace_back();
    answer.name = topic.name;
    if constexpr (requires { answer.topic_id = topic.topic_id; }) answer.topic_id = topic.topic_id;
    if constexpr (requires { topic.partition_indexes; }) {
      for (const int32_t index : topic.partition_indexes)
        marker.add(answer.partitions).partition_index = index;
    } else {
      for (const auto& asked : topic.partitions)
        marker.add(answer.partitions).partition_index = asked.partition_index;
    }
  }
}

void fill(const ListOffsetsRequest& request, ListOffsetsResponse& response, Marker& marker) {
  fill_partitions(request.topics, response.topics, marker);
}

void fill(const DeleteRecordsRequest& request, DeleteRecordsResponse& response, Marker& marker) {
  fill_partitions(request.topics, response.topics, marker);
  for (auto& topic : response.topics) {
    for (auto& partition : topic.partitions) partition.low_watermark = -1;
  }
}

void fill(const DescribeProducersRequest& request, DescribeProducersResponse& response, Marker& marker) {
  fill_partitions(request.topics, response.topics, marker);
}

void fill(const OffsetForLeaderEpochRequest& request, OffsetForLeaderEpochResponse& response,
          Marker& marker) {
  for (const auto& topic : request.topics) {
    response.topics.push_back({.topic = topic.topic});
    for (const auto& asked : topic.partitions)
      marker.add(response.topics.back().partitions).partition = asked.partition;
  }
}

void fill(const MetadataRequest& request, MetadataResponse& response, Marker& marker) {
  marker.mark(response);
  if (!request.topics) return;
  for (const auto& topic : *request.topics) {
    auto& answer = marker.add(response.topics);
    answer.name = topic.name.value_or("");
    answer.topic_id = topic.topic_id;
  }
}

void fill(const DescribeTopicPartitionsRequest& request, DescribeTopicPartitionsResponse& response,
          Marker& marker) {
  for (const auto& topic : request.topics) marker.add(response.topics).name = topic.name;
}

void fill(const CreateTopicsRequest& request, CreateTopicsResponse& response, Marker& marker) {
  for (const auto& topic : request.topics) marker.add(response.topics).name = topic.name;
}

void fill(const CreatePartitionsRequest& request, CreatePartitionsResponse& response, Marker& marker) {
  for (const auto& topic : request.topics) marker.add(response.results).name = topic.name;
}

void fill(const DeleteTopicsRequest& request, DeleteTopicsResponse& response, Marker& marker) {
  for (const std::string_view name : request.topic_names) marker.add(response.responses).name = name;
  for (const auto& topic : request.topics) {
    auto& answer = marker.add(response.responses);
    answer.name = topic.name;
    answer.topic_id = topic.topic_id;
  }
}

// ---- groups and transactions

void fill(const OffsetCommitRequest& request, OffsetCommitResponse& response, Marker& marker) {
  fill_partitions(request.topics, response.topics, marker);
}

void fill(const OffsetFetchRequest& request, OffsetFetchResponse& response, Marker& marker) {
  constexpr int16_t kFirstWithError = 2;
  marker.mark(response);
  for (const auto& group : request.groups) marker.add(response.groups).group_id = group.group_id;
  if (marker.version >= kFirstWithError || !request.topics) return;
  fill_partitions(*request.topics, response.topics, marker);
  for (auto& topic : response.topics) {
    for (auto& partition : topic.partitions) partition.committed_offset = -1;
  }
}

void fill(const FindCoordinatorRequest& request, FindCoordinatorResponse& response, Marker& marker) {
  marker.mark(response).node_id = response.port = -1;
  for (const std::string_view key : request.coordinator_keys) {
    auto& answer = marker.add(response.coordinators);
    answer.key = key;
    answer.node_id = answer.port = -1;
  }
}

void fill(const JoinGroupRequest&, JoinGroupResponse& response, Marker& marker) {
  constexpr int16_t kFirstWithNullName = 7;
  marker.mark(response).protocol_name =
      marker.version < kFirstWithNullName ? std::optional<std::string_view>("") : std::nullopt;
}

void fill(const DescribeGroupsRequest& request, DescribeGroupsResponse& response, Marker& marker) {
  for (const std::string_view id : request.groups) marker.add(response.groups).group_id = id;
}

void fill(const ConsumerGroupDescribeRequest& request, ConsumerGroupDescribeResponse& response,
          Marker& marker) {
  for (const std::string_view id : request.group_ids) marker.add(response.groups).group_id = id;
}

void fill(const StreamsGroupDescribeRequest& request, StreamsGroupDescribeResponse& response,
          Marker& marker) {
  for (const std::string_view id : request.group_ids) marker.add(response.groups).group_id = id;
}

void fill(const ShareGroupDescribeRequest& request, ShareGroupDescribeResponse& response, Marker& marker) {
  for (const std::string_view id : request.group_ids) marker.add(response.groups).group_id = id;
}

void fill(const DescribeShareGroupOffsetsRequest& request, DescribeShareGroupOffsetsResponse& response,
          Marker& marker) {
  for (const auto& group : request.groups) marker.add(response.groups).group_id = group.group_id;
}

void fill(const DeleteGroupsRequest& request, DeleteGroupsResponse& response, Marker& marker) {
  for (const std::string_view id : request.groups_names) marker.add(response.results).group_id = id;
}

void fill(const InitProducerIdRequest&, InitProducerIdResponse& response, Marker& marker) {
  marker.mark(response).producer_epoch = -1;
}

void fill(const AddPartitionsToTxnRequest& request, AddPartitionsToTxnResponse& response, Marker& marker) {
  marker.mark(response);
  for (const auto& topic : request.v3_and_below_topics) {
    auto& answer = response.results_by_topic_v3_and_below.emplace_back();
    answer.name = topic.name;
    for (const int32_t index : topic.partitions)
      answer.results_by_partition.push_back({index, static_cast<int16_t>(marker.code()), {}});
  }
}

void fill(const WriteTxnMarkersRequest& request, WriteTxnMarkersResponse& response, Marker& marker) {
  for (const auto& asked : request.markers) {
    response.markers.push_back({.producer_id = asked.producer_id});
    fill_partitions(asked.topics, response.markers.back().topics, marker);
  }
}

void fill(const TxnOffsetCommitRequest& request, TxnOffsetCommitResponse& response, Marker& marker) {
  fill_partitions(request.topics, response.topics, marker);
}

void fill(const DescribeTransactionsRequest& request, DescribeTransactionsResponse& response,
          Marker& marker) {
  for (const std::string_view id : request.transactional_ids)
    marker.add(response.transaction_states).transactional_id = id;
}

// For the five APIs of the share coordinator.
template <typename Message, typename Response>
  requires(Message::kKey >= ApiKey::kInitializeShareGroupState &&
           Message::kKey <= ApiKey::kReadShareGroupStateSummary)
void fill(const Message& request, Response& response, Marker& marker) {
  for (const auto& topic : request.topics) {
    response.results.push_back({.topic_id = topic.topic_id});
    for (const auto& asked : topic.partitions)
      marker.add(response.results.back().partitions).partition = asked.partition;
  }
}

// ---- the cluster

template <typename Requested, typename Answered>
void fill_resources(const Requested& resources, Answered& answers, Marker& marker) {
  for (const auto& resource : resources) {
    auto& answer = marker.add(answers);
    answer.resource_type = resource.resource_type;
    answer.resource_name = resource.resource_name;
  }
}

void fill(const DescribeConfigsRequest& request, DescribeConfigsResponse& response, Marker& marker) {
  fill_resources(request.resources, response.results, marker);
}

void fill(const AlterConfigsRequest& request, AlterConfigsResponse& response, Marker& marker) {
  fill_resources(request.resources, response.responses, marker);
}

void fill(const IncrementalAlterConfigsRequest& request, IncrementalAlterConfigsResponse& response,
          Marker& marker) {
  fill_resources(request.resources, response.responses, marker);
}

void fill(const CreateAclsRequest& request, CreateAclsResponse& response, Marker& marker) {
  for (size_t i = 0; i < request.creations.size(); ++i) marker.add(response.results);
}

void fill(const DeleteAclsRequest& request, DeleteAclsResponse& response, Marker& marker) {
  for (size_t i = 0; i < request.filters.size(); ++i) marker.add(response.filter_results);
}

void fill(const DescribeClientQuotasRequest&, DescribeClientQuotasResponse& response, Marker& marker) {
  marker.mark(response).entries = std::nullopt;
}

void fill(const AlterClientQuotasRequest& request, AlterClientQuotasResponse& response, Marker& marker) {
  for (const auto& entry : request.entries) {
    auto& answer = marker.add(response.entries);
    for (const auto& part : entry.entity) answer.entity.push_back({part.entity_type, part.entity_name, {}});
  }
}

void fill(const DescribeUserScramCredentialsRequest& request, DescribeUserScramCredentialsResponse& response,
          Marker& marker) {
  marker.mark(response);
  if (!request.users) return;
  for (const auto& user : *request.users) marker.add(response.results).user = user.name;
}

void fill(const AlterUserScramCredentialsRequest& request, AlterUserScramCredentialsResponse& response,
          Marker& marker) {
  std::set<std::string_view> users;
  for (const auto& deletion : request.deletions) users.insert(deletion.name);
  for (const auto& upsertion : request.upsertions) users.insert(upsertion.name);
  for (const std::string_view user : users) marker.add(response.results).user = user;
}

void fill(const AlterReplicaLogDirsRequest& request, AlterReplicaLogDirsResponse& response, Marker& marker) {
  for (const auto& directory : request.dirs) {
    for (const auto& topic : directory.topics) {
      response.results.push_back({.topic_name = topic.name});
      for (const int32_t index : topic.partitions)
        marker.add(response.results.back().partitions).partition_index = index;
    }
  }
}

void fill(const ElectLeadersRequest& request, ElectLeadersResponse& response, Marker& marker) {
  marker.mark(response);
  if (!request.topic_partitions) return;
  for (const auto& topic : *request.topic_partitions) {
    response.replica_election_results.push_back({.topic = topic.topic});
    for (const int32_t index : topic.partitions)
      marker.add(response.replica_election_results.back().partition_result).partition_id = index;
  }
}

void fill(const AlterPartitionReassignmentsRequest& request, AlterPartitionReassignmentsResponse& response,
          Marker& marker) {
  marker.mark(response);
  fill_partitions(request.topics, response.responses, marker);
}

// FindFounders has no field for an error.
template <typename Message, typename Response>
concept Refusable =
    requires(Message request, Response response, Marker marker) { fill(request, response, marker); };

using Encoded = std::optional<std::vector<uint8_t>>;

template <typename Message, typename Response>
Encoded encode(int16_t version, ByteView body, const WholeRefusal& refusal) {
  Message request;
  Reader in(body);
  if (!request.decode(in, version)) return std::nullopt;
  if constexpr (requires { request.acks; }) {
    if (request.acks == 0) return std::nullopt;
  }
  Response response;
  Marker marker(refusal, version);
  fill(request, response, marker);
  if constexpr (requires { response.unknown_tags; }) {
    if (refusal.is_for_node && Response::is_flexible(version))
      response.unknown_tags.add(kRefusalTag, as_bytes(refusal.message));
  }
  Writer out;
  response.encode(out, version);
  return out.to_vector();
}

}  // namespace

Encoded error_response(ApiKey key, int16_t version, ByteView request, const WholeRefusal& refusal) {
  Encoded body;
  visit_api(key, [&]<typename Message, typename Response>(std::type_identity<Message>,
                                                          std::type_identity<Response>) {
    if constexpr (Refusable<Message, Response>) body = encode<Message, Response>(version, request, refusal);
  });
  return body;
}

bool has_error_response(ApiKey key) {
  bool has = false;
  visit_api(key, [&]<typename Message, typename Response>(std::type_identity<Message>,
                                                          std::type_identity<Response>) {
    has = Refusable<Message, Response>;
  });
  return has;
}

template <typename Response, typename Message>
Response response_with(const Message& request, const WholeRefusal& refusal) {
  Response response;
  Marker marker(refusal, Message::kMaxVersion);
  fill(request, response, marker);
  return response;
}

#define TRIBUTARY_FOR(name) template name##Response response_with(const name##Request&, const WholeRefusal&)
TRIBUTARY_FOR(AlterClientQuotas);
TRIBUTARY_FOR(AlterConfigs);
TRIBUTARY_FOR(AlterUserScramCredentials);
TRIBUTARY_FOR(CreateAcls);
TRIBUTARY_FOR(CreatePartitions);
TRIBUTARY_FOR(CreateTopics);
TRIBUTARY_FOR(DeleteAcls);
TRIBUTARY_FOR(DeleteTopics);
TRIBUTARY_FOR(DescribeAcls);
TRIBUTARY_FOR(IncrementalAlterConfigs);
TRIBUTARY_FOR(OffsetCommit);
#undef TRIBUTARY_FOR

}  // namespace tributary::wire
