#include "records/scan_leaders.h"

#include "tributary/client/kafka_error.h"
#include "tributary/link/aborted_records.h"
#include "tributary/ops/batches.h"

namespace tributary::ops {
namespace {

Result<Chunk> to_chunk(const wire::FetchResponse::PartitionData& data, Offset from, Isolation isolation) {
  const auto notes = wire::find_archive_notes(data.unknown_tags).value_or(wire::ArchiveNotes{});
  const Offset next = std::max(data.log_start_offset, notes.continues_at);
  const bool is_out_of_range = data.error_code == wire::ErrorCode::kOffsetOutOfRange;
  if (is_out_of_range && next > from)
    return Chunk{{}, next, 0, notes.gaps.empty() ? "the records were deleted" : "the archive has a gap"};
  if (is_out_of_range) return Chunk{{}, INT64_MAX, 0, "the log was truncated"};
  if (data.error_code != wire::ErrorCode::kNone)
    return fail(Errc::kBusy, describe(data.error_code, notes.fault));
  Chunk chunk{{}, from};
  link::AbortedRecords aborted(data);
  for (ByteView rest = data.records.value_or(ByteView{}); !rest.empty();) {
    const auto batch = wire::BatchView::parse(rest);
    if (!batch && chunk.bytes > 0) break;  // the last one may be cut off
    if (!batch || !batch->crc_matches())
      return fail(Errc::kCorruption, fmt::format("the batch at offset {} is corrupt or too old", chunk.next));
    if (!aborted.drop(*batch) && !batch->is_control()) chunk.batches.push_back(*batch);
    chunk.next = batch->next_offset();
    chunk.bytes += batch->size();
    rest = rest.subspan(batch->size());
  }
  // Otherwise an empty response means that the broker loads records from the archive.
  const Offset end = isolation == Isolation::kReadCommitted ? data.last_stable_offset : data.high_watermark;
  if (chunk.bytes == 0 && from >= end)
    return fail(Errc::kBusy, fmt::format("the leader has committed the records only up to offset {}", end));
  return chunk;
}

}  // namespace

Result<int32_t> ScanLeaders::leader_of(int32_t partition) const {
  const PartitionInfo* found = topic_.find(partition);
  if (found == nullptr || found->leader < 0) return fail(Errc::kBusy, "the partition has no leader");
  const auto failure = failed_.find(found->leader);
  if (failure != failed_.end()) return tl::unexpected(failure->second);
  return found->leader;
}

ScanLeaders::Offsets ScanLeaders::offsets_at(const std::vector<int32_t>& partitions, TimestampMs time,
                                             Isolation isolation) {
  Offsets offsets;
  std::map<int32_t, TopicInfo> by_leader;
  for (const int32_t partition : partitions) {
    const auto leader = leader_of(partition);
    if (leader) by_leader[*leader].partitions.push_back(*topic_.find(partition));
    if (!leader) offsets.emplace(partition, tl::unexpected(leader.error()));
  }
  for (auto& [leader, led] : by_leader) {
    led.name = topic_.name;
    Metadata asked;
    asked.topics.push_back(led);
    const auto listed =
        list_offsets(cluster_, asked, time, isolation, time == kLatest ? Reach::kTopic : options_.reach);
    OffsetList starts;
    if (listed && time >= 0 && options_.reach == Reach::kWholeArchive && !options_.includes_deleted)
      starts = list_offsets(cluster_, asked, kEarliest, isolation, options_.reach).value_or(OffsetList{});
    if (!listed) failed_.emplace(leader, listed.error());
    for (const PartitionInfo& partition : led.partitions) {
      const auto offset = listed.and_then([&](const OffsetList& list) -> Result<Offset> {
        const ListedOffset& one = list.at({topic_.name, partition.index});
        if (one.error != wire::ErrorCode::kNone)
          return fail(Errc::kBusy, describe(one.error, one.notes.fault));
        if (time >= 0 && !one.notes.fault.empty()) archive_faults_.emplace(partition.index, one.notes.fault);
        const PartitionId id{topic_.name, partition.index};
        return one.offset < 0 ? one.offset : std::max(one.offset, starts[id].notes.trimmed_until);
      });
      offsets.emplace(partition.index, offset);
    }
  }
  return offsets;
}

Result<Chunk> ScanLeaders::fetch(int32_t partition, Offset from, int32_t max_bytes) {
  TRIBUTARY_ASSIGN(const int32_t leader, leader_of(partition));
  const BatchRange range{{topic_.name, partition}, leader, from, INT64_MAX, isolation(), options_.reach};
  const auto answer = fetch_once(cluster_, range, max_bytes, client::Views::kUntilNextRequest);
  if (!answer && answer.error().code == Errc::kIo) failed_.emplace(leader, answer.error());
  if (!answer) return tl::unexpected(answer.error());
  return to_chunk((*answer)->responses.front().partitions.front(), from, isolation());
}

}  // namespace tributary::ops
