#include "shares/share_read.h"

#include "archive/shard_archive.h"

namespace tributary::broker {
namespace {

constexpr auto kShareReach = replica::ArchiveReach::kRetained;

template <typename Visit>
void for_each_share_batch(ByteView bytes, Visit visit) {
  while (const auto batch = wire::BatchView::parse(bytes)) {
    visit(*batch);
    bytes = bytes.subspan(batch->size());
  }
}

void find_time_in_log(Shard& shard, const Uuid& topic, int32_t index, TimestampMs time,
                      std::function<void(Result<Offset>)> done) {
  const replica::Partition* partition = shard.find_partition(topic, index);
  if (partition == nullptr) return done(fail(Errc::kNotFound, "this broker no longer has the partition"));
  const Offset end = partition->high_watermark();
  auto lookup = partition->log().plan_timestamp_lookup(time, end);
  if (!lookup) return done(tl::unexpected(lookup.error()));
  net::post(
      shard.node().disk_pool, [&shard, end, lookup = std::move(*lookup), done = std::move(done)]() mutable {
        auto start =
            lookup.execute(storage::ReadMode::kBlocking).map([&](const storage::OffsetAndTimestamp& found) {
              return found.offset < 0 ? end : std::min(found.offset, end);
            });
        shard.post([start = std::move(start), done = std::move(done)] { done(start); });
      });
}

}  // namespace

std::vector<share::LogBatch> ShareRecords::batches() const {
  std::vector<share::LogBatch> all;
  std::map<ProducerId, Offset> aborted_until;  // of the transactions that have begun
  auto next = aborted.begin();
  for_each_share_batch(bytes, [&](const wire::BatchView& batch) {
    for (; next != aborted.end() && next->first_offset <= batch.last_offset(); ++next)
      aborted_until[next->producer_id] = next->last_offset;
    const auto found =
        batch.is_transactional() ? aborted_until.find(batch.producer_id()) : aborted_until.end();
    const bool is_aborted = found != aborted_until.end() && batch.base_offset() <= found->second;
    all.push_back({batch.base_offset(), batch.last_offset(),
                   is_aborted || batch.is_control() || batch.record_count() == 0});
  });
  return all;
}

std::vector<Offset> ShareRecords::markers(Offset begin, Offset end) const {
  std::vector<Offset> offsets;
  for_each_share_batch(bytes, [&](const wire::BatchView& batch) {
    const bool is_inside = batch.base_offset() >= begin && batch.base_offset() < end;
    if (is_inside && batch.is_control() && batch.is_transactional()) offsets.push_back(batch.base_offset());
  });
  return offsets;
}

ByteView ShareRecords::part(Offset first, Offset last) const {
  size_t before = 0, size = 0;
  for_each_share_batch(bytes, [&](const wire::BatchView& batch) {
    if (batch.base_offset() <= last) (batch.last_offset() < first ? before : size) += batch.size();
  });
  return bytes.subspan(before, size);
}

void ReadAheads::put(Reader reader, Result<ShareRecords> records) {
  constexpr size_t kMostReads = 32, kMostBytes = 64 << 20;
  const size_t bytes = records ? records->bytes.size() : 0;
  take(reader);
  while (entries_.size() >= kMostReads || (!entries_.empty() && bytes_ + bytes > kMostBytes))
    take(entries_.front().reader);
  entries_.push_back({reader, bytes, std::move(records)});
  bytes_ += bytes;
}

std::optional<Result<ShareRecords>> ReadAheads::take(Reader reader) {
  const auto found = std::ranges::find(entries_, reader, &Entry::reader);
  if (found == entries_.end()) return std::nullopt;
  Result<ShareRecords> records = std::move(found->records);
  bytes_ -= found->bytes;
  entries_.erase(found);
  return records;
}

Result<SharePlan> plan_share_read(Shard& shard, const replica::Partition& partition,
                                  const storage::ReadRequest& request, const std::function<void()>& loaded) {
  const storage::Log& log = partition.log();
  if (request.offset >= log.start_offset()) {
    TRIBUTARY_ASSIGN(storage::ReadPlan plan, log.plan_read(request, partition.high_watermark()));
    return SharePlan{std::move(plan)};
  }
  OldRecords& archive = shard.archive().old_records();
  if (!archive.has_some(partition, kShareReach)) return SharePlan{{}, log.start_offset()};
  TRIBUTARY_ASSIGN(OldRecords::Read old,
                   archive.plan_read(partition, kShareReach, std::nullopt, request, loaded));
  // The group could never return to these records, although the lost object may come back.
  if (old.hole && old.hole->is_gap && !old.hole->is_accepted)
    return fail(Errc::kIo, fmt::format("the archive has a gap at offset {}. Put the objects back, or run "
                                       "'tributary archive verify {} --accept-gaps'",
                                       request.offset, partition.name().topic));
  return old.hole ? SharePlan{{}, old.hole->offsets.until} : SharePlan{std::move(old.plan)};
}

Result<ShareRecords> read_share_records(storage::ReadPlan& plan, Offset from, storage::ReadMode mode) {
  TRIBUTARY_ASSIGN(const size_t size, plan.size(mode));
  if (size == 0) return ShareRecords{from};
  net::BufferPtr buffer = net::make_buffer(size);
  TRIBUTARY_ASSIGN(auto outcome, plan.execute(buffer->bytes().first(size), mode));
  const ByteView bytes = buffer->bytes().first(outcome.bytes);
  return ShareRecords{from, std::move(buffer), bytes, std::move(outcome.aborted)};
}

void find_share_start(Shard& shard, const replica::Partition& partition, std::optional<TimestampMs> time,
                      std::function<void(Result<Offset>)> done) {
  OldRecords& archive = shard.archive().old_records();
  const bool is_tiered = archive.has_some(partition, kShareReach);
  const Uuid topic = partition.topic_id();
  const int32_t index = partition.name().partition;
  if (!time && !is_tiered) return done(partition.log().start_offset());
  if (!time) return archive.find_start(partition, kShareReach, std::move(done));
  if (!is_tiered) return find_time_in_log(shard, topic, index, *time, std::move(done));
  archive.look_up(partition, kShareReach, *time, [=, &shard](const OldRecords::Found& found) {
    if (found && found->offset < 0) return find_time_in_log(shard, topic, index, *time, done);
    done(found.map([](const storage::OffsetAndTimestamp& record) { return record.offset; }));
  });
}

}  // namespace tributary::broker
