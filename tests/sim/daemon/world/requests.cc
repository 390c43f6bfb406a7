#include "world/requests.h"

#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/produce.h"
#include "world/day.h"
#include "world/replica.h"

namespace tributary::sim::daemon {
namespace {

constexpr int16_t kLastVersionWithNames = 12;

constexpr std::array kPassing = {ErrorCode::kNetworkException,
                                 ErrorCode::kNotLeaderOrFollower,
                                 ErrorCode::kRequestTimedOut,
                                 ErrorCode::kNotEnoughReplicas,
                                 ErrorCode::kNotEnoughReplicasAfterAppend,
                                 ErrorCode::kUnknownTopicOrPartition};

int32_t leader_of(client::Cluster& cluster, const Partition& partition) {
  const auto known = cluster.metadata(Words{partition.first});
  const client::PartitionInfo* found = known ? known->topics.at(0).find(partition.second) : nullptr;
  return found == nullptr ? -1 : found->leader;
}

}  // namespace

Produced produce(client::Cluster& cluster, int32_t broker, const Partition& partition, ByteView batch) {
  wire::ProduceRequest request;
  request.acks = -1;
  request.timeout_ms = cluster.timeout_ms();
  request.topic_data.emplace_back().name = partition.first;
  request.topic_data[0].partition_data.emplace_back().index = partition.second;
  request.topic_data[0].partition_data[0].records = batch;
  if (broker < 0) return {};
  const auto answer = cluster.ask<wire::ProduceResponse>(broker, request, kLastVersionWithNames);
  if (!answer) return {};
  const auto& own = (*answer)->responses.at(0).partition_responses.at(0);
  return {own.error_code, own.base_offset};
}

Produced produce_at_leader(const Cluster& cluster, const Partition& partition, ByteView batch) {
  Produced produced;
  Day::within(10 * kMinute, "stalled", [&] {
    client::Cluster client = cluster.connect(3 * kSecond);
    produced = produce(client, leader_of(client, partition), partition, batch);
    return std::ranges::count(kPassing, produced.error) > 0
               ? fmt::format("{} answers with error {}", partition, static_cast<int>(produced.error))
               : "";
  });
  return produced;
}

std::vector<uint8_t> filler_batch(const wire::BatchOptions& options, int32_t records) {
  wire::BatchBuilder builder(options);
  while (builder.count() < records) builder.append(wall_ms(), as_bytes("filler"), as_bytes("filler"));
  return builder.build();
}

ErrorCode try_fetch(client::Cluster& cluster, int32_t broker, const Partition& partition, Offset offset) {
  wire::FetchRequest request;
  request.topics.emplace_back().topic = partition.first;
  auto& wanted = request.topics[0].partitions.emplace_back();
  wanted.partition = partition.second;
  wanted.fetch_offset = offset;
  wanted.partition_max_bytes = 1;
  const auto answer = cluster.ask<wire::FetchResponse>(broker, request, kLastVersionWithNames);
  return !answer || (*answer)->responses.empty() ? ErrorCode::kNetworkException
                                                 : (*answer)->responses[0].partitions.at(0).error_code;
}

void expect_no_false_repeat(const Cluster& cluster, const Partition& partition) {
  client::Cluster client = cluster.connect(3 * kSecond);
  const Node* leader = cluster.node_with_id(leader_of(client, partition));
  const Replica replica = leader == nullptr ? Replica() : read_replica(*leader, partition);
  for (auto at = replica.batches.rbegin(); at != replica.batches.rend(); ++at) {
    const auto last = wire::BatchView::parse(as_bytes(at->second)).value();
    if (!last.has_producer() || last.is_transactional() ||
        last.record_count() != last.last_offset_delta() + 1)
      continue;
    const auto other = filler_batch({.producer_id = last.producer_id(),
                                     .producer_epoch = last.producer_epoch(),
                                     .base_sequence = last.base_sequence()},
                                    last.record_count());
    const Produced answer = produce_at_leader(cluster, partition, other);
    if (answer.error == ErrorCode::kDuplicateSequenceNumber ||
        (answer.error == ErrorCode::kNone && answer.offset < replica.end))
      found("lost", "{} acknowledges new records with the sequence numbers of copied ones, and drops them",
            partition);
    return;
  }
}

}  // namespace tributary::sim::daemon
