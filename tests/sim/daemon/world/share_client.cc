#include "world/share_client.h"

#include "tributary/wire/messages/describe_share_group_offsets.h"
#include "tributary/wire/messages/share_acknowledge.h"
#include "tributary/wire/messages/share_fetch.h"
#include "tributary/wire/messages/share_group_heartbeat.h"
#include "world/replica.h"

namespace tributary::sim::daemon {
namespace {

template <typename Fetched>
void add_deliveries(const Partition& partition, const Fetched& fetched, std::vector<Delivery>& deliveries) {
  std::map<Offset, Seen> records;
  for (ByteView rest = fetched.records.value_or(ByteView()); const auto batch = wire::BatchView::parse(rest);
       rest = rest.subspan(batch->size())) {
    if (batch->is_control()) continue;
    for (const Seen& seen : records_of(*batch)) records[seen.offset] = seen;
  }
  for (const auto& range : fetched.acquired_records) {
    say("acquires {} to {} of {}, delivery {}", range.first_offset, range.last_offset, partition,
        range.delivery_count);
    for (Offset offset = range.first_offset; offset <= range.last_offset; ++offset) {
      deliveries.push_back({partition, offset, range.delivery_count});
      if (records.contains(offset)) deliveries.back().record = records.at(offset);
    }
  }
}

void note_share_error(std::map<Partition, ErrorCode>& errors, const Partition& partition, ErrorCode error) {
  if (error == ErrorCode::kNone) return;
  say("{} answers {}", partition, wire::error_name(error));
  errors[partition] = error;
}

}  // namespace

// ---- ShareMember

template <typename Response, typename Request>
Result<client::Answer<Response>> ShareMember::ask_coordinator(const Request& request) {
  TRIBUTARY_ASSIGN(const int32_t coordinator, client_.coordinator(group));
  return client_.ask<Response>(coordinator, request);
}

void ShareMember::look_up_leaders() {
  for (const client::Metadata metadata = client_.metadata(topics_).value_or(client::Metadata());
       const client::TopicInfo& topic : metadata.topics) {
    if (topic.error == ErrorCode::kNone) known[topic.name] = topic;
  }
}

Partition ShareMember::partition_with(const Uuid& topic, int32_t index) const {
  const auto named = std::ranges::find_if(known, [&](const auto& one) { return one.second.id == topic; });
  return {named == known.end() ? "" : named->first, index};
}

ErrorCode ShareMember::heartbeat() {
  look_up_leaders();
  wire::ShareGroupHeartbeatRequest request{.group_id = group, .member_id = id, .member_epoch = epoch_};
  request.subscribed_topic_names.emplace(topics_.begin(), topics_.end());
  const auto answer = ask_coordinator<wire::ShareGroupHeartbeatResponse>(request);
  const ErrorCode error = answer ? (*answer)->error_code : ErrorCode::kNetworkException;
  if (error == ErrorCode::kFencedMemberEpoch || error == ErrorCode::kUnknownMemberId) epoch_ = 0;
  if (error != ErrorCode::kNone) {
    say("heartbeat: {}", wire::error_name(error));
    return error;
  }
  epoch_ = (*answer)->member_epoch;
  if (!(*answer)->assignment) return error;
  assigned.clear();
  for (const auto& topic : (*answer)->assignment->topic_partitions) {
    for (const int32_t index : topic.partitions) assigned.insert(partition_with(topic.topic_id, index));
  }
  return error;
}

ErrorCode ShareMember::leave() {
  epoch_ = -1;
  return heartbeat();
}

Ends ShareMember::start_offsets() {
  wire::DescribeShareGroupOffsetsRequest request;
  request.groups.push_back({.group_id = group, .topics = std::nullopt});
  const auto answer = ask_coordinator<wire::DescribeShareGroupOffsetsResponse>(request);
  Ends starts;
  if (!answer) return starts;
  for (const auto& topic : (*answer)->groups.at(0).topics) {
    for (const auto& one : topic.partitions) {
      if (one.error_code == ErrorCode::kNone)
        starts[{std::string(topic.topic_name), one.partition_index}] = one.start_offset;
    }
  }
  return starts;
}

// ---- ShareSession

template <typename Request>
Request ShareSession::begin_request(const Acks& acks) {
  Request request{.group_id = member_.group, .member_id = member_.id, .share_session_epoch = epoch_++};
  for (const auto& [partition, types] : acks) {
    request.topics.emplace_back().topic_id = member_.known.at(partition.first).id;
    auto& named = request.topics.back().partitions.emplace_back();
    named.partition_index = partition.second;
    auto& batches = named.acknowledgement_batches;
    for (const auto& [offset, type] : types) {
      if (batches.empty() || batches.back().last_offset + 1 != offset)
        batches.emplace_back().first_offset = offset;
      batches.back().last_offset = offset;
      batches.back().acknowledge_types.push_back(static_cast<int8_t>(type));
      request.is_renew_ack |= type == AckType::kRenew;
    }
    for (const auto& batch : batches)
      say("acknowledges {} from {} on: {}", partition, batch.first_offset, batch.acknowledge_types);
  }
  return request;
}

ShareAnswer ShareSession::fetch(const std::set<Partition>& partitions, const ShareWish& wish,
                                const Acks& acks) {
  Acks named = acks;
  for (const Partition& partition : partitions) {
    if (partitions_.insert(partition).second) named.try_emplace(partition);
  }
  auto request = begin_request<wire::ShareFetchRequest>(named);
  for (const auto& [partition, types] : acks) partitions_.insert(partition);
  for (const Partition& partition : std::exchange(partitions_, partitions)) {
    if (!partitions.contains(partition))
      request.forgotten_topics_data.push_back({member_.known.at(partition.first).id, {partition.second}});
  }
  const ShareWish asked = request.is_renew_ack ? ShareWish{0, false, 0, 0, 0} : wish;
  request.max_records = request.batch_size = asked.records;
  request.share_acquire_mode = asked.is_exact ? 1 : 0;
  request.max_wait_ms = static_cast<int32_t>(asked.wait / kMillisecond);
  request.min_bytes = asked.min_bytes;
  request.max_bytes = asked.max_bytes;
  const auto response = client_.ask<wire::ShareFetchResponse>(broker_, request);
  if (!response) return {};
  ShareAnswer answer{(*response)->error_code};
  for (const auto& topic : (*response)->responses) {
    for (const auto& one : topic.partitions) {
      const Partition partition = member_.partition_with(topic.topic_id, one.partition_index);
      note_share_error(answer.fetch_errors, partition, one.error_code);
      note_share_error(answer.ack_errors, partition, static_cast<ErrorCode>(one.acknowledge_error_code));
      add_deliveries(partition, one, answer.deliveries);
    }
  }
  return answer;
}

ShareAnswer ShareSession::acknowledge(const Acks& acks) {
  const auto response = client_.ask<wire::ShareAcknowledgeResponse>(
      broker_, begin_request<wire::ShareAcknowledgeRequest>(acks));
  if (!response) return {};
  ShareAnswer answer{(*response)->error_code};
  for (const auto& topic : (*response)->responses) {
    for (const auto& one : topic.partitions)
      note_share_error(answer.ack_errors, member_.partition_with(topic.topic_id, one.partition_index),
                       one.error_code);
  }
  return answer;
}

ShareAnswer ShareSession::close(const Acks& acks) {
  epoch_ = -1;
  return acknowledge(acks);
}

}  // namespace tributary::sim::daemon
