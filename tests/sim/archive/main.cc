// archive_sim [--planted all], and what seeds.h says.
//
// Three replicas with real logs lead in any order, also with logs that others had replaced. Leaders append,
// upload with the broker's own code, delete on their disks what is uploaded, hide records, write hourly files
// and let objects expire. They crash between any two of these steps, and between any two requests to the
// store. Somebody deletes objects whose records the leader still has.
//
// Consumers, restores and hourly files always get the last leader's records. When an interval ends, all
// records are uploaded. A comparison with the log finds each deleted object, and no other gap. Hourly
// files wait at a gap, and neither their progress nor _SUCCESS promises a record that is in no file.
//
// Each seed also runs the transactions of transactions.h.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <ranges>
#include <set>

#include "sim/archive/hourly.h"
#include "sim/archive/leader.h"
#include "sim/archive/store.h"
#include "sim/archive/transactions.h"
#include "sim/seeds.h"
#include "tributary/archive/expiry.h"
#include "tributary/archive/span_reader.h"
#include "tributary/archive/succession.h"
#include "tributary/archive/verification.h"

namespace tributary::archive {
namespace {

using test::Numbers;
using test::numbers_in;
using Transactions = test::SimulatedTransactions;

const PartitionAddress kPlace{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};
constexpr uint64_t kUsualSeeds = 150;

enum class Planted : uint8_t {
  kNothing,
  kNameUsedTwice,
  kDeletionBeforeCommit,
  kOffsetFromMemory,
  kEpochsNotMarked,
  kDeletionInEveryLog,
  kExpiryBeforeFiles,
  kRepairLeftOut,
  kBacklogIgnored,
};

Status violation(std::string_view what, Offset offset) {
  return fail(Errc::kCorruption, fmt::format("offset {} {}", offset, what));
}

class Leaders {
 public:
  Leaders(uint64_t seed, Planted planted, bool is_traced = false)
      : random_(seed), planted_(planted), is_hourly_(seed % 2 == 0), is_traced_(is_traced) {
    bucket_.set_page(seed % 3 == 0 ? 4 : 1000);
    target_.options.codec = formats::AvroCodec::kNull;
    target_.on_gap = [this](const auto&, const OffsetRange& gap, auto) { reported_gaps_.push_back(gap); };
  }

  Status run() {
    TRIBUTARY_TRY(begin_term());
    for (int i = 0; i < 150; ++i) {
      store_.crash_after(random_.one_in(6) ? random_.below(random_.one_in(2) ? 4 : 12) : UINT64_MAX);
      crashing_files_.crash_after(random_.one_in(6) ? 0 : UINT64_MAX);
      const Status done = step();
      if (is_traced_) trace();
      TRIBUTARY_TRY(!done && done.error().code == Errc::kCancelled ? elect() : done);
      if (is_undecidable()) return {};
      TRIBUTARY_TRY(check_consumer());
    }
    return finish();
  }
  bool is_finished() const { return is_finished_; }

 private:
  // What a leader forgets when it crashes.
  struct Term {
    std::unique_ptr<test::SimulatedLeader> uploader;
    std::unique_ptr<test::SimulatedHourlyTerm> hourly;
  };

  storage::Log& log() const { return leader_->log(); }
  PartitionUpload& upload() const { return term_.uploader->upload(); }
  Epochs epochs() const { return planted_ == Planted::kEpochsNotMarked ? Epochs{} : epochs_of(log()); }
  Offset up_to(Offset most) { return static_cast<Offset>(random_.below(static_cast<uint64_t>(most) + 1)); }

  // Prints the leader's log, and the objects that the last step has added or removed.
  void trace() {
    fmt::print("replica {} leads in epoch {} from offset {}: {}\n", leader_ - replicas_.data(), epoch_,
               log().start_offset(), fmt::join(leader_->history() | std::views::values, " "));
    std::set<std::string> keys;
    for (const auto& [key, content] : bucket_.objects()) {
      keys.insert(key);
      if (traced_keys_.erase(key) == 0) fmt::print("  + {}\n", key);
    }
    for (const std::string& key : std::exchange(traced_keys_, keys)) fmt::print("  - {}\n", key);
  }

  Status step() {
    now_ += 1000;
    const uint64_t choice = random_.below(52);
    if (choice < 15) return append();
    if (choice < 29) return archive();
    if (choice < 30) return catch_up();
    if (choice < 31) return delete_object();
    if (choice < 35) return replicate();
    if (choice < 39) return remove_archived();
    if (choice < 43) return write_files();
    if (choice < 46) return elect();
    if (choice < 48) return expire_old();
    if (choice < 49) return hide();
    if (choice < 51) return mark_hours();
    store_.deliver_late();
    crashing_files_.deliver_late();
    return {};
  }

  Status append() {
    ++versions_[log().end_offset()];
    const uint64_t before = log().size_bytes();
    TRIBUTARY_TRY(leader_->append(++written_));
    appended_at_[written_] = now_;
    upload().on_committed(log().size_bytes() - before);
    return {};
  }

  Status replicate() {
    auto& follower = replicas_.at(random_.below(replicas_.size()));
    return &follower == leader_ ? Status{} : follower.follow(*leader_, log().end_offset() - up_to(2));
  }

  Status elect() {
    const auto remembered = upload().next();
    leader_ = &replicas_.at(random_.below(replicas_.size()));
    ++epoch_;
    TRIBUTARY_TRY(begin_term());
    if (planted_ == Planted::kOffsetFromMemory && !upload().next() && remembered >= log().start_offset())
      upload().on_recorded({{std::min(*remembered, log().end_offset()), {}}});
    return {};
  }

  Status begin_term() {
    TRIBUTARY_TRY(log().begin_epoch(LeaderEpoch{epoch_}));
    const UploadOptions options{.is_tiered = true,
                                .is_hourly = is_hourly_,
                                .object_bytes = random_.one_in(3) ? kObjectBytes : 100 + random_.below(300),
                                .uploads_before_joining = static_cast<int>(random_.below(3))};
    term_ = {};
    term_.uploader = std::make_unique<test::SimulatedLeader>(*leader_, options, random_);
    term_.hourly = std::make_unique<test::SimulatedHourlyTerm>(target_, kPlace, now_);
    return {};
  }

  Status archive() {
    if (random_.one_in(2)) term_.uploader->end_interval();
    return upload_step();
  }

  Status upload_step() {
    TRIBUTARY_ASSIGN(const auto outcome,
                     term_.uploader->step(store_, kPlace, [this](auto& task) { return plant(task); }));
    note_for_files(outcome);
    if (!outcome.object) return {};
    if (planted_ == Planted::kNameUsedTwice) TRIBUTARY_TRY(store_under_first_name(*outcome.object));
    return check_restore(outcome.object->next);
  }

  Status plant(PartitionUpload::Task& task) {
    auto* first = std::get_if<TakeOverTask>(&task);
    auto* records = std::get_if<UploadTask>(&task);
    if (planted_ == Planted::kEpochsNotMarked && first != nullptr) first->marks.epochs.clear();
    if (planted_ == Planted::kEpochsNotMarked && records != nullptr && records->marks)
      records->marks->epochs.clear();
    if (planted_ != Planted::kDeletionBeforeCommit || records == nullptr) return {};
    TRIBUTARY_TRY(log().apply_retention(0, log().end_offset(), records->offsets.until));
    return {};
  }

  Status store_under_first_name(const SegmentObject& object) {
    TRIBUTARY_ASSIGN(const auto batches, bucket_.get(kPlace.prefix() + object.name(), 0, UINT64_MAX));
    return bucket_.put(kPlace.prefix() + names_.try_emplace(object.first, object).first->second.name(),
                       batches);
  }

  // The promise of tributary.archive.interval.ms: one interval is enough, whatever the size of the segments.
  Status catch_up() {
    term_.uploader->end_interval();
    while (term_.uploader->is_busy()) TRIBUTARY_TRY(upload_step());
    if (!term_.uploader->lost().empty()) return violation("is nowhere", term_.uploader->lost().front().from);
    return upload().is_idle() ? Status{}
                              : violation("waits for another interval", upload().next().value_or(0));
  }

  Result<std::vector<OffsetRange>> gaps() {
    TRIBUTARY_ASSIGN(const auto stored, list_segments(bucket_, kPlace, 0));
    return examine(stored, upload().expected()).gaps;
  }

  // Takes an object that counts as a whole, and that the log can replace.
  Status delete_object() {
    TRIBUTARY_TRY(catch_up());
    store_.crash_after(UINT64_MAX);
    crashing_files_.crash_after(UINT64_MAX);
    TRIBUTARY_ASSIGN(const auto stored, list_segments(bucket_, kPlace, 0));
    const Timeline timeline = Timeline::of(stored);
    const Piece* piece =
        timeline.find(log().start_offset() + up_to(log().end_offset() - log().start_offset()));
    if (piece == nullptr || piece->object.first < log().start_offset() || piece->until < piece->object.next ||
        piece->until > log().end_offset() || piece->object.earliest < expired_ || is_undecidable())
      return {};
    TRIBUTARY_TRY(bucket_.remove(kPlace.prefix() + piece->object.name()));
    TRIBUTARY_ASSIGN(const auto found, gaps());
    if (planted_ != Planted::kRepairLeftOut) (void)upload().repair(found);
    TRIBUTARY_TRY(remove_archived());
    // A restore lacks the records until the last repair, so these steps are not checked one by one.
    if (is_hourly_) (void)term_.hourly->write_files(now_);  // must not pass the gap
    while (term_.uploader->is_busy()) {
      TRIBUTARY_ASSIGN(const auto outcome,
                       term_.uploader->step(store_, kPlace, [](auto&) { return Status{}; }));
      note_for_files(outcome);
    }
    reported_gaps_.clear();
    return check_restore(log().end_offset());
  }

  Status remove_archived() {
    TRIBUTARY_TRY(log().apply_retention(0, log().end_offset(), upload().deletable_end(true)));
    return {};
  }

  Status hide() {
    const Offset until = up_to(log().end_offset());
    for (Offset offset = 0; offset < until; ++offset) may_be_hidden_.insert(leader_->history().at(offset));
    TRIBUTARY_TRY(planted_ == Planted::kDeletionInEveryLog || planted_ == Planted::kEpochsNotMarked
                      ? delete_until(store_, kPlace, until)
                      : delete_records(store_, kPlace, until, epochs()));
    for (Offset offset = 0; offset < until; ++offset) hidden_.insert(leader_->history().at(offset));
    upload().skip_until(until);
    TRIBUTARY_TRY(log().advance_start_offset(until, log().end_offset()));
    return {};
  }

  // Records of a log that has been replaced do not wait for hourly files.
  Status expire_old() {
    const ExpiryRule rule{up_to(written_), is_hourly_ && planted_ != Planted::kExpiryBeforeFiles, false};
    std::set<int64_t> current;
    TRIBUTARY_ASSIGN(const Numbers restored, restore());
    for (const auto& [offset, number] : restored) current.insert(number);
    for (int64_t number = 1; number < rule.before; ++number)
      if (!current.contains(number)) expired_unused_.insert(number);
    expired_ = std::max(expired_, rule.before);
    const Expired done = expire(store_, kPlace.cluster_id, [&](const auto&, const Uuid&) { return rule; });
    return done.fault ? tl::unexpected<Error>(*done.fault) : Status{};
  }

  // Returns a time: the archive has all of the leader's records that were appended before.
  TimestampMs archived_until() const {
    if (!upload().next()) return 0;
    const auto next = leader_->history().lower_bound(*upload().next());
    return next == leader_->history().end() ? now_ : appended_at_.at(next->second);
  }

  void note_for_files(const test::SimulatedLeader::Outcome& outcome) {
    HourlyBacklog& backlog = term_.hourly->backlog();
    if (outcome.taken_over_at) backlog.begin(log().start_offset(), now_, *outcome.taken_over_at);
    if (!outcome.object) return;
    const auto next = leader_->history().lower_bound(outcome.object->next);
    backlog.note(*outcome.object,
                 {archived_until(), next == leader_->history().end() ? now_ : appended_at_.at(next->second)},
                 now_);
  }

  // A log that returns after its objects have expired can have real gaps. The operator accepts those.
  Status write_files() {
    if (!is_hourly_) return {};
    Status written = term_.hourly->write_files(now_);
    if (!written && written.error().code == Errc::kNotFound && !reported_gaps_.empty()) {
      const OffsetRange gap = reported_gaps_.back();
      return expired_ == 0 ? violation("stops the files as a gap", gap.from)
                           : accept_gap(bucket_, kPlace, gap);
    }
    TRIBUTARY_TRY(written);
    return check_files(term_.hourly->backlog().complete_until(archived_until()), "is in no file");
  }

  bool is_marked() const { return files_.objects().contains("t/hourly/1970/01/01/00/_SUCCESS"); }

  Status mark_hours() {
    if (!is_hourly_) return {};
    const bool was_marked = is_marked();
    HourlyProgress progress = term_.hourly->progress(archived_until());
    if (planted_ == Planted::kBacklogIgnored) progress.complete = now_;
    TRIBUTARY_TRY(term_.hourly->mark_hours(progress, now_));
    return was_marked || !is_marked() ? Status{}
                                      : check_files(term_.hourly->begun(), "is missing under _SUCCESS");
  }

  // Neither the log nor the store says which record came before the log: there were several, or it has
  // expired.
  bool is_undecidable() {
    const Epochs own = epochs_of(log());
    if (own.empty()) return false;
    const auto& [epoch, start] = *own.begin();
    if (start.previous != kNoLeaderEpoch || start.offset == 0) return false;
    return (versions_[start.offset - 1] > 1 || leader_->history().at(start.offset - 1) < expired_) &&
           !list_marks(bucket_, kPlace).value().epochs.contains(epoch);
  }

  Result<Numbers> restore() {
    SpanReader reader(bucket_, kPlace, {});
    for (Numbers read;;) {
      TRIBUTARY_ASSIGN(const auto batches, reader.read(read.empty() ? 0 : read.rbegin()->first + 1));
      if (batches.empty()) return read;
      read.merge(numbers_in(batches));
    }
  }

  // `read` must have only the leader's records, and all below `until` that the archive has to keep.
  Status check(Numbers read, Offset until) const {
    for (const auto& [offset, number] : leader_->history()) {
      const auto found = read.extract(offset);
      if (found && found.mapped() != number) return violation("has another leader's record", offset);
      if (found && hidden_.contains(number)) return violation("was deleted", offset);
      if (!found && offset < until && number >= expired_ && !may_be_hidden_.contains(number))
        return violation("is nowhere", offset);
    }
    return read.empty() ? Status{} : violation("is behind the leader's log", read.begin()->first);
  }

  Status check_restore(Offset until) {
    TRIBUTARY_ASSIGN(Numbers read, restore());
    return check(std::move(read), until);
  }

  Status check_consumer() {
    TRIBUTARY_ASSIGN(auto stored, list_segments(bucket_, kPlace, 0));
    Timeline timeline = Timeline::of_log(std::move(stored), epochs());
    timeline.drop_before(timeline.deleted_until());
    TRIBUTARY_ASSIGN(const auto old, read_group(bucket_, kPlace, timeline, {0, log().start_offset()}));
    return check(numbers_in(old.batches), log().start_offset());
  }

  // Returns each number with its offset, as often as it occurs.
  std::multimap<int64_t, Offset> numbers_in_files() const {
    std::multimap<int64_t, Offset> found;
    for (const auto& [name, content] : files_.objects()) {
      if (!name.ends_with(".avro")) continue;
      for (const auto& [offset, number] : test::numbers_in_file(content)) found.emplace(number, offset);
    }
    return found;
  }

  // Nobody stores hidden records again. If their object is lost, a file that is written again lacks them.
  bool differ_only_by_hidden(ByteView one, ByteView other) const {
    std::vector<std::pair<Offset, int64_t>> differing;
    std::ranges::set_symmetric_difference(test::numbers_in_file(one), test::numbers_in_file(other),
                                          std::back_inserter(differing));
    return !differing.empty() && std::ranges::all_of(differing | std::views::values, [&](int64_t number) {
      return may_be_hidden_.contains(number);
    });
  }

  // The files must have the leader's records that were appended before `complete`.
  Status check_files(TimestampMs complete, std::string_view otherwise) const {
    const auto in_files = numbers_in_files();
    for (const auto& [number, offset] : in_files)
      if (in_files.count(number) > 1 && number >= expired_) return violation("is in two files", offset);
    for (const auto& [offset, number] : leader_->history()) {
      if (appended_at_.at(number) < complete && !in_files.contains(number) &&
          !may_be_hidden_.contains(number) && !expired_unused_.contains(number))
        return violation(otherwise, offset);
    }
    return {};
  }

  Status finish() {
    is_finished_ = true;
    crashing_files_.crash_after(UINT64_MAX);
    store_.crash_after(UINT64_MAX);
    TRIBUTARY_TRY(append());
    TRIBUTARY_TRY(catch_up());
    store_.deliver_late();
    TRIBUTARY_TRY(check_restore(log().end_offset()));
    TRIBUTARY_ASSIGN(const auto found, gaps());
    if (!found.empty()) return violation("is reported as a gap", found.front().from);
    if (!is_hourly_) return {};
    while (!term_.hourly->backlog().is_done()) {
      now_ += 1000;
      TRIBUTARY_TRY(write_files());
    }
    TRIBUTARY_TRY(check_files(INT64_MAX, "is in no file"));
    now_ += 1000;
    TRIBUTARY_TRY(mark_hours());
    return is_marked() || numbers_in_files().empty() ? Status{} : violation("has no _SUCCESS", 0);
  }

  Random random_;
  const Planted planted_;
  const bool is_hourly_, is_traced_;
  test::MemoryStore bucket_;
  test::CrashingStore store_{bucket_, random_};
  test::MemoryStore files_;
  test::CrashingStore crashing_files_{files_, random_,
                                      std::bind_front(&Leaders::differ_only_by_hidden, this)};
  HourlyTarget target_{store_, crashing_files_, ""};
  std::array<test::SimulatedReplica, 3> replicas_;
  test::SimulatedReplica* leader_ = replicas_.data();
  int32_t epoch_ = 0;
  Term term_;
  std::map<Offset, SegmentObject> names_;  // for kNameUsedTwice

  TimestampMs now_ = 100 * kMsPerHour;  // all records are late ones of the first hour of 1970
  std::map<int64_t, TimestampMs> appended_at_;
  std::vector<OffsetRange> reported_gaps_;
  int64_t written_ = 0;
  std::map<Offset, int> versions_;  // how many records were written at each offset
  TimestampMs expired_ = 0;         // the archive need not keep earlier records
  std::set<int64_t> hidden_, may_be_hidden_, expired_unused_;
  std::set<std::string> traced_keys_;
  bool is_finished_ = false;
};

int simulate(const sim::Arguments& arguments) {
  uint64_t finished = 0;
  const uint64_t seeds = sim::run_seeds(arguments, kUsualSeeds, [&](uint64_t seed) {
    Leaders leaders(seed, Planted::kNothing, arguments.number("--trace", 0) > 0);
    const Status outcome =
        leaders.run().and_then([&] { return Transactions(seed, Transactions::Planted::kNothing).run(); });
    if (!outcome) fmt::print(stderr, "seed {}: {}\n", seed, outcome.error().message);
    finished += leaders.is_finished() ? 1 : 0;
    return outcome.has_value();
  });
  if (seeds == 0) return 1;
  fmt::print("{} seeds\n{} of them ran to their end\n", seeds, finished);
  if (seeds < kUsualSeeds || finished > seeds / 2) return 0;
  fmt::print(stderr, "too many seeds end early, because the model cannot tell what is right\n");
  return 1;
}

template <typename Simulation = Leaders, typename Fault>
bool is_found(Fault planted, std::string_view as) {
  for (uint64_t seed = 1; seed <= kUsualSeeds; ++seed) {
    const Status outcome = Simulation(seed, planted).run();
    if (!outcome && outcome.error().message.find(as) != std::string::npos) return true;
  }
  fmt::print(stderr, "planted fault {} is not found: no seed says '{}'\n", static_cast<int>(planted), as);
  return false;
}

int find_planted() {
  const bool all =
      is_found(Planted::kNameUsedTwice, "the name was used before") &&
      is_found(Planted::kDeletionBeforeCommit, "is nowhere") &&
      is_found(Planted::kOffsetFromMemory, "is nowhere") &&
      is_found(Planted::kEpochsNotMarked, "has another leader's record") &&
      is_found(Planted::kDeletionInEveryLog, "is nowhere") &&
      is_found(Planted::kExpiryBeforeFiles, "is in no file") &&
      is_found(Planted::kRepairLeftOut, "is nowhere") &&
      is_found(Planted::kBacklogIgnored, "is missing under _SUCCESS") &&
      is_found<Transactions>(Transactions::Planted::kOpenTransactionsIgnored, "was not committed") &&
      is_found<Transactions>(Transactions::Planted::kLastUploadLeftOut, "is lost with its topic");
  return all ? 0 : 1;
}

}  // namespace
}  // namespace tributary::archive

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  return arguments.text("--planted") == "all" ? tributary::archive::find_planted()
                                              : tributary::archive::simulate(arguments);
}
