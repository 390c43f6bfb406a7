// A gathering says in its positions what it has read, kept and missed. A restored source has several streams
// of positions: its own, and those of its ancestors, which count as far as they had the same records.
#include <fmt/ranges.h>

#include <numeric>

#include "copy.h"
#include "erased_keys.h"
#include "tributary/link/gather_source.h"
#include "tributary/link/placement.h"

namespace tributary::audit {
namespace {

using link::SourcePosition;

constexpr size_t kRangesInPosition = 8;

int64_t kept_below(const SourcePosition& position, Offset offset) {
  int64_t count = position.kept_before;
  for (const link::KeptRun& run : position.kept)
    count += Range{run.first, run.first + run.count}.within({0, offset}).size();
  return count;
}

std::vector<Range> as_ranges(const std::vector<link::OffsetSpan>& omitted) {
  std::vector<Range> ranges;
  ranges.reserve(omitted.size());
  for (const auto& [from, until] : omitted) ranges.push_back({from, until});
  return ranges;
}

// A table has one schema id for the keys of all its sources.
bool has_same_key(const wire::RecordView& copy, const wire::RecordView& original,
                  const SourcePosition& position) {
  if (!copy.key || !original.key) return false;
  if (position.omitted.key_partitions == 0) return as_text(*copy.key) == as_text(*original.key);
  return as_text(link::key_without_id(copy)) == as_text(link::key_without_id(original));
}

class GatheredCopy final : public Copy {
 public:
  using Copy::Copy;

 private:
  struct Stream {
    GatheredLog* log;
    SourcePosition last;
    Offset shared;  // the source has the stream's records below; 0: it is only a namesake
    Range read() const { return {last.omitted.began, std::min(last.next, shared)}; }
  };
  // The state of one pass through a log.
  struct Walk {
    Ledger& ledger;
    RecordReader source;
    int32_t partition;  // here
    std::map<link::SourceKey, SourcePosition> before = {};
    std::vector<uint8_t> scratch = {};
    std::vector<wire::RecordView> records = {};  // of the present batch here
  };

  std::optional<Offset> shared_with(const link::SourceKey& key) const;
  Result<Progress> find_progress() override;
  void wait_for_all_readers(Progress& progress) const;
  Result<Range> check_offsets() override;
  Offset hint_for(Offset offset) const;
  Status check_missed(const Stream& stream);
  Status check_repeated(const Stream& stream);
  Offset check_unrelated(Offset from);
  Status count_kept(const Stream& stream, Offset held_from);
  Result<bool> is_wanted(const Record& record, const RecordReader& reader, const link::Omissions& omitted);
  Status owe_deleted(Range range, Ledger& ledger) override;
  Status compare(Ledger& ledger) override;
  Status compare_deletions() override;
  Status walk_through(GatheredLog& log, Offset from, Ledger& ledger);
  Status compare_part(const SourcePosition& position, int64_t first_delta, Walk& walk);

  const link::Lineage lineage_ = route_.source.lineage(id_.first);
  link::GatherFlow rules_;
  link::Filter::Scratch scratch_;
  std::vector<Stream> streams_;
  std::set<std::tuple<link::SourceKey, Offset, Offset>> missed_;  // several partitions can read one source
  std::multiset<uint32_t> nameless_;
  link::Omissions omitted_at_head_;
};

// Returns null for the positions of other partitions.
std::optional<Offset> GatheredCopy::shared_with(const link::SourceKey& key) const {
  std::optional<Offset> shared;
  for (const link::Ancestor& one : lineage_) {
    if (key.partition != id_.second || key.cluster_id != one.cluster_id || key.topic != one.topic) continue;
    shared = std::max(shared.value_or(0),
                      key.topic_id == one.topic_id ? one.end(static_cast<size_t>(id_.second)) : 0);
  }
  return shared;
}

Result<Copy::Progress> GatheredCopy::find_progress() {
  const client::TopicInfo* topic = route_.target.topic(subject_.into);
  if (topic == nullptr)
    return fail(Errc::kNotFound, fmt::format("{} has no topic {}", subject_.target, subject_.into));
  TRIBUTARY_ASSIGN(cleanup_, route_.target.cleanup(subject_.into));
  streams_.clear();
  Progress progress;
  for (const client::PartitionInfo& partition : topic->partitions) {
    const PartitionId here{subject_.into, partition.index};
    const bool is_fed = status() == nullptr || status()->partition == partition.index;
    const Result<Log>& now = route_.here.at(here);
    if (!now && is_fed) return tl::unexpected(now.error());
    if (!now) continue;
    GatheredLog& log = route_.gathered.try_emplace(here, route_.target, here).first->second;
    TRIBUTARY_TRY(log.follow(*now, is_fed));
    for (const auto& [key, last] : log.last()) {
      const auto shared = shared_with(key);
      if (shared) streams_.push_back({&log, last, *shared});
      if (shared.value_or(0) == 0) continue;
      progress.reached = std::max(progress.reached, streams_.back().read().until);
      progress.began = std::min(progress.began, last.omitted.began);
      progress.is_final |= flow_.end == last.done_until;
    }
  }
  progress.steps = progress.reached;
  wait_for_all_readers(progress);
  return progress;
}

// If several partitions share the keys, the source is copied as far as the slowest one has read it.
void GatheredCopy::wait_for_all_readers(Progress& progress) const {
  std::vector<Offset> reached;
  for (const Stream& stream : streams_) {
    const auto readers = static_cast<size_t>(std::max(stream.last.omitted.key_partitions, 0));
    const auto index = static_cast<size_t>(stream.log->id().second);
    if (stream.shared == 0 || readers < 2 || readers > link::kMostReplayCopies || index >= readers) continue;
    reached.resize(readers);
    reached[index] = std::max(reached[index], stream.read().until);
  }
  if (reached.empty()) return;
  progress.is_final &= std::ranges::min(reached) == progress.reached;
  progress.reached = std::ranges::min(reached);
  progress.steps = std::accumulate(reached.begin(), reached.end(), Offset{0});
}

// Returns an offset here near which the source's record may be.
Offset GatheredCopy::hint_for(Offset offset) const {
  const auto hour = std::ranges::upper_bound(log_.hours, offset, {},
                                             [](const Log::Hour& one) { return one.offsets.until; });
  return hour == log_.hours.end() ? INT64_MAX : beginning_here(*hour).value_or(INT64_MAX);
}

// A position has the last ranges. The one before the first of them has the earlier ones.
Status GatheredCopy::check_missed(const Stream& stream) {
  const link::SourceKey& key = stream.last.source;
  if (stream.shared == 0 && route_.scope.from) return {};
  if (stream.last.kept_before < 0 && flow_.lost == link::Lost::kGap && reach().from < log_.start)
    report(Kind::kUnchecked, Stage::kLink, {reach().from, log_.start},
           "the link may have skipped deleted records before version 0.3.0, which began to record the gaps; "
           "choose a later time range with --from");
  std::vector<Range> missed = as_ranges(stream.last.omitted.missed);
  for (size_t known = missed.size(); known >= kRangesInPosition && missed.front().from > reach().from;) {
    TRIBUTARY_ASSIGN(const auto crossing,
                     stream.log->find(key, missed.front().from, stream.log->range().until));
    std::vector<Range> earlier =
        crossing.before ? as_ranges(crossing.before->omitted.missed) : std::vector<Range>{};
    std::erase_if(earlier, [&](const Range& range) { return range.from >= missed.front().from; });
    known = earlier.size();
    missed.insert(missed.begin(), earlier.begin(), earlier.end());
  }
  Subject subject = subject_;
  subject.cluster_id = key.cluster_id;
  subject.topic = key.topic;
  subject.topic_id = key.topic_id;
  const Range wanted{reach().from, route_.scope.until && stream.shared > 0 ? reach().until : INT64_MAX};
  for (const Range& range : missed) {
    for (const Range& part : without(range.within(wanted), as_ranges(stream.last.omitted.repeated))) {
      if (!missed_.emplace(key, part.from, part.until).second) continue;
      route_.audit.findings.push_back({Kind::kMissing, Stage::kLink, subject, part,
                                       "the source deleted these records before the link could read them"});
      note_missed(part);
    }
  }
  return {};
}

// Without the records, a range that was read twice is doubled only if both copies are here, by one filter.
Status GatheredCopy::check_repeated(const Stream& stream) {
  const std::vector<Range> repeated = as_ranges(stream.last.omitted.repeated);
  read_again_.insert(read_again_.end(), repeated.begin(), repeated.end());
  if (route_.scope.is_deep) return {};
  const char* const unsure = "the link has read these offsets twice; --deep lists the duplicated records";
  for (const Stream& other : streams_) {
    const Range both = stream.read().within(other.read()).within(log_.span);
    const bool may_overlap = other.log != stream.log ? stream.last.omitted.key_partitions == 0
                                                     : other.last.rewind != stream.last.rewind;
    if (&other < &stream && may_overlap && !both.empty())
      report(Kind::kUnchecked, Stage::kLink, both, unsure);
  }
  if (repeated.empty()) return {};
  TRIBUTARY_ASSIGN(const auto* head, stream.log->head());
  Range held = log_.span.within({0, stream.read().until});
  if (const auto first = head->first.find(stream.last.source); first != head->first.end()) {
    if (first->second.rewind == stream.last.rewind) return {};
    held = held.within({first->second.first, INT64_MAX});
  }
  const bool is_plain =
      rules_.filter_id == 0 && !cleanup_.is_compacted && stream.last.omitted.older_than == 0;
  for (const Range& range : repeated) {
    if (range.within(held).empty()) continue;
    const bool is_short = stream.log->range().size() <= kQuickOffsets;
    const auto compare_records = [this](Ledger& ledger) { return compare(ledger); };
    const Finding rest{is_plain ? Kind::kDoubled : Kind::kUnchecked, Stage::kLink, subject_,
                       range.within(held),
                       is_plain ? "the link has read these records twice after a rewind" : unsure};
    if (is_short) TRIBUTARY_TRY(examine(range.within(held), compare_records, rest));
    if (!is_short) route_.audit.findings.push_back(rest);
  }
  return {};
}

Status GatheredCopy::count_kept(const Stream& stream, Offset held_from) {
  if (stream.last.kept_before < 0 || stream.last.rewind != 0 || cleanup_.is_compacted) return {};
  const Range read = stream.read();
  std::map<Offset, int64_t> counts{{read.from, 0}, {stream.last.next, kept_below(stream.last, INT64_MAX)}};
  const auto count_below = [&](Offset offset) -> Result<int64_t> {
    if (const auto known = counts.find(offset); known != counts.end()) return known->second;
    TRIBUTARY_ASSIGN(const auto crossing, stream.log->find(stream.last.source, offset, hint_for(offset)));
    return counts[offset] = kept_below(crossing.behind.value_or(stream.last), offset);
  };
  for (Tally& tally : tallies_) {
    const Range part = tally.offsets.within(read);
    int64_t held = 0;
    if (!part.within({held_from, INT64_MAX}).empty()) {
      TRIBUTARY_ASSIGN(const int64_t before, count_below(std::max(part.from, held_from)));
      TRIBUTARY_ASSIGN(const int64_t behind, count_below(part.until));
      if (before < 0 || behind < before) continue;
      held = behind - before;
    }
    tally.held = tally.held.value_or(0) + held;
    if (part.empty() || part.from >= held_from) tally.kept = tally.kept.value_or(0) + held;
  }
  return {};
}

// A topic knows only its last ancestors, and the last position names even fewer; --deep reads the earlier
// positions too. Reports the offsets from `from` on that may be of the others, and returns where the known
// positions take over.
Offset GatheredCopy::check_unrelated(Offset from) {
  std::vector<Range> known;
  for (const Stream& stream : streams_) {
    if (stream.shared > 0) known.push_back(stream.read());
  }
  if (known.empty()) return from;
  const bool needs_deep =
      !route_.scope.is_deep && lineage_.size() > 1 && flow_.start.kind == link::StartAt::Kind::kEarliest;
  const bool is_cut_short = needs_deep || lineage_.size() >= link::kMostAncestors;
  const Offset first_known = std::max(from, began());
  for (const Range& part : without(judged().within({is_cut_short ? from : first_known, INT64_MAX}), known))
    report(Kind::kUnchecked, Stage::kLink, part,
           fmt::format(
               "the source topic has been replaced too often to trace these offsets; {}verify only later "
               "records with --from",
               needs_deep ? "try --deep, or " : ""));
  return is_cut_short ? first_known : from;
}

Result<Range> GatheredCopy::check_offsets() {
  TRIBUTARY_ASSIGN(rules_, link::GatherFlow::make(flow_));
  Range deleted{flow_.start.kind == link::StartAt::Kind::kEarliest ? 0 : INT64_MAX, 0};
  for (const Stream& stream : streams_) {
    TRIBUTARY_TRY(check_missed(stream));
    if (stream.shared == 0) continue;
    TRIBUTARY_TRY(check_repeated(stream));
    if (cleanup_.is_compacted) continue;
    TRIBUTARY_ASSIGN(const auto* head, stream.log->head());
    const auto first = head->first.find(stream.last.source);
    const bool has_lost = first != head->first.end() && first->second.kept_before != 0;
    TRIBUTARY_TRY(count_kept(stream, has_lost ? first->second.first : 0));
    deleted.from = std::min(deleted.from, stream.last.omitted.began);
    if (!has_lost) continue;
    deleted.until = std::max(deleted.until, std::min(first->second.first, stream.shared));
    nameless_ = head->nameless;
    omitted_at_head_ = first->second.omitted;
  }
  // The flow may have had another start when the link began, and the target may have been a mirror before.
  if (deleted.from == 0 && began() != INT64_MAX && !cleanup_.is_compacted)
    deleted.until = std::max(deleted.until, began());
  deleted.from = std::max(deleted.from, check_unrelated(common_end(route_.target.lineage(subject_.into))));
  return deleted;
}

// Returns whether the flow, as it is defined now, must have kept the reader's record.
Result<bool> GatheredCopy::is_wanted(const Record& record, const RecordReader& reader,
                                     const link::Omissions& omitted) {
  const bool may_be_dead_letter =
      flow_.unparsable == link::Unparsable::kDeadLetter && record.view.size > cleanup_.max_message_bytes / 2;
  const bool is_too_old = record.base_offset < omitted.older_until && record.time < omitted.older_than;
  if (may_be_dead_letter || is_too_old || reader.has_passed(route_.target.place().id)) return false;
  if (!rules_.filter) return true;
  const link::TopicSchemas schemas = {&route_.source.session().catalog(), id_.first};
  const link::Verdict verdict =
      rules_.filter->evaluate({&record.view, record.time, id_.second, record.offset, {}, schemas}, scratch_);
  if (verdict == link::Verdict::kUndecided) return tl::unexpected(scratch_.why_undecided());
  return verdict == link::Verdict::kKeep;
}

// The log can begin within a batch. Its remaining records are the last ones with their content.
Status GatheredCopy::owe_deleted(Range range, Ledger& ledger) {
  std::map<uint32_t, std::deque<Offset>> remaining;
  RecordReader reader = read_source();
  TRIBUTARY_TRY(reader.for_each(range, [&](const Record& record) -> Status {
    ledger.note(record.offset);
    TRIBUTARY_ASSIGN(const bool is_owed, is_wanted(record, reader, omitted_at_head_));
    if (!is_owed) return {};
    ledger.owe(record.offset, Debt::kDeleted);
    const uint32_t digest = digest_of(record.view);
    if (!nameless_.contains(digest)) return {};
    remaining[digest].push_back(record.offset);
    if (remaining[digest].size() > nameless_.count(digest)) remaining[digest].pop_front();
    return {};
  }));
  for (const auto& [digest, offsets] : remaining) {
    for (const Offset offset : offsets) ledger.see(offset);
  }
  return {};
}

// Judges the source's records since the position before. The kept ones are in the batch from `first_delta`
// on.
Status GatheredCopy::compare_part(const SourcePosition& position, int64_t first_delta, Walk& walk) {
  const auto found = walk.before.find(position.source);
  const SourcePosition* before = found == walk.before.end() ? nullptr : &found->second;
  const Range read{before != nullptr ? std::min(before->next, position.first) : position.first,
                   std::min(position.next, *shared_with(position.source))};
  // Older versions name the filter only with records.
  const bool knows_filter =
      position.filter == rules_.filter_id && (position.kept_before >= 0 || !position.kept.empty());
  const bool has_hole =
      before != nullptr && before->kept_before >= 0 && position.kept_before > kept_below(*before, INT64_MAX);
  const bool knows_epoch = position.source.topic_id == subject_.topic_id && position.epoch != kNoLeaderEpoch;
  auto run = position.kept.begin();
  TRIBUTARY_TRY(walk.source.for_each(read.within(walk.ledger.window()), [&](const Record& record) -> Status {
    walk.ledger.note(record.offset);
    const int32_t readers = position.omitted.key_partitions;
    if (readers > 1 && link::place_by_key(record.view, readers, id_.second) != walk.partition) return {};
    for (; run != position.kept.end() && run->first + run->count <= record.offset; ++run)
      first_delta += run->count;
    Debt debt = has_hole ? Debt::kAbsent : Debt::kNotKept;
    if (run != position.kept.end() && run->first <= record.offset) {
      const int64_t delta = first_delta + record.offset - run->first;
      const auto copy = std::ranges::lower_bound(walk.records, delta, {}, &wire::RecordView::offset_delta);
      if (copy == walk.records.end() || copy->offset_delta != delta) return {};  // compacted
      wire::RecordView original = record.view;
      if (has_same_key(*copy, original, position)) original.key = copy->key;
      if (is_copy(*copy, original)) return walk.ledger.see(record.offset), Status{};
      debt = Debt::kDiffers;  // unless it is the tombstone for a value that the filter does not want
    } else if (cleanup_.is_compacted) {
      return {};
    }
    TRIBUTARY_ASSIGN(const bool is_owed,
                     knows_filter ? is_wanted(record, walk.source, position.omitted) : false);
    if (is_owed)
      walk.ledger.owe(record.offset, knows_epoch && record.epoch > position.epoch ? Debt::kReplaced : debt);
    return {};
  }));
  walk.before[position.source] = position;
  return {};
}

// A link that has gone back can pay a debt later, so only a walk without debts ends early.
Status GatheredCopy::walk_through(GatheredLog& log, Offset from, Ledger& ledger) {
  const bool is_rewound =
      std::ranges::any_of(streams_, [](const Stream& one) { return one.last.rewind != 0; });
  const bool may_end_early = !is_rewound && ledger.window().until < log_.stable;
  Walk walk{ledger, read_source(), log.id().second};
  PositionReader reader = log.read(from);
  for (Offset log_start = 0;;) {
    TRIBUTARY_ASSIGN(const auto entry, reader.next());
    if (!entry) return {};
    if (std::exchange(log_start, reader.batches().log_start()) < reader.batches().log_start())
      walk.before.clear();
    walk.records.clear();
    int64_t delta = 0;
    for (const SourcePosition& position : entry->sources) {
      const int64_t first_delta = std::exchange(delta, delta + position.kept_count());
      const Offset shared = shared_with(position.source).value_or(0);
      if (shared == 0) continue;
      if (entry->data && walk.records.empty())
        TRIBUTARY_TRY(read_records(*entry->data, walk.scratch, walk.records));
      TRIBUTARY_TRY(compare_part(position, first_delta, walk));
      if (may_end_early && !ledger.has_debts() && std::min(position.next, shared) >= ledger.window().until)
        return {};
    }
  }
}

Status GatheredCopy::compare(Ledger& ledger) {
  std::map<GatheredLog*, Offset> beginnings;
  for (const Stream& stream : streams_) {
    if (stream.shared == 0) continue;
    const Range all = stream.log->range();
    Offset& from = beginnings.try_emplace(stream.log, all.until).first->second;
    if (stream.last.rewind != 0 || cleanup_.is_compacted || ledger.window().from <= stream.read().from)
      from = all.from;
    if (from == all.from || stream.shared <= ledger.window().from) continue;
    TRIBUTARY_ASSIGN(const auto crossing, stream.log->find(stream.last.source, ledger.window().from,
                                                           hint_for(ledger.window().from)));
    from = std::min(from, crossing.at);
  }
  for (const auto& [log, from] : beginnings) TRIBUTARY_TRY(walk_through(*log, from, ledger));
  return {};
}

Status GatheredCopy::compare_deletions() {
  if (!cleanup_.is_compacted || flow_.end) return {};
  TRIBUTARY_ASSIGN(const Cleanup there, route_.source.cleanup(id_.first));
  std::map<GatheredLog*, Offset> reached;
  for (const Stream& stream : streams_) {
    if (stream.shared > 0) reached[stream.log] = std::max(reached[stream.log], stream.read().until);
  }
  for (const auto& [log, until] : reached) {
    const auto shared = [this](const link::SourceKey& key) { return shared_with(key).value_or(0); };
    TRIBUTARY_ASSIGN(const auto erased, find_erased_keys({*log, route_.source, id_, shared,
                                                          rules_.filter ? &*rules_.filter : nullptr, until,
                                                          there.is_compacted && !there.expires_after_ms}));
    if (erased.empty()) continue;
    const std::string reason = fmt::format(
        "the source has deleted keys that {}-{} still serves, at its offsets {}{}; write their tombstones "
        "again",
        log->id().first, log->id().second,
        fmt::join(std::span(erased).first(std::min<size_t>(erased.size(), 20)), ", "),
        erased.size() > 20 ? " and more" : "");
    route_.audit.findings.push_back(
        {Kind::kMissing, Stage::kCentre, subject_, {}, reason, std::ssize(erased)});
  }
  return {};
}

}  // namespace

std::unique_ptr<Copy> make_gathered_copy(Route& route, const link::FlowDefinition& flow, Subject subject,
                                         Log log) {
  return std::make_unique<GatheredCopy>(route, flow, std::move(subject), std::move(log));
}

}  // namespace tributary::audit
