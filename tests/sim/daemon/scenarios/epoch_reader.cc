#include "scenarios/epoch_reader.h"

#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/messages/offset_commit.h"
#include "tributary/wire/messages/offset_fetch.h"
#include "tributary/wire/messages/offset_for_leader_epoch.h"

namespace tributary::sim::daemon {

EpochReader::EpochReader(const std::string& bootstrap, std::string group, Partition partition)
    : cluster_({client::parse_addresses(bootstrap).value(), std::chrono::seconds(2)}),
      group_(std::move(group)),
      partition_(std::move(partition)) {}

std::string EpochReader::poll() {
  if (!offset_) read_committed();
  const auto known = cluster_.metadata(Words{partition_.first});
  const client::PartitionInfo* leader = known ? known->topics.at(0).find(partition_.second) : nullptr;
  if (!offset_ || leader == nullptr || leader->leader < 0 || leader->epoch < validated_for_) return {};
  if (leader->epoch != validated_for_ || is_lost_) validate(*leader);
  return leader->epoch == validated_for_ && !is_lost_ ? fetch(*leader) : "";
}

void EpochReader::read_committed() {
  constexpr int16_t kOfOneGroup = 7;
  wire::OffsetFetchRequest request;
  request.group_id = group_;
  request.topics.emplace().push_back({partition_.first, {partition_.second}});
  const auto answer = cluster_.ask_coordinator<wire::OffsetFetchResponse>(
      group_, request, [](const auto& response) { return response.error_code; }, kOfOneGroup);
  if (!answer || (*answer)->error_code != ErrorCode::kNone) return;
  const auto& stored = (*answer)->topics.at(0).partitions.at(0);
  if (stored.error_code != ErrorCode::kNone) return;
  offset_ = stored.committed_offset;
  epoch_ = stored.committed_leader_epoch;
  is_lost_ = stored.committed_offset < 0;
}

void EpochReader::validate(const client::PartitionInfo& leader) {
  if (is_lost_) {
    wire::ListOffsetsRequest request;
    request.replica_id = -1;
    request.topics.push_back({partition_.first, {{partition_.second, leader.epoch, -1}}});
    const auto answer = cluster_.ask<wire::ListOffsetsResponse>(leader.leader, request);
    if (!answer || (*answer)->topics.at(0).partitions.at(0).error_code != ErrorCode::kNone) return;
    say("the reader of {} skips from {} to the end", partition_, *offset_);
    offset_ = (*answer)->topics[0].partitions[0].offset;
    epoch_ = -1;
    is_lost_ = false;
  } else if (epoch_ >= 0) {
    wire::OffsetForLeaderEpochRequest request;
    request.replica_id = -1;
    request.topics.push_back({partition_.first, {{partition_.second, leader.epoch, epoch_}}});
    const auto answer = cluster_.ask<wire::OffsetForLeaderEpochResponse>(leader.leader, request);
    if (!answer || (*answer)->topics.at(0).partitions.at(0).error_code != ErrorCode::kNone) return;
    const auto& end = (*answer)->topics[0].partitions[0];
    is_lost_ = end.end_offset < 0 || end.leader_epoch < 0;
    if (!is_lost_ && end.end_offset < *offset_) {
      say("the reader of {} goes back from {} to {}", partition_, *offset_, end.end_offset);
      offset_ = end.end_offset;
      epoch_ = end.leader_epoch;
    }
  }
  validated_for_ = leader.epoch;
}

std::string EpochReader::fetch(const client::PartitionInfo& leader) {
  constexpr int16_t kByName = 12;
  wire::FetchRequest request;
  request.topics.emplace_back().topic = partition_.first;
  auto& wanted = request.topics[0].partitions.emplace_back();
  wanted.partition = partition_.second;
  wanted.current_leader_epoch = leader.epoch;
  wanted.fetch_offset = *offset_;
  request.max_bytes = wanted.partition_max_bytes = 1 << 20;
  const auto answer = cluster_.ask<wire::FetchResponse>(leader.leader, request, kByName);
  if (!answer || (*answer)->responses.empty()) return {};
  const auto& data = (*answer)->responses[0].partitions.at(0);
  is_lost_ = data.error_code == ErrorCode::kOffsetOutOfRange;
  std::string bytes;
  ByteView rest = data.records.value_or(ByteView{});
  for (auto batch = wire::BatchView::parse(rest); batch; batch = wire::BatchView::parse(rest)) {
    if (batch->base_offset() >= *offset_) bytes += as_text(rest.first(batch->size()));
    offset_ = batch->next_offset();
    epoch_ = raw(batch->leader_epoch());
    rest = rest.subspan(batch->size());
  }
  return bytes;
}

void EpochReader::commit() {
  constexpr int16_t kCommitsByName = 9;
  if (!offset_ || is_lost_ || validated_for_ < 0) return;
  wire::OffsetCommitRequest request;
  request.group_id = group_;
  request.topics.emplace_back().name = partition_.first;
  auto& position = request.topics[0].partitions.emplace_back();
  position.partition_index = partition_.second;
  position.committed_offset = *offset_;
  position.committed_leader_epoch = epoch_;
  const auto code_of = [](const auto& response) { return response.topics.at(0).partitions.at(0).error_code; };
  std::ignore =
      cluster_.ask_coordinator<wire::OffsetCommitResponse>(group_, request, code_of, kCommitsByName);
}

}  // namespace tributary::sim::daemon
