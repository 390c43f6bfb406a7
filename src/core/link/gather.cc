#include "tributary/link/gather.h"
#include "tributary/base/assert.h"

#include <fmt/format.h>

#include <algorithm>

namespace tributary::link {
namespace {

constexpr size_t kMostKept = 16 << 20;  // the most memory that is kept from one write to the next

void append(std::vector<uint8_t>& out, const std::vector<uint8_t>& bytes) {
  out.insert(out.end(), bytes.begin(), bytes.end());
}

// A failback deletes only the records that it has saved. Its block ends when the topic becomes a mirror,
// which the partition may learn before the link stops the flow.
Status write_unless_closed(replica::Partition& partition, MutableBytes batches) {
  if (partition.is_blocked) return fail(Errc::kBusy, "a failback blocks writes to the topic");
  if (partition.is_mirror) return fail(Errc::kBusy, "the topic has become a mirror");
  return partition.append_copies(batches);
}

}  // namespace

GatherPartition::GatherPartition(replica::Partition& partition, std::string cluster_id, GatherTools& tools,
                                 std::function<void()> flush_soon)
    : tools_(tools),
      flush_soon_(std::move(flush_soon)),
      home_{partition,
            std::move(cluster_id),
            tools.selector,
            GatherStage(partition.log(), tools.buffers),
            PositionKeeper(partition, table_),
            table_,
            tools.allowance} {
  hook_.observer = this;
  partition.add_hook(hook_);
  recovery_.emplace(partition.log(), table_);
  end_recovery();
}

// ---- what the log says

std::optional<Offset> GatherPartition::next_read() const {
  return recovery_ ? recovery_->next_read() : std::nullopt;
}

Status GatherPartition::on_read(ByteView batches) {
  if (!recovery_) return {};
  TRIBUTARY_TRY(recovery_->on_read(batches));
  end_recovery();
  return {};
}

void GatherPartition::end_recovery() {
  if (recovery_->next_read()) return;
  recovery_.reset();
  home_.is_known = true;
  home_.key_ids.in_use = table_.key_schemas();
  home_.keeper.begin();
  for (const auto& [key, source] : sources_) put_back(*source);
}

// Sets the source back to its position in the log.
void GatherPartition::put_back(GatherSource& source) const {
  const auto* known = table_.find(source.key());
  if (known != nullptr) {
    source.resume_from(known->next, known->epoch, known->rewind, known->done_until, known->omitted);
  } else {
    source.resume_from(-1, kNoLeaderEpoch, 0, 0);
  }
}

Result<GatherSource*> GatherPartition::add(SourceKey key, std::shared_ptr<const GatherFlow> flow,
                                           GatherCounters& counters) {
  const auto [at, is_new] = sources_.try_emplace(key);
  if (!is_new)
    return fail(Errc::kExists, fmt::format("{}-{} of cluster {} is already aggregated by another flow",
                                           key.topic, key.partition, key.cluster_id));
  at->second = std::make_unique<GatherSource>(home_, std::move(key), std::move(flow), counters);
  GatherSource& source = *at->second;
  const auto removed = removed_.extract(source.key());
  if (const SourcePosition* last = removed ? &removed.mapped() : home_.stage.last_of(source.key())) {
    source.resume_from(last->next, last->epoch, last->rewind, last->done_until, last->omitted);
  } else {
    put_back(source);
  }
  return &source;
}

void GatherPartition::remove(const SourceKey& source) {
  const auto live = sources_.extract(source);
  if (live && live.mapped()->next() >= 0 && table_.find(source) != nullptr)
    removed_[source] = live.mapped()->stated();
}

// ---- writing

// Names all sources that were ever read, so that a source that comes back continues at its old position.
PositionBatch GatherPartition::name_all() const {
  PositionBatch all = table_.complete();
  for (SourcePosition& position : all.sources) {
    const auto live = sources_.find(position.source);
    if (live != sources_.end() && live->second->next() >= 0) position = live->second->stated();
    if (const auto last = removed_.find(position.source); last != removed_.end()) position = last->second;
  }
  for (const auto& [key, source] : sources_) {
    if (source->next() >= 0 && table_.find(key) == nullptr) all.sources.push_back(source->stated());
  }
  return all;
}

void GatherPartition::on_progress(replica::Partition& partition, replica::ProgressHook&) {
  if (partition.is_leader() && !partition.abandoned() && home_.keeper.is_asked_for()) flush_soon_();
}

Status GatherPartition::flush(TimestampMs now) {
  if (!home_.is_known) return {};
  home_.keeper.keep();
  std::vector<GatherStage::Pair> pairs = home_.stage.take();
  const bool names_all = home_.keeper.is_due(now);
  if (names_all) pairs.push_back({.position = name_all(), .data = {}});
  if (pairs.empty()) return {};
  const storage::Log& log = home_.partition.log();
  const Offset begin = log.next_offset();
  count_kept(pairs);
  assemble(pairs, begin, now);
  const Status stored = write_unless_closed(home_.partition, tools_.batches);
  // A failed write may have stored a part of the batches, up to the end of a segment.
  Offset here = begin + 1;
  for (const GatherStage::Pair& pair : pairs) {
    if (here + pair.position.data_records > log.end_offset()) break;
    table_.apply(pair.position, here);
    here += pair.position.data_records + 1;
  }
  TRIBUTARY_ASSERT(!stored || here - 1 == log.end_offset(),
                   "the positions account for records up to {}, but the log ends at {}", here - 1,
                   log.end_offset());
  if (!stored || names_all) removed_.clear();
  if (!stored) {
    home_.keeper.failed(now);
    for (const auto& [key, source] : sources_) put_back(*source);
  } else if (names_all) {
    home_.keeper.written(now);
  }
  return stored;
}

SourceKey GatherPartition::gathered_as(const SourceKey& source, Offset offset) const {
  const auto live = sources_.find(source);
  return live == sources_.end() ? source : live->second->gathered_as(offset);
}

// If an ancestor has no such record, the source itself may have some before the log's end.
std::optional<Offset> GatherPartition::translate(const SourceKey& source, Offset offset) const {
  const SourceKey key = gathered_as(source, offset);
  const auto* known = table_.find(key);
  const Offset end = home_.partition.log().end_offset();
  const auto found = known ? known->kept.find(offset, end) : end;
  return found == end && key != source ? std::nullopt : found;
}

OffsetSearch GatherPartition::search(const SourceKey& source, Offset offset) const {
  const storage::Log& log = home_.partition.log();
  const SourceKey key = gathered_as(source, offset);
  const auto* known = table_.find(key);
  const auto remembered = known && !known->kept.find(offset, 0) ? known->kept.begins_here() : std::nullopt;
  return {log, key, offset, remembered.value_or(log.end_offset()), key != source && !remembered};
}

std::variant<Offset, GatherPartition::FirstRecordSearch> GatherPartition::first_record_of_others(
    const SourceNames& topics) {
  const storage::Log& log = home_.partition.log();
  std::erase_if(first_records_, [this](const auto& one) { return table_.find(one.first) == nullptr; });
  Offset first = INT64_MAX;
  for (const SourcePosition& position : table_.complete().sources) {
    const SourceKey& key = position.source;
    const PositionTable::Stream& stream = *table_.find(key);
    if (stream.kept_count == 0 || key.cluster_id == home_.cluster_id ||
        topics.contains({key.cluster_id, key.topic}))
      continue;
    FirstRecord& known = first_records_[key];
    if (known.here < log.start_offset()) {
      const auto remembered = stream.kept.find(known.none_below, INT64_MAX);
      if (remembered == INT64_MAX) continue;
      if (remembered.value_or(-1) < log.start_offset()) {
        OffsetSearch search(log, key, known.none_below, log.end_offset(), false);
        search.pass_nameless_records();
        return FirstRecordSearch{key, stream.next, log.end_offset(), std::move(search)};
      }
      known.here = *remembered;
    }
    first = std::min(first, known.here);
  }
  return first;
}

void GatherPartition::note_first_record(const FirstRecordSearch& finished) {
  const Offset found = finished.search.result();
  FirstRecord& known = first_records_[finished.source];
  known = found < finished.log_end ? FirstRecord{known.none_below, found} : FirstRecord{finished.source_next};
}

void GatherPartition::count_kept(std::vector<GatherStage::Pair>& pairs) const {
  std::map<SourceKey, int64_t> counts;
  for (GatherStage::Pair& pair : pairs) {
    for (SourcePosition& part : pair.position.sources) {
      const auto [count, is_first] = counts.try_emplace(part.source, 0);
      if (const auto* known = is_first ? table_.find(part.source) : nullptr)
        count->second = known->kept_count;
      part.kept_before = std::exchange(count->second, count->second + part.kept_count());
    }
  }
}

void GatherPartition::assemble(std::vector<GatherStage::Pair>& pairs, Offset at, TimestampMs now) {
  std::vector<uint8_t>& out = tools_.batches;
  if (out.capacity() > kMostKept) std::vector<uint8_t>().swap(out);
  out.clear();
  const bool append_time =
      home_.partition.log().config().timestamp_type == wire::TimestampType::kLogAppendTime;
  for (GatherStage::Pair& pair : pairs) {
    auto& [position, data, timestamps, is_spare] = pair;
    position.key_schemas = home_.key_ids.in_use;
    const LeaderEpoch epoch = home_.partition.leader_epoch();
    if (pair.is_marker()) {
      wire::stamp_base_offset(data, at);
    } else if (position.is_complete()) {
      append(out, encode_position(position, at, epoch, home_.keeper.timestamp(now)));
    } else {
      const bool is_unchanged = wire::BatchView::parse(data)->has_producer();
      if (!is_unchanged && (append_time || timestamps == Timestamps::kNow))
        wire::stamp_log_append_time(data, now);
      wire::stamp_base_offset(data, at + 1);
      const auto batch = wire::BatchView::parse(data);
      position.data_crc = batch->stored_crc();
      append(out,
             encode_position(position, at, epoch, std::min(batch->base_timestamp(), batch->max_timestamp())));
    }
    append(out, data);
    if (is_spare) tools_.buffers.give(std::move(data));
    at += position.data_records + 1;
  }
}

}  // namespace tributary::link
