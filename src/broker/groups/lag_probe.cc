#include "groups/lag_probe.h"

namespace tributary::broker {
namespace {

constexpr int64_t kAskEnd = -1, kAskStart = -2, kAskLocalStart = -4;
constexpr int16_t kListsLocalStart = 8, kLastProbeByName = 12;
constexpr int32_t kLagTimeoutMs = 5'000;

}  // namespace

LagProbe::~LagProbe() {
  while_alive_ = {};
  channel_->close();
}

void LagProbe::run(Endpoint leader, Partitions partitions, TimestampMs now, std::function<void()> done) {
  leader_ = std::move(leader);
  partitions_ = std::move(partitions);
  now_ = now;
  done_ = std::move(done);
  fetches_ = bytes_ = 0;
  list(kAskLocalStart);
}

void LagProbe::list(int64_t timestamp) {
  list_request_ = {};
  list_request_.replica_id = -1;
  list_request_.timeout_ms = kLagTimeoutMs;
  auto& topics = list_request_.topics;
  for (const auto& [name, partition] : partitions_) {
    if (timestamp == kAskStart && !partition.needs_start()) continue;
    if (topics.empty() || topics.back().name != name.first) topics.emplace_back().name = name.first;
    topics.back().partitions.push_back({.partition_index = name.second, .timestamp = timestamp});
  }
  if (topics.empty()) return fetch();
  channel_->call<wire::ListOffsetsResponse>(
      leader_, list_request_, kLagTimeoutMs,
      while_alive_([this, timestamp](const wire::ListOffsetsResponse* answer) { take(answer, timestamp); }),
      kListsLocalStart);
}

void LagProbe::take(const wire::ListOffsetsResponse* answer, int64_t timestamp) {
  if (answer == nullptr) return finish();
  for (const auto& topic : answer->topics) {
    for (const auto& one : topic.partitions) {
      const auto asked = partitions_.find({topic.name, one.partition_index});
      if (asked == partitions_.end() || one.error_code != wire::ErrorCode::kNone || one.offset < 0) continue;
      take(asked->second, timestamp, one.offset);
    }
  }
  timestamp == kAskStart ? fetch() : list(timestamp == kAskLocalStart ? kAskEnd : kAskStart);
}

void LagProbe::take(Partition& partition, int64_t timestamp, Offset offset) const {
  if (timestamp == kAskLocalStart) {
    partition.local_start = offset;
  } else if (timestamp == kAskStart) {
    if (partition.needs_start())
      partition.lag->set_bounds({offset, *partition.local_start, *partition.end}, now_);
  } else if (const auto local_start = partition.local_start) {
    partition.end = offset;
    if (!partition.needs_start()) partition.lag->set_bounds({*local_start, *local_start, offset}, now_);
  }
}

void LagProbe::add_reads(bool are_urgent) {
  auto& topics = fetch_request_.topics;
  for (const auto& [name, partition] : partitions_) {
    if (partition.read->is_urgent != are_urgent) continue;
    if (topics.empty() || topics.back().topic != name.first) topics.emplace_back().topic = name.first;
    topics.back().partitions.push_back({.partition = name.second,
                                        .fetch_offset = partition.read->from,
                                        .partition_max_bytes = partition.read->max_bytes});
  }
}

void LagProbe::fetch() {
  for (auto& [name, partition] : partitions_) partition.read = partition.lag->next_read();
  std::erase_if(partitions_, [](const auto& one) { return !one.second.read; });
  if (partitions_.empty() || ++fetches_ > link::PartitionLag::kMostFetches ||
      bytes_ >= link::PartitionLag::kMostFetchedBytes)
    return finish();
  fetch_request_ = {};
  fetch_request_.max_bytes = 1 << 20;
  fetch_request_.isolation_level = 1;
  add_reads(true);
  add_reads(false);
  channel_->call<wire::FetchResponse>(
      leader_, fetch_request_, kLagTimeoutMs,
      while_alive_([this](const wire::FetchResponse* answer) { take(answer); }),
      wire::FetchRequest::kMinVersion, kLastProbeByName);
}

void LagProbe::take(const wire::FetchResponse* answer) {
  if (answer == nullptr || answer->responses.empty()) return finish();
  for (const auto& topic : answer->responses) {
    for (const auto& one : topic.partitions) {
      bytes_ += one.records.value_or(ByteView{}).size();
      if (const auto asked = partitions_.find({topic.topic, one.partition_index}); asked != partitions_.end())
        asked->second.lag->take(*asked->second.read, one);
    }
  }
  fetch();
}

void LagProbe::finish() {
  partitions_.clear();
  std::exchange(done_, nullptr)();
}

}  // namespace tributary::broker
