#include "copy.h"

namespace tributary::audit {

Copy::Copy(Route& route, const link::FlowDefinition& flow, Subject subject, Log log)
    : route_(route),
      flow_(flow),
      subject_(std::move(subject)),
      id_(subject_.topic, subject_.partition),
      log_(std::move(log)) {}

void Copy::look() {
  const auto found = find_progress();
  obstacle_ = found ? "" : found.error().message;
  if (!found) return;
  reached_ = found->reached < 0 ? first_owed() : found->reached;
  is_final_ = found->is_final;
  began_ = found->began;
  progress_ = found->steps;
  first_progress_ = std::min(first_progress_, progress_);
}

const link::Generation* Copy::generation() const {
  const auto account = route_.accounts.topics.find(account_name());
  if (account == route_.accounts.topics.end()) return nullptr;
  const link::Generation& last = account->second.generations.back();
  return last.topic_id == subject_.topic_id ? &last : nullptr;
}

Offset Copy::common_end(const link::Lineage& lineage) const {
  const auto index = static_cast<size_t>(id_.second);
  const auto ends = link::common_ends(route_.source.lineage(id_.first), lineage, index + 1);
  return ends ? ends->back() : -1;
}

Offset Copy::first_owed() const {
  const Offset seen = generation() != nullptr ? generation()->start_of(static_cast<size_t>(id_.second)) : -1;
  const bool counts = seen >= 0 && flow_.start.kind == link::StartAt::Kind::kEarliest && !flow_.archive;
  return counts ? std::min(seen, log_.start) : log_.start;
}

// A topic that is newer than its flow is owed from its first record on.
void Copy::check_late_start() {
  const link::Generation* own = generation();
  if (own == nullptr || own->late_ms == 0 || route_.accounts.waiver.covers(own->late_ms)) return;
  const Range early = reach().within({0, std::min(began_, own->start_of(static_cast<size_t>(id_.second)))});
  if (early.empty()) return;
  report(Kind::kMissing, Stage::kLink, early,
         "the source deleted these records before the link first saw the topic");
  note_missed(early);
}

const ops::LinkPartition* Copy::status() const {
  const auto found = std::ranges::find_if(route_.status.partitions, [this](const ops::LinkPartition& one) {
    return one.topic == subject_.into && one.source_topic == id_.first && one.source_partition == id_.second;
  });
  return found == route_.status.partitions.end() ? nullptr : &*found;
}

void Copy::add_times(std::map<PartitionId, std::set<TimestampMs>>& times) const {
  const auto here = route_.here.find(id_here());
  if (here == route_.here.end() || !here->second) return;
  for (const Log::Hour& hour : log_.hours) times[here->first].insert(hour.time);
}

std::optional<Offset> Copy::beginning_here(const Log::Hour& hour) const {
  const auto found = route_.found_here.find({id_here(), hour.time});
  return found == route_.found_here.end() ? std::nullopt : std::optional(found->second);
}

bool Copy::is_waited_for() const {
  const ops::LinkPartition* partition = status();
  const bool needs_operator =
      route_.status.state == "paused" ||
      (partition != nullptr && (partition->state == "failed" || partition->state == "paused"));
  return !needs_operator && (!obstacle_.empty() || (!is_final_ && reached_ < log_.span.until));
}

std::string Copy::standstill() const {
  const auto with_reason = [](std::string_view what, const auto& one) {
    return fmt::format("the {} is {}{}{}", what, one.state, one.reason.empty() ? "" : ": ", one.reason);
  };
  const ops::LinkPartition* partition = status();
  if (partition != nullptr && !partition->reason.empty()) return with_reason("partition", *partition);
  const auto refused = std::ranges::find(route_.status.topics, subject_.into, &ops::LinkTopic::name);
  if (refused != route_.status.topics.end()) return refused->reason;
  if (route_.status.state != "running") return with_reason("link", route_.status);
  return fmt::format("see 'tributary link describe {}'", subject_.link);
}

void Copy::report(Kind kind, Stage stage, Range offsets, std::string reason) {
  route_.audit.findings.push_back({kind, stage, subject_, offsets, std::move(reason)});
}

void Copy::note_missed(Range offsets) {
  const auto tally = std::ranges::upper_bound(tallies_, offsets.from, {},
                                              [](const Tally& one) { return one.offsets.until; });
  if (tally != tallies_.end()) tally->missed += offsets.size();
}

// A link compares its source with its copy only while it runs. The source's end is read after the link's
// position, so it is lower only if records were lost there.
Status Copy::check_source_is_the_same() {
  constexpr Offset kLastOffsets = 100;
  const ops::LinkPartition* partition = status();
  const bool is_copying = partition != nullptr && partition->reason.empty() &&
                          (partition->state == "mirroring" || partition->state == "gathering");
  if (is_final_) return {};
  if (reached_ > log_.end) {
    const Logs now = route_.source.logs({id_.first});
    TRIBUTARY_ASSIGN(const Log log, Result<Log>(now.at(id_)));
    if (log.end < reached_)
      return fail(Errc::kBusy,
                  fmt::format("the source's log ends at offset {}, but the link has read up to {}; {}",
                              log.end, reached_, standstill()));
  }
  const Range last = judged().within({reached_ - kLastOffsets, reached_});
  if (is_copying || route_.scope.is_deep || last.empty()) return {};
  Ledger ledger(last);
  TRIBUTARY_TRY(compare(ledger));
  return ledger.has_debts()
             ? fail(Errc::kBusy,
                    "the source's records differ from those that the link has read; --deep lists them")
             : Status{};
}

// The offsets that the link has not passed.
void Copy::check_rest() {
  if (is_final_) return;
  if (!route_.scope.until) route_.audit.lag += Range{std::max(log_.stable, reached_), log_.end}.size();
  const Range rest = reach().within({reached_, INT64_MAX});
  const ops::LinkPartition* partition = status();
  const bool has_failed = partition != nullptr && partition->state == "failed";
  if (!has_failed && (rest.empty() || (has_moved() && is_waited_for()))) {
    route_.audit.lag += rest.size();
    return;
  }
  const Range gone = flow_.archive ? Range{} : rest.within({0, log_.start});
  if (!gone.empty()) {
    report(Kind::kMissing, Stage::kLink, gone,
           "the source has deleted these records, and the link has not read them");
    note_missed(gone);
  }
  const Range waiting{gone.empty() ? rest.from : gone.until, rest.until};
  if (gone.empty() || !waiting.empty())
    report(Kind::kUnchecked, Stage::kLink, waiting, "the link is stalled; " + standstill());
}

// Retention deletes no record that is younger than it. A mirror also follows the start of its source, which
// is therefore read after that of the target.
Result<Range> Copy::not_expired(Range deleted) {
  constexpr TimestampMs kClockSkewMs = 60'000;
  deleted = deleted.within(judged());
  if (deleted.empty() || cleanup_.expires_after_ms == 0) return Range{};
  TRIBUTARY_ASSIGN(const Offset start, route_.source.look_up(id_, ops::kEarliest));
  deleted.from = std::max(deleted.from, start);
  if (!cleanup_.expires_after_ms) return deleted;
  const TimestampMs oldest = route_.source.session().now() - *cleanup_.expires_after_ms + kClockSkewMs;
  TRIBUTARY_ASSIGN(const Offset young, route_.source.look_up(id_, std::max<TimestampMs>(oldest, 0)));
  return young < 0 ? Range{} : deleted.within({young, INT64_MAX});
}

Status Copy::owe_all(Range range, Debt debt, Ledger& ledger) {
  return read_source().for_each(range, [&](const Record& record) -> Status {
    ledger.owe(record.offset, debt);
    return {};
  });
}

void Copy::add(const Ledger& ledger) {
  std::ranges::move(
      ledger.findings(subject_, Stage::kLink, "the link has copied these records more than once"),
      std::back_inserter(route_.audit.findings));
}

Status Copy::examine(Range range, const std::function<Status(Ledger&)>& owe, Finding rest) {
  Ledger ledger(range.within({0, range.from + kQuickOffsets}));
  TRIBUTARY_TRY(owe(ledger));
  add(ledger);
  rest.offsets = {ledger.window().until, range.until};
  if (!rest.offsets.empty()) route_.audit.findings.push_back(std::move(rest));
  return {};
}

Status Copy::check_passed() {
  constexpr Offset kWindow = 1 << 24;
  TRIBUTARY_ASSIGN(cleanup_, route_.target.cleanup(subject_.into));
  TRIBUTARY_ASSIGN(const Range before_start, check_offsets());
  TRIBUTARY_ASSIGN(const Range deleted, not_expired(before_start));
  const auto owe = [&](Ledger& ledger) { return owe_deleted(deleted.within(ledger.window()), ledger); };
  if (!route_.scope.is_deep) {
    Finding rest = finding_of(Debt::kDeleted, subject_, {});
    if (flow_.mode == link::FlowMode::kGather) {
      rest.kind = Kind::kUnchecked;
      rest.reason += "; --deep lists the records";
    }
    for (const Range& part : without(deleted, read_again_)) TRIBUTARY_TRY(examine(part, owe, rest));
    return {};
  }
  for (Range rest = judged(); !rest.empty(); rest.from += kWindow) {
    Ledger ledger(rest.within({0, rest.from + kWindow}));
    TRIBUTARY_TRY(owe(ledger));
    TRIBUTARY_TRY(compare(ledger));
    add(ledger);
    for (Tally& tally : tallies_) ledger.add_to(tally);
  }
  return compare_deletions();
}

void Copy::check() {
  if (!obstacle_.empty())
    return report(Kind::kUnchecked, Stage::kLink, reach(), fmt::format("{}; {}", obstacle_, standstill()));
  for (const Log::Hour& hour : log_.hours)
    tallies_.push_back({subject_, archive::floor_to_hour(hour.time, {}), hour.offsets,
                        hour.offsets.within(judged()).size()});
  check_late_start();
  if (const Status checked = check_passed().and_then([this] { return check_source_is_the_same(); }); !checked)
    report(Kind::kUnchecked, Stage::kCentre, judged(), checked.error().message);
  check_rest();
  std::ranges::move(tallies_, std::back_inserter(route_.audit.flows));
}

}  // namespace tributary::audit
