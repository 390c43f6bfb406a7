// archive_sim [--planted all], and what seeds.h says.
//
// Three replicas with real logs lead in any order, also with logs that others had replaced. Leaders append,
// upload with the broker's own code, delete on their disks what is uploaded, hide records, write hourly files
// and let objects expire. They crash between any two of these steps, and between any two requests to the
// store. Somebody deletes objects whose records the leader still has.
//
// Consumers, restores and hourly files always get the last leader's records. When an interval ends, all
// records are uploaded. A comparison with the log finds each deleted object, and no other gap.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <ranges>
#include <set>

#include "archive_leader.h"
#include "archive_store.h"
#include "seeds.h"
#include "tributary/archive/expiry.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/archive/span_reader.h"
#include "tributary/archive/succession.h"
#include "tributary/archive/verification.h"

namespace tributary::archive {
namespace {

using test::Numbers;
using test::numbers_in;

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
};

Status violation(std::string_view what, Offset offset) {
  return fail(Errc::kCorruption, fmt::format("offset {} {}", offset, what));
}

class Leaders {
 public:
  Leaders(uint64_t seed, Planted planted, bool is_traced = false)
      : random_(seed), planted_(planted), is_hourly_(seed % 2 == 0), is_traced_(is_traced) {
    bucket_.set_page(seed % 3 == 0 ? 4 : 1000);
  }

  Status run() {
    TRIBUTARY_TRY(begin_term());
    for (int i = 0; i < 150; ++i) {
      store_.crash_after(random_.one_in(6) ? random_.below(random_.one_in(2) ? 4 : 12) : UINT64_MAX);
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
    std::optional<HourlyPosition> files;
    Offset first_new = INT64_MAX;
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
    const uint64_t choice = random_.below(50);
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
    store_.deliver_late();
    return {};
  }

  Status append() {
    ++versions_[log().end_offset()];
    const uint64_t before = log().size_bytes();
    TRIBUTARY_TRY(leader_->append(++written_));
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
      upload().on_recorded({std::min(*remembered, log().end_offset()), {}});
    return {};
  }

  Status begin_term() {
    TRIBUTARY_TRY(log().begin_epoch(LeaderEpoch{epoch_}));
    const UploadOptions options{true, false, is_hourly_,
                                random_.one_in(3) ? kObjectBytes : 100 + random_.below(300),
                                static_cast<int>(random_.below(3))};
    term_ = {};
    term_.uploader = std::make_unique<test::SimulatedLeader>(*leader_, options, random_);
    if (upload().next()) term_.first_new = 0;
    return {};
  }

  Status archive() {
    if (random_.one_in(2)) term_.uploader->end_interval();
    return upload_step();
  }

  Status upload_step() {
    TRIBUTARY_ASSIGN(const auto outcome,
                     term_.uploader->step(store_, kPlace, [this](auto& task) { return plant(task); }));
    if (outcome.has_taken_over) term_.first_new = log().start_offset();
    if (!outcome.object) return {};
    term_.first_new = std::min(term_.first_new, outcome.object->first);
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
    while (term_.uploader->is_busy())
      TRIBUTARY_TRY(term_.uploader->step(store_, kPlace, [](auto&) { return Status{}; }));
    term_.first_new = std::min(term_.first_new, piece->object.first);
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

  Status write_files() {
    if (!is_hourly_ || !upload().next()) return {};
    if (!term_.files) {
      TRIBUTARY_ASSIGN(const auto last, last_decision(store_, kPlace));
      if (last && !last->is_done) TRIBUTARY_TRY(write_file(*last));
      term_.files = last ? last->end() : HourlyPosition{};
    }
    for (const Offset first_new = std::exchange(term_.first_new, INT64_MAX);;) {
      TRIBUTARY_ASSIGN(const HourlyListing waiting, list_waiting(store_, kPlace, first_new, *term_.files));
      const auto group = next_group(waiting.timeline, *term_.files);
      if (!group) return {};
      TRIBUTARY_ASSIGN(const HourlyDecision decision, decide(store_, kPlace, *group));
      TRIBUTARY_TRY(write_file(decision));
      term_.files = decision.end();
    }
  }

  Status write_file(const HourlyDecision& decision) {
    TRIBUTARY_ASSIGN(const auto stored, list_segments(store_, kPlace, decision.list_from));
    TRIBUTARY_ASSIGN(const auto content,
                     read_group(store_, kPlace, Timeline::of(stored, decision.epoch), decision));
    files_[{decision.from, decision.repeated}] = numbers_in(content.batches);
    return set_done(store_, kPlace, decision);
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

  Status check_files() const {
    std::set<int64_t> in_files;
    for (const auto& [name, numbers] : files_) {
      for (const auto& [offset, number] : numbers)
        if (!in_files.insert(number).second && number >= expired_)
          return violation("is in two files", offset);
    }
    for (const auto& [offset, number] : leader_->history()) {
      if (!in_files.contains(number) && !may_be_hidden_.contains(number) && !expired_unused_.contains(number))
        return violation("is in no file", offset);
    }
    return {};
  }

  Status finish() {
    is_finished_ = true;
    store_.crash_after(UINT64_MAX);
    TRIBUTARY_TRY(append());
    TRIBUTARY_TRY(catch_up());
    store_.deliver_late();
    TRIBUTARY_TRY(check_restore(log().end_offset()));
    TRIBUTARY_ASSIGN(const auto found, gaps());
    if (!found.empty()) return violation("is reported as a gap", found.front().from);
    TRIBUTARY_TRY(write_files());
    return is_hourly_ ? check_files() : Status{};
  }

  Random random_;
  const Planted planted_;
  const bool is_hourly_, is_traced_;
  test::MemoryStore bucket_;
  test::CrashingStore store_{bucket_, random_};
  std::array<test::SimulatedReplica, 3> replicas_;
  test::SimulatedReplica* leader_ = replicas_.data();
  int32_t epoch_ = 0;
  Term term_;
  std::map<std::pair<Offset, Offset>, Numbers> files_;  // by what their names are made of
  std::map<Offset, SegmentObject> names_;               // for kNameUsedTwice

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
    const Status outcome = leaders.run();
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

bool is_found(Planted planted, std::string_view as) {
  for (uint64_t seed = 1; seed <= kUsualSeeds; ++seed) {
    const Status outcome = Leaders(seed, planted).run();
    if (!outcome && outcome.error().message.find(as) != std::string::npos) return true;
  }
  fmt::print(stderr, "planted fault {} is not found: no seed says '{}'\n", static_cast<int>(planted), as);
  return false;
}

int find_planted() {
  const bool all = is_found(Planted::kNameUsedTwice, "the name was used before") &&
                   is_found(Planted::kDeletionBeforeCommit, "is nowhere") &&
                   is_found(Planted::kOffsetFromMemory, "is nowhere") &&
                   is_found(Planted::kEpochsNotMarked, "has another leader's record") &&
                   is_found(Planted::kDeletionInEveryLog, "is nowhere") &&
                   is_found(Planted::kExpiryBeforeFiles, "is in no file") &&
                   is_found(Planted::kRepairLeftOut, "is nowhere");
  return all ? 0 : 1;
}

}  // namespace
}  // namespace tributary::archive

int main(int argc, char** argv) {
  const tributary::sim::Arguments arguments(argc, argv);
  return arguments.text("--planted") == "all" ? tributary::archive::find_planted()
                                              : tributary::archive::simulate(arguments);
}
