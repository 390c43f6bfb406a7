// A mirror keeps such records where its offsets shift. A gathering has them before its forks, and in the
// positions of an ancestor of the restored topic, beyond the offset that the two have in common. A link that
// is in doubt assumes too early a fork, and a recovery can bring back what a rollback had removed. So a
// record is left out if the source has it.
#include "tributary/audit/leftovers.h"

#include "gathered_log.h"
#include "tributary/base/name_patterns.h"
#include "tributary/ops/archive_hold.h"
#include "tributary/ops/links.h"

namespace tributary::audit {
namespace {

// Tells whether a partition of the source has a record. Offsets that follow each other cost no extra fetch.
class Originals {
 public:
  Originals(Side& source, const PartitionId& id, ops::Report& report)
      : source_(source), id_(id), report_(report) {
    if (source.topic(id.first) == nullptr) return;
    const Logs logs = source.logs({id.first});
    if (const auto log = logs.find(id); log != logs.end()) log_ = log->second;
    if (log_) reader_.emplace(source, id, log_->stable);
  }

  // The source has lost its log from `cut` on. It aborts the transactions whose markers were in that part, so
  // their earlier records are lost too. Returns where the first of them begins, or else `cut`.
  Result<Offset> begin_of_loss(Offset cut) {
    if (!log_) return tl::unexpected(log_.error());
    if (log_->stable < std::min(cut, log_->end))
      report_.failure(
          fmt::format("{}-{}", id_.first, id_.second),
          fmt::format("the transaction at offset {} is open, and its commit marker may have been lost. "
                      "Repeat the command when the transaction has ended",
                      log_->stable));
    if (cut <= log_->start || cut >= log_->stable) return cut;
    BatchReader batches(source_, id_, {cut, cut + 1}, ops::Isolation::kReadCommitted);
    TRIBUTARY_TRY(batches.next());
    return aborted_.emplace_back(Range{std::clamp(batches.first_aborted(), log_->start, cut), cut}).from;
  }

  // Returns whether the record at this offset is in such a transaction, if a copy has it as a committed one.
  Result<bool> has_aborted(Offset offset) {
    if (std::ranges::none_of(aborted_, [&](Range range) { return range.contains(offset); })) return false;
    TRIBUTARY_ASSIGN(const Record* original, reader_->first_in({offset, offset + 1}));
    return original == nullptr;
  }

  // Returns null if it has no record at this offset, as after its expiry or a compaction, and if only the
  // timestamp differs, which a link can replace.
  Result<std::optional<bool>> has(Offset offset, TimestampMs time, const wire::RecordView& copy) {
    if (!log_) return tl::unexpected(log_.error());
    if (offset < log_->start || offset >= log_->stable) return std::nullopt;
    TRIBUTARY_ASSIGN(const Record* original, reader_->first_in({offset, offset + 1}));
    if (original == nullptr) return std::nullopt;
    if (!is_copy(copy, original->view)) return std::optional(false);
    return original->time == time ? std::optional(true) : std::nullopt;
  }

 private:
  Side& source_;
  const PartitionId id_;
  ops::Report& report_;
  Result<Log> log_ = Log{};
  std::vector<Range> aborted_;
  std::optional<RecordReader> reader_;
};

// The records of one source partition in a gathered log.
struct GatheredStream {
  const link::SourcePosition& last;
  Offset unrestored;  // the first offset that the source's present topic has not got from this one
  Originals originals;

  // Returns the first offset that a fork has removed since this position was written.
  Offset abandoned_after(const link::SourcePosition* position) const {
    const bool has_forked = position != nullptr && !position->omitted.forks.empty();
    Offset first = link::kAllOffsets;
    for (const link::Fork& fork : last.omitted.forks)
      if (!has_forked || fork.number > position->omitted.forks.back().number)
        first = std::min(first, fork.offset);
    return first;
  }
  // The positions ascend only up to the first fork.
  Result<Offset> first_lost() {
    Offset first = link::kAllOffsets;
    std::set<Offset> cuts;
    if (unrestored < last.next) cuts.insert(unrestored);
    for (const link::Fork& fork : last.omitted.forks) cuts.insert(fork.offset);
    for (const Offset cut : cuts) {
      TRIBUTARY_ASSIGN(const Offset begin, originals.begin_of_loss(cut));
      first = std::min(first, begin);
    }
    return std::min(first, unrestored);
  }
  bool ends_with(const link::SourcePosition& position) const {
    return position.omitted.forks == last.omitted.forks &&
           (unrestored == link::kAllOffsets || position.next >= last.next);
  }
  Result<bool> is_lost(const link::SourcePosition& position, Offset offset, TimestampMs time,
                       const wire::RecordView& copy) {
    TRIBUTARY_ASSIGN(const bool is_aborted, originals.has_aborted(offset));
    if (is_aborted) return true;
    if (offset < abandoned_after(nullptr)) return offset >= unrestored;
    TRIBUTARY_ASSIGN(const auto is_there, originals.has(offset, time, copy));
    return offset >= unrestored || !is_there.value_or(offset < abandoned_after(&position));
  }
};

class LeftoverReader {
 public:
  LeftoverReader(Side& lost, ops::Report& report, const TakeLeftover& take)
      : lost_(lost), report_(report), take_(take) {}

  Status read(Side& target) {
    TRIBUTARY_TRY(target.refresh());
    for (const auto& [name, record] : target.mirrors()) {
      if (record.link == lost_.place().name && target.topic(name) != nullptr)
        TRIBUTARY_TRY(read_mirror(target, name, record));
    }
    TRIBUTARY_ASSIGN(const auto status, ops::find_link(target.session(), lost_.place().name));
    TRIBUTARY_ASSIGN(const auto gathered, gathered_topics(target, status));
    for (const auto& [id, log] : target.logs(gathered)) {
      if (!log) return tl::unexpected(log.error());
      TRIBUTARY_TRY(read_gathered(target, id, *log));
    }
    if (status.state == "running") return {};
    return fail(
        Errc::kBusy,
        fmt::format(
            "its link is {}, so it may have more of the lost records; see 'tributary link describe {}' there",
            status.state, status.name));
  }

  int64_t count() const { return std::ssize(taken_); }

 private:
  Status take(const PartitionId& id, Offset offset, TimestampMs time, const wire::RecordView& view) {
    if (!taken_.emplace(id, offset, digest_of(view)).second) return {};
    ops::Record record = ops::copy_record(view, ops::Extent::kWhole);
    record.partition = id.second;
    record.offset = offset;
    record.timestamp = time;
    return take_(id.first, record);
  }

  Status read_mirror(Side& target, const std::string& name, const link::MirrorTopic& mirror) {
    if (mirror.shifts.empty()) return {};
    for (const auto& [id, log] : target.logs({name})) {
      if (!log) return tl::unexpected(log.error());
      const link::OffsetShifts shifts = mirror.shifts_of(id.second);
      if (shifts.all.empty()) continue;
      RecordReader reader(target, id, log->stable);
      TRIBUTARY_TRY(read_shifts(reader, {log->start, log->stable}, {mirror.topic, id.second}, shifts));
    }
    return {};
  }

  // If the source has the kept records again, it has lost those that were copied in their place.
  Status read_shifts(RecordReader& reader, Range log, const PartitionId& there,
                     const link::OffsetShifts& shifts) {
    Originals originals(lost_, there, report_);
    bool is_back = false;
    const auto read = [&](Range here, Offset first_there) {
      return reader.for_each(here.within(log), [&](const Record& one) -> Status {
        const Offset offset = first_there + one.offset - here.from;
        TRIBUTARY_ASSIGN(const auto is_there, originals.has(offset, one.time, one.view));
        is_back |= is_there == true;
        return is_there == true ? Status{} : take(there, offset, one.time, one.view);
      });
    };
    const auto take_if_aborted = [&](const Record& one) -> Status {
      const Offset offset = shifts.there(one.offset);
      if (shifts.here(offset) != one.offset) return {};  // an earlier shift has kept it
      TRIBUTARY_ASSIGN(const bool is_aborted, originals.has_aborted(offset));
      return is_aborted ? take(there, offset, one.time, one.view) : Status{};
    };
    for (auto shift = shifts.all.begin(); shift != shifts.all.end(); ++shift) {
      const Range kept{shifts.behind(shift->from), shift->from + shift->by};
      TRIBUTARY_ASSIGN(const Offset begin, originals.begin_of_loss(shift->from));
      TRIBUTARY_TRY(reader.for_each(Range{shifts.here(begin), kept.from}.within(log), take_if_aborted));
      is_back = false;
      TRIBUTARY_TRY(read(kept, shift->from));
      if (const auto next = std::next(shift); is_back && next != shifts.all.end())
        TRIBUTARY_TRY(read({kept.until, shifts.behind(next->from)}, shift->from));
    }
    return {};
  }

  Result<std::set<std::string>> gathered_topics(Side& target, const ops::LinkStatus& status) {
    TRIBUTARY_ASSIGN(const auto link, link::parse_link(status.name, json_text(status.definition)));
    std::set<std::string> names;
    for (const link::FlowDefinition& flow : link.flows) {
      TRIBUTARY_ASSIGN(const NamePatterns patterns, NamePatterns::compile(flow.topics, flow.exclude));
      for (const client::TopicInfo& topic : lost_.metadata().topics) {
        if (flow.mode != link::FlowMode::kGather || !patterns.match(topic.name)) continue;
        const std::string into = link::destination_of(link, flow, topic.name);
        if (target.topic(into) != nullptr) names.insert(into);
      }
    }
    return names;
  }

  // Returns null unless the stream is of the source's topic, or of one of its ancestors.
  std::optional<Offset> first_unrestored(const link::SourceKey& key) const {
    if (lost_.topic(key.topic) == nullptr) return std::nullopt;
    for (const link::Ancestor& one : lost_.lineage(key.topic)) {
      if (one.topic_id == key.topic_id) return one.end(static_cast<size_t>(key.partition));
    }
    return std::nullopt;
  }

  Status read_gathered(Side& target, const PartitionId& id, const Log& now) {
    GatheredLog log(target, id);
    TRIBUTARY_TRY(log.follow(now, true));
    for (const auto& [key, last] : log.last()) {
      const auto unrestored = first_unrestored(key);
      if (!unrestored || (*unrestored >= last.next && last.omitted.forks.empty())) continue;
      if (!last.omitted.forks.empty() && last.omitted.forks.front().number > 1)
        report_.warn(
            fmt::format("{} partition {} has lost records {} times, and {} remembers only the last {}; "
                        "records from earlier losses are not listed",
                        key.topic, key.partition, last.omitted.forks.back().number, target.place().name,
                        last.omitted.forks.size()));
      GatheredStream stream{last, *unrestored, {lost_, {key.topic, key.partition}, report_}};
      TRIBUTARY_ASSIGN(const Offset first, stream.first_lost());
      TRIBUTARY_ASSIGN(const auto crossing, log.find(key, first - 1, now.end));
      TRIBUTARY_TRY(read_stream(log.read(crossing.at), stream));
    }
    return {};
  }

  Status read_stream(PositionReader reader, GatheredStream& stream) {
    for (bool has_ended = false; !has_ended;) {
      TRIBUTARY_ASSIGN(const auto entry, reader.next());
      if (!entry) break;
      int64_t delta = 0;
      for (const link::SourcePosition& position : entry->sources) {
        const int64_t first_delta = std::exchange(delta, delta + position.kept_count());
        if (position.source != stream.last.source) continue;
        if (entry->data) TRIBUTARY_TRY(read_part(*entry->data, position, first_delta, stream));
        has_ended = stream.ends_with(position);
      }
    }
    return {};
  }

  // The records of the position are in the batch from `delta` on, unless compaction has removed them.
  Status read_part(const wire::BatchView& batch, const link::SourcePosition& position, int64_t delta,
                   GatheredStream& stream) {
    TRIBUTARY_TRY(read_records(batch, scratch_, records_));
    for (const link::KeptRun& run : position.kept) {
      for (Offset offset = run.first; offset < run.first + run.count; ++offset, ++delta) {
        const auto copy = std::ranges::lower_bound(records_, delta, {}, &wire::RecordView::offset_delta);
        if (copy == records_.end() || copy->offset_delta != delta) continue;
        const TimestampMs time = wire::timestamp_of(batch, *copy);
        TRIBUTARY_ASSIGN(const bool is_lost, stream.is_lost(position, offset, time, *copy));
        if (is_lost)
          TRIBUTARY_TRY(take({position.source.topic, position.source.partition}, offset, time, *copy));
      }
    }
    return {};
  }

  Side& lost_;
  ops::Report& report_;
  const TakeLeftover& take_;
  std::set<std::tuple<PartitionId, Offset, uint32_t>> taken_;
  std::vector<uint8_t> scratch_;
  std::vector<wire::RecordView> records_;
};

}  // namespace

Result<int64_t> read_leftovers(const std::vector<Place>& places, const Place& lost, ops::Report& report,
                               const TakeLeftover& take) {
  Side source(lost);
  TRIBUTARY_TRY(source.refresh());
  TRIBUTARY_ASSIGN(const std::string hold, ops::read_hold(source.session()));
  if (!hold.empty())
    return fail(Errc::kBusy, fmt::format("it is not known yet what {} has lost: {}", lost.name, hold));
  LeftoverReader reader(source, report, take);
  for (const Place& place : places) {
    if (!place.links.contains(lost.name)) continue;
    Side target(place);
    const Status read = reader.read(target);
    if (!read && read.error().code == Errc::kCancelled) return tl::unexpected(read.error());
    if (!read) report.failure("the copies in " + place.name, read.error().message);
  }
  return reader.count();
}

}  // namespace tributary::audit
