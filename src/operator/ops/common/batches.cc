#include "tributary/ops/batches.h"

#include <fmt/format.h>

#include "tributary/client/kafka_error.h"
#include "tributary/link/aborted_records.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/own_tags.h"

namespace tributary::ops {
namespace {

constexpr int16_t kFetchByName = 12;
constexpr int32_t kBytesAtOnce = 4 << 20;
constexpr int32_t kLongestWaitMs = 500;

wire::FetchRequest fetch_for(const BatchRange& range, int32_t max_bytes) {
  wire::FetchRequest request;
  request.max_wait_ms = kLongestWaitMs;
  request.min_bytes = 1;
  request.max_bytes = max_bytes;
  request.isolation_level = static_cast<int8_t>(range.isolation);
  if (!range.filter.empty()) request.unknown_tags.add(wire::kOwnTag, as_bytes(range.filter));
  if (range.reach == Reach::kWholeArchive) request.unknown_tags.add(wire::kWholeArchiveTag, {});
  wire::ask_for_archive_notes(request.unknown_tags);
  auto& topic = request.topics.emplace_back();
  topic.topic = range.partition.first;
  auto& partition = topic.partitions.emplace_back();
  partition.partition = range.partition.second;
  partition.fetch_offset = range.from;
  partition.partition_max_bytes = max_bytes;
  return request;
}

// Returns the offset behind the last batch, or behind a gap that retention or the archive has left.
Result<Offset> visit_batches(const wire::FetchResponse::PartitionData& data, Offset next,
                             const BatchVisitor& visit) {
  if (data.error_code == wire::ErrorCode::kOffsetOutOfRange) return std::max(next, data.log_start_offset);
  link::AbortedRecords aborted(data);
  for (ByteView rest = data.records.value_or(ByteView{}); !rest.empty();) {
    const auto batch = wire::BatchView::parse(rest);
    if (!batch) break;  // the last one may be cut off
    if (!batch->crc_matches())
      return fail(Errc::kCorruption,
                  fmt::format("the batch at offset {} has a wrong checksum", batch->base_offset()));
    if (!aborted.drop(*batch)) TRIBUTARY_TRY(visit(*batch));
    next = batch->next_offset();
    rest = rest.subspan(batch->size());
  }
  return next;
}

Result<int32_t> leader_of(Cluster& cluster, const PartitionId& id, int32_t known) {
  TRIBUTARY_ASSIGN(const Metadata now, cluster.metadata(std::vector<std::string>{id.first}));
  const TopicInfo* topic = now.find(id.first);
  const PartitionInfo* partition = topic != nullptr ? topic->find(id.second) : nullptr;
  return partition != nullptr && partition->leader >= 0 ? partition->leader : known;
}

// A leader that has just failed may be missing from the list of brokers.
bool may_succeed_later(const Error& error) {
  return error.code == Errc::kIo || error.code == Errc::kNotFound;
}

// Moves the range on by one response. kIo: there were no records, but a later attempt may get some.
Status read_once(Cluster& cluster, BatchRange& range, const BatchVisitor& visit) {
  TRIBUTARY_ASSIGN(const auto answer, fetch_once(cluster, range, kBytesAtOnce, client::Views::kOwned));
  const auto& data = answer->responses.front().partitions.front();
  const bool is_error = data.error_code != wire::ErrorCode::kNone;
  if (!is_error && range.isolation == Isolation::kReadCommitted)
    range.until = std::min(range.until, data.last_stable_offset);
  TRIBUTARY_ASSIGN(const Offset next, visit_batches(data, range.from, visit));
  if (std::exchange(range.from, next) < next || next >= range.until) return {};
  // A response is empty while the broker loads records from the archive.
  if (!is_error) return fail(Errc::kIo, "no records were received before the timeout");
  if (data.error_code == wire::ErrorCode::kTopicAuthorizationFailed)
    return fail(Errc::kDenied, describe(data.error_code, ""));
  const auto notes = wire::find_archive_notes(data.unknown_tags).value_or(wire::ArchiveNotes{});
  return fail(notes.is_damaged ? Errc::kCorruption : Errc::kIo, describe(data.error_code, notes.fault));
}

}  // namespace

Result<Answer<wire::FetchResponse>> fetch_once(Cluster& cluster, const BatchRange& range, int32_t max_bytes,
                                               client::Views views) {
  TRIBUTARY_ASSIGN(auto answer, cluster.ask<wire::FetchResponse>(range.leader, fetch_for(range, max_bytes),
                                                                 kFetchByName, views));
  if (answer->responses.empty() || answer->responses.front().partitions.empty())
    return fail(Errc::kUnsupported, describe(answer->error_code, ""));
  return answer;
}

Result<Offset> read_batches(Cluster& cluster, BatchRange range, const BatchVisitor& visit) {
  for (Deadline end = cluster.deadline(); range.from < range.until;) {
    if (const Status read = read_once(cluster, range, visit)) {
      end = cluster.deadline();
    } else if (may_succeed_later(read.error()) && Cluster::pause(end)) {
      TRIBUTARY_ASSIGN(range.leader, leader_of(cluster, range.partition, range.leader));
    } else {
      return fail(read.error().code,
                  fmt::format("{} partition {} cannot be read at offset {}: {}", range.partition.first,
                              range.partition.second, range.from, read.error().message));
    }
  }
  return range.until;
}

}  // namespace tributary::ops
