// A mirror has the source's records at the same offsets, or shifted ones, so its start and its end say what
// it has. A promoted mirror has them up to where it has left its source.

#include "copy.h"
#include "tributary/link/start_points.h"

namespace tributary::audit {
namespace {

class MirrorCopy final : public Copy {
 public:
  using Copy::Copy;

 private:
  Result<Progress> find_progress() override;
  Result<Offset> beginning();
  void check_gaps(Offset start);
  void check_unrecorded_gaps(Offset start);
  Status compare_hours(Range held);
  Status compare_last_transactions();
  Result<Range> check_offsets() override;
  Status owe_deleted(Range range, Ledger& ledger) override { return owe_all(range, Debt::kDeleted, ledger); }
  Status compare(Ledger& ledger) override;

  const PartitionId id_here_{subject_.into, id_.second};
  Log here_;
  link::OffsetShifts shifts_;
  std::optional<Offset> left_at_;  // if it is promoted
};

Result<Copy::Progress> MirrorCopy::find_progress() {
  using State = link::MirrorTopicState;
  const auto obstacle = [this](std::string_view why) {
    return fail(Errc::kNotFound, fmt::format("{} in {} {}", subject_.into, subject_.target, why));
  };
  const client::TopicInfo* topic = route_.target.topic(subject_.into);
  const link::MirrorTopic* record = route_.target.mirror(subject_.into);
  if (topic == nullptr) return obstacle("does not exist");
  if (record == nullptr || record->link != subject_.link || !record->describes(topic->id))
    return obstacle("is not a mirror of this link");
  if (record->state == State::kReturning || record->state == State::kRejoining ||
      record->state == State::kDetaching)
    return obstacle(fmt::format("is {}", link::name_of(record->state)));
  const bool is_promoted = record->state == State::kPromoted;
  const bool has_no_ids = record->topic_id.is_zero() && record->topic == id_.first;
  const Offset fork =
      has_no_ids ? INT64_MAX : common_end(link::descend({"", "", record->topic_id}, record->ancestors));
  if (fork < 0) return obstacle("is a copy of a different topic than the one that the source has now");
  if (route_.here.contains(id_here_)) {
    TRIBUTARY_ASSIGN(here_, Result<Log>(route_.here.at(id_here_)));
  } else if (!is_promoted) {
    return obstacle("does not have the partition");
  }
  shifts_ = record->shifts_of(id_.second);
  if (!is_promoted && here_.end == 0) return Progress{};
  if (!is_promoted)
    return Progress{std::min(shifts_.there(here_.stable), fork), here_.end, false,
                    shifts_.there(here_.start)};

  if (std::ranges::count(record->ends, -1) > 0) return obstacle("was promoted at unknown offsets");
  left_at_ = std::min(shifts_.there(link::common_end(*record, id_.second)), fork);
  // After a failback, the source has copied this topic in turn.
  const Offset copied_back = common_end(route_.target.lineage(subject_.into));
  if (copied_back > *left_at_ || (!shifts_.all.empty() && copied_back > shifts_.all.front().from)) {
    left_at_ = copied_back;
    shifts_ = {};
  }
  return Progress{std::min(*left_at_, shifts_.there(here_.stable)), here_.end, true};
}

// Returns the first offset that the flow takes. INT64_MAX: not known.
Result<Offset> MirrorCopy::beginning() {
  using Start = link::StartAt::Kind;
  if (flow_.start.kind == Start::kTime)
    return route_.source.look_up(id_, flow_.start.time_ms).map([](Offset at) {
      return at < 0 ? INT64_MAX : at;
    });
  if (flow_.start.kind != Start::kLatest) return 0;
  const ops::Json noted = read_json<ops::Json>(route_.target.setting(
      fmt::format("{}{}.{}.{}", link::kStartConfigPrefix, subject_.link, flow_.name, id_.first)));
  const ops::Json ends = noted.is_object() ? noted.value("ends", ops::Json()) : ops::Json();
  const auto index = static_cast<size_t>(id_.second);
  const bool is_known = ends.is_array() && index < ends.size() && ends[index].is_number_unsigned();
  return is_known ? ends[index].get<Offset>() : INT64_MAX;
}

void MirrorCopy::check_gaps(Offset start) {
  const link::MirrorGaps gaps = route_.accounts.gaps_of(account_name(), id_.second);
  if (gaps.spans.empty() &&
      (!route_.accounts.topics.contains(account_name()) || (status() && status()->lost > 0)))
    return check_unrecorded_gaps(start);
  for (const auto& [from, until] : gaps.spans) {
    const Range skipped = Range{from, until}.within(reach());
    if (skipped.empty()) continue;
    const bool is_exact = from >= gaps.merged_until;
    report(is_exact ? Kind::kMissing : Kind::kUnchecked, Stage::kLink, skipped,
           is_exact ? "the source deleted these records before the link could read them"
                    : "the mirror has skipped some of these offsets; there are too many gaps to list");
    if (is_exact) note_missed(skipped);
  }
}

// A gap may be older than the mirror's account, or newer than what this audit has read of it.
void MirrorCopy::check_unrecorded_gaps(Offset start) {
  if (status() != nullptr && status()->lost > 0)
    return route_.audit.findings.push_back({Kind::kMissing,
                                            Stage::kLink,
                                            subject_,
                                            {},
                                            "the mirror has skipped offsets that the source did not have; "
                                            "the broker log of its partition leader lists them",
                                            status()->lost});
  const client::PartitionInfo* partition = route_.target.topic(subject_.into)->find(id_.second);
  const Range unknown = Range{0, std::min(start, log_.start)}.within(reach());
  if (flow_.lost == link::Lost::kGap && !unknown.empty() && partition != nullptr && partition->epoch > 0)
    report(Kind::kUnchecked, Stage::kLink, unknown,
           "both clusters have deleted these records, and an earlier leader of the mirror may have skipped "
           "some; choose a later time range with --from");
}

// Both logs must have the first record of an hour at the same offset.
Status MirrorCopy::compare_hours(Range held) {
  TRIBUTARY_ASSIGN(const Cleanup source, route_.source.cleanup(id_.first));
  if (route_.scope.is_deep || source.is_compacted || cleanup_.is_compacted || !shifts_.all.empty()) return {};
  for (const Log::Hour& hour : log_.hours) {
    const Offset first = hour.offsets.from;
    if (hour.offsets.empty() || !held.contains(first) || first == std::max(held.from, log_.start)) continue;
    const Offset found = beginning_here(hour).value_or(-1);
    if (found == first || (found >= 0 && found < log_.start)) continue;
    const Finding rest{Kind::kUnchecked,
                       Stage::kCentre,
                       subject_,
                       {},
                       "the hour starts at a different offset in the target; --deep lists the records"};
    TRIBUTARY_TRY(
        examine(hour.offsets.within(judged()), [this](Ledger& ledger) { return compare(ledger); }, rest));
  }
  return {};
}

// A promotion aborts the transactions that are open, and the source may have committed them.
Status MirrorCopy::compare_last_transactions() {
  if (route_.scope.is_deep || !left_at_) return {};
  const Offset marker = shifts_.behind(*left_at_);
  if (marker <= here_.start || marker >= here_.stable) return {};
  BatchReader batches(route_.target, id_here_, {marker, marker + 1}, ops::Isolation::kReadCommitted);
  TRIBUTARY_TRY(batches.next());
  if (batches.first_aborted() >= marker) return {};
  const Range open = Range{shifts_.there(batches.first_aborted()), *left_at_}.within(judged());
  if (open.empty()) return {};
  const Finding rest{
      Kind::kUnchecked,
      Stage::kCentre,
      subject_,
      {},
      "the promotion aborted transactions that the source may have committed; --deep lists the records"};
  return examine(open, [this](Ledger& ledger) { return compare(ledger); }, rest);
}

Result<Range> MirrorCopy::check_offsets() {
  const Offset start = shifts_.there(here_.start);
  const Range held = judged().within({start, INT64_MAX});
  TRIBUTARY_ASSIGN(const Offset first, beginning());
  for (Tally& tally : tallies_) {
    tally.kept = tally.offsets.within(judged()).within({std::min(first, start), INT64_MAX}).size();
    tally.held = tally.offsets.within(held).size();
  }
  check_gaps(start);
  TRIBUTARY_TRY(compare_hours(held));
  TRIBUTARY_TRY(compare_last_transactions());
  if (const Range rest = reach().within({left_at_.value_or(INT64_MAX), INT64_MAX}); !rest.empty()) {
    if (rest.from < log_.start)
      route_.audit.findings.push_back(finding_of(Debt::kNotCopied, subject_, rest.within({0, log_.start})));
    const auto owe = [this](Ledger& ledger) { return owe_all(ledger.window(), Debt::kNotCopied, ledger); };
    TRIBUTARY_TRY(examine(rest.within(log_.span), owe, finding_of(Debt::kNotCopied, subject_, {})));
  }
  return Range{first, start};
}

// The cleaner of the mirror may be ahead of that of the source.
Status MirrorCopy::compare(Ledger& ledger) {
  RecordReader mirror(route_.target, id_here_, here_.stable);
  const Range range = ledger.window().within({shifts_.there(here_.start), INT64_MAX});
  return read_source().for_each(range, [&](const Record& record) -> Status {
    const Offset here = shifts_.here(record.offset);
    TRIBUTARY_ASSIGN(const Record* copy, mirror.first_in({here, here + 1}));
    ledger.note(record.offset);
    if (copy != nullptr && copy->time == record.time && is_copy(copy->view, record.view)) {
      ledger.see(record.offset);
    } else if (copy != nullptr || (!cleanup_.is_compacted && here >= mirror.log_start())) {
      ledger.owe(record.offset, copy != nullptr ? Debt::kDiffers : Debt::kAbsent);
    }
    return {};
  });
}

}  // namespace

std::unique_ptr<Copy> make_mirror_copy(Route& route, const link::FlowDefinition& flow, Subject subject,
                                       Log log) {
  return std::make_unique<MirrorCopy>(route, flow, std::move(subject), std::move(log));
}

}  // namespace tributary::audit
