#include "tributary/registry/loader.h"

#include <fmt/format.h>

#include "tributary/client/kafka_error.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/messages/list_offsets.h"
#include "tributary/wire/schema_topics.h"

namespace tributary::registry {
namespace {

constexpr int64_t kEarliest = -2, kLatest = -1;
constexpr int32_t kFetchBytes = 4 << 20;
constexpr int16_t kLastFetchByName = 12;
constexpr size_t kLargestInflatedBatch = 64 << 20;

tl::unexpected<Error> refused(wire::ErrorCode code) { return fail(Errc::kIo, client::describe(code, "")); }

// A new leader refuses this until it knows what is committed (KIP-207). Its fetches could tell an older end.
Result<Offset> list_offset(client::Cluster& cluster, const SchemaTopic& topic, int64_t which) {
  wire::ListOffsetsRequest request;
  request.replica_id = -1;
  auto& asked = request.topics.emplace_back();
  asked.name = topic.name;
  auto& partition = asked.partitions.emplace_back();
  partition.current_leader_epoch = topic.leader_epoch;
  partition.timestamp = which;
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::ListOffsetsResponse>(topic.leader, request));
  if (answer->topics.empty() || answer->topics.front().partitions.empty())
    return refused(wire::ErrorCode::kUnknownTopicOrPartition);
  const auto& told = answer->topics.front().partitions.front();
  if (told.error_code != wire::ErrorCode::kNone) return refused(told.error_code);
  return told.offset;
}

wire::FetchRequest fetch_request(const SchemaTopic& topic, Offset offset, int32_t record_epoch) {
  wire::FetchRequest request;
  request.max_bytes = kFetchBytes;
  auto& asked = request.topics.emplace_back();
  asked.topic = topic.name;
  asked.topic_id = topic.id;
  auto& partition = asked.partitions.emplace_back();
  partition.current_leader_epoch = topic.leader_epoch;
  partition.fetch_offset = offset;
  partition.last_fetched_epoch = record_epoch;
  partition.partition_max_bytes = kFetchBytes;
  return request;
}

bool has_gap(const wire::BatchView& batch, Offset next) {
  return batch.base_offset() > next || batch.record_count() != batch.next_offset() - batch.base_offset();
}

}  // namespace

Offset Loader::own_end() const {
  const auto own = positions_.find(wire::kSchemasTopic);
  return own == positions_.end() ? 0 : own->second.next;
}

void Loader::begin_anew() {
  store_ = std::make_shared<schema::Store>();
  positions_.clear();
  skipped_ = {};
}

Loader::Outcome Loader::catch_up(client::Cluster& cluster, const std::vector<SchemaTopic>& topics) {
  const auto is_gone = [&](const auto& known) {
    const auto now = std::ranges::find(topics, known.first, &SchemaTopic::name);
    return now == topics.end() || now->id != known.second.topic_id;
  };
  if (std::ranges::any_of(positions_, is_gone)) begin_anew();
  Outcome outcome;
  for (const SchemaTopic& topic : topics) {
    const auto [known, is_first] = positions_.try_emplace(topic.name, Position{topic.id});
    const auto history = read(cluster, topic, known->second);
    if (history == History::kSame) continue;
    if (history && !is_first) {
      begin_anew();
      return catch_up(cluster, topics);
    }
    const auto fault =
        fail(Errc::kIo, fmt::format("cannot read the topic {}: {}", topic.name,
                                    history ? "its leader has lost records" : history.error().message));
    outcome.all = fault;
    if (topic.name == wire::kSchemasTopic) outcome.own = fault;
  }
  return outcome;
}

// A new leader may have other records at the same offsets, which only a fetch shows.
Result<Loader::History> Loader::read(client::Cluster& cluster, const SchemaTopic& topic, Position& position) {
  if (topic.leader < 0) return fail(Errc::kIo, "it has no leader");
  TRIBUTARY_ASSIGN(const Offset end, list_offset(cluster, topic, kLatest));
  if (end < position.next) return History::kOther;
  for (bool is_checked = position.leader_epoch == topic.leader_epoch; position.next < end || !is_checked;) {
    const Offset before = position.next;
    TRIBUTARY_ASSIGN(const History history, fetch(cluster, topic, position));
    if (history == History::kOther) return history;
    if (position.next == before && before < end)
      return fail(Errc::kIo, fmt::format("its leader sends no records at offset {}", before));
    is_checked = true;
  }
  position.leader_epoch = topic.leader_epoch;
  return History::kSame;
}

// A gap behind records that were once the last ones may have held tombstones.
Result<Loader::History> Loader::fetch(client::Cluster& cluster, const SchemaTopic& topic,
                                      Position& position) {
  const int16_t version = topic.id.is_zero() ? kLastFetchByName : wire::FetchRequest::kMaxVersion;
  TRIBUTARY_ASSIGN(const auto answer,
                   cluster.ask<wire::FetchResponse>(
                       topic.leader, fetch_request(topic, position.next, position.record_epoch), version,
                       client::Views::kUntilNextRequest));
  if (answer->responses.empty() || answer->responses.front().partitions.empty())
    return refused(answer->error_code);
  const auto& data = answer->responses.front().partitions.front();
  const bool is_out_of_range = data.error_code == wire::ErrorCode::kOffsetOutOfRange;
  if (data.diverging_epoch.end_offset >= 0 || (is_out_of_range && position.next > 0)) return History::kOther;
  if (is_out_of_range) {
    TRIBUTARY_ASSIGN(position.next, list_offset(cluster, topic, kEarliest));
    return History::kSame;
  }
  if (data.error_code != wire::ErrorCode::kNone) return refused(data.error_code);
  for (ByteView rest = data.records.value_or(ByteView()); !rest.empty();) {
    const auto batch = wire::BatchView::parse(rest);
    if (!batch && batch.error().code == Errc::kTooLarge) break;  // the last one may be cut off
    TRIBUTARY_TRY(batch);
    if (position.leader_epoch >= 0 && has_gap(*batch, position.next)) return History::kOther;
    TRIBUTARY_TRY(apply(topic, *batch, position.next));
    position.next = batch->next_offset();
    position.record_epoch = raw(batch->leader_epoch());
    rest = rest.subspan(batch->size());
  }
  return History::kSame;
}

Status Loader::apply(const SchemaTopic& topic, const wire::BatchView& batch, Offset from) {
  if (!batch.crc_matches())
    return fail(Errc::kCorruption, fmt::format("the batch at offset {} is corrupt", batch.base_offset()));
  if (batch.is_control()) return {};
  const std::string_view link =
      std::string_view(topic.name).substr(std::min(topic.name.size(), wire::kLinkedSchemasPrefix.size()));
  const auto skip = [&](Offset offset, std::string_view why) {
    if (skipped_.count++ == 0)
      skipped_.first = fmt::format("at offset {} of {}: {}", offset, topic.name, why);
  };
  std::vector<uint8_t> inflated;
  const auto plain = wire::plain_records(batch, inflated, kLargestInflatedBatch);
  if (!plain) skip(batch.base_offset(), plain.error().message);
  wire::RecordIterator records(plain.value_or(ByteView()), plain ? batch.record_count() : 0);
  while (const auto record = records.next()) {
    const Offset offset = batch.base_offset() + record->offset_delta;
    if (offset < from) continue;
    const auto value = record->value ? std::optional(as_text(*record->value)) : std::nullopt;
    const Status applied = store_->apply(link, offset, as_text(record->key.value_or(ByteView())), value);
    if (!applied) skip(offset, applied.error().message);
  }
  return {};
}

}  // namespace tributary::registry
