// A mirror keeps such records where its offsets shift. A gathering has them in the positions of an ancestor
// of the restored topic, beyond the offset that the two have in common.
#include "tributary/audit/leftovers.h"

#include "gathered_log.h"
#include "tributary/base/name_patterns.h"
#include "tributary/ops/archive_hold.h"
#include "tributary/ops/links.h"

namespace tributary::audit {
namespace {

class LeftoverReader {
 public:
  LeftoverReader(Side& lost, const TakeLeftover& take) : lost_(lost), take_(take) {}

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
        fmt::format("its link is {}, so it may have more of them; see 'tributary link describe {}' there",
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
      RecordReader reader(target, id, log->stable);
      for (const auto& shift : shifts.all) {
        const Range kept{shifts.behind(shift.from), shift.from + shift.by};
        TRIBUTARY_TRY(reader.for_each(kept.within({log->start, log->stable}), [&](const Record& one) {
          return take({mirror.topic, id.second}, shift.from + one.offset - kept.from, one.time, one.view);
        }));
      }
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
        if (target.topic(into) != nullptr && lost_.lineage(topic.name).size() > 1) names.insert(into);
      }
    }
    return names;
  }

  // Returns the first offset that the source has lost of this stream; kAllOffsets if it is not its ancestor.
  Offset fork_of(const link::SourceKey& key) const {
    if (lost_.topic(key.topic) == nullptr) return link::kAllOffsets;
    for (const link::Ancestor& one : lost_.lineage(key.topic)) {
      if (one.topic_id == key.topic_id) return one.end(static_cast<size_t>(key.partition));
    }
    return link::kAllOffsets;
  }

  Status read_gathered(Side& target, const PartitionId& id, const Log& now) {
    TRIBUTARY_ASSIGN(const Cleanup cleanup, target.cleanup(id.first));
    GatheredLog log(target, id, cleanup.is_compacted);
    TRIBUTARY_TRY(log.follow(now, true));
    for (const auto& [key, last] : log.last()) {
      const Range lost{fork_of(key), last.next};
      if (lost.empty()) continue;
      TRIBUTARY_ASSIGN(const auto crossing, log.find(key, lost.from, now.end));
      TRIBUTARY_TRY(read_stream(log.read(crossing.at), key, lost));
    }
    return {};
  }

  Status read_stream(PositionReader reader, const link::SourceKey& key, Range lost) {
    for (Offset reached = 0; reached < lost.until;) {
      TRIBUTARY_ASSIGN(const auto entry, reader.next());
      if (!entry) break;
      int64_t delta = 0;
      for (const link::SourcePosition& position : entry->sources) {
        const int64_t first_delta = std::exchange(delta, delta + position.kept_count());
        if (position.source != key) continue;
        if (entry->data) TRIBUTARY_TRY(read_part(*entry->data, position, first_delta, lost));
        reached = position.next;
      }
    }
    return {};
  }

  // The records of the position are in the batch from `delta` on, unless compaction has removed them.
  Status read_part(const wire::BatchView& batch, const link::SourcePosition& position, int64_t delta,
                   Range lost) {
    TRIBUTARY_TRY(read_records(batch, scratch_, records_));
    for (const link::KeptRun& run : position.kept) {
      for (Offset offset = run.first; offset < run.first + run.count; ++offset, ++delta) {
        const auto copy = std::ranges::lower_bound(records_, delta, {}, &wire::RecordView::offset_delta);
        if (!lost.contains(offset) || copy == records_.end() || copy->offset_delta != delta) continue;
        TRIBUTARY_TRY(take({position.source.topic, position.source.partition}, offset,
                           wire::timestamp_of(batch, *copy), *copy));
      }
    }
    return {};
  }

  Side& lost_;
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
  LeftoverReader reader(source, take);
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
