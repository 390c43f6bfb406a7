// Which pieces become Avro files together is decided once, and the same by everybody.
#include "tributary/archive/hourly_group.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "memory_store.h"
#include "tributary/base/random.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

constexpr TimestampMs kHour = 3'600'000;
const PartitionAddress kStoredPartition{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};

// A piece of ten records for each element, which is the hour in which it ends.
Timeline timeline_of(std::initializer_list<int> hours) {
  SegmentListing stored;
  Offset first = 0;
  for (const int hour : hours) {
    stored.objects.push_back({first, first + 10, LeaderEpoch{0}, 0, hour * kHour + 1, 0, 8 << 20, false});
    first += 10;
  }
  return Timeline::of(stored);
}

TEST(HourlyGroup, PiecesThatFit_ComeTogether) {
  const Timeline timeline = timeline_of({5, 5, 6, 6, 6});
  const auto group = next_group(timeline, {0});
  ASSERT_TRUE(group);
  EXPECT_EQ(group->until, 40);
  EXPECT_TRUE(group->is_full);
  const auto last = next_group(timeline, {40});
  ASSERT_TRUE(last);
  EXPECT_EQ(last->until, 50);
  EXPECT_FALSE(last->is_full) << "more may come in this hour";
  EXPECT_FALSE(next_group(timeline, {50}));
}

TEST(HourlyGroup, TellsWhereItsFirstObjectBegins) {
  EXPECT_EQ(next_group(timeline_of({5, 5}), {13})->list_from, 10);
}

TEST(HourlyDecision, FirstOneCounts) {
  test::MemoryStore store;
  EXPECT_FALSE(last_decision(store, kStoredPartition)->has_value());
  EXPECT_EQ(decide(store, kStoredPartition, {0, 30, 0})->until, 30);
  EXPECT_EQ(decide(store, kStoredPartition, {0, 40, 0})->until, 30);
  EXPECT_EQ(decide(store, kStoredPartition, {30, 40, 25})->until, 40);
  const auto last = last_decision(store, kStoredPartition);
  ASSERT_TRUE(last && *last);
  EXPECT_EQ((*last)->from, 30);
  EXPECT_EQ((*last)->until, 40);
  EXPECT_EQ((*last)->list_from, 25);
  EXPECT_FALSE((*last)->is_done);
  ASSERT_TRUE(set_done(store, kStoredPartition, **last));
  EXPECT_EQ((*last_decision(store, kStoredPartition))->from, 30);
  EXPECT_TRUE((*last_decision(store, kStoredPartition))->is_done);
}

TEST(HourlyDecision, LastOne_TakesOneListing) {
  test::MemoryStore store;
  for (Offset from = 0; from < 1000; from += 10) {
    const auto decision = decide(store, kStoredPartition, {from, from + 10, from});
    ASSERT_TRUE(decision && set_done(store, kStoredPartition, *decision));
  }
  const int before = store.lists();
  EXPECT_EQ((*last_decision(store, kStoredPartition))->from, 990);
  EXPECT_EQ(store.lists(), before + 1);
}

TEST(HourlyDecision, Garbage_IsRefused) {
  for (const char* text : {"", "20", "20 30", "30 20 0", "20 30 25", "a b c", "20 30 1x"}) {
    test::MemoryStore store;
    ASSERT_TRUE(
        store.put("cluster/t/" + kStoredPartition.topic_id.to_string() + "/hourly-0/9", as_bytes(text)));
    EXPECT_EQ(last_decision(store, kStoredPartition).error().code, Errc::kCorruption) << text;
  }
}

TEST(HourlyDecision, OfAnOlderVersion_HasNoEpoch) {
  test::MemoryStore store;
  const std::string place = std::to_string(INT64_MAX - 20);
  ASSERT_TRUE(store.put("cluster/t/" + kStoredPartition.topic_id.to_string() + "/hourly-0/" + place,
                        as_bytes("20 30 15")));
  const auto last = last_decision(store, kStoredPartition);
  ASSERT_TRUE(last && *last);
  EXPECT_EQ((*last)->until, 30);
  EXPECT_EQ((*last)->epoch, kNewestEpoch);
  EXPECT_EQ((*last)->repeated, 0);
}

// Leaders in succession append records and store them. Some elections cut the log. Hourly files are written
// now and then, by somebody who only knows the store. As in older versions, epochs are not marked.
class HourlyHistory {
 public:
  explicit HourlyHistory(uint64_t seed) : random_(seed) {}

  void step() {
    const uint64_t choice = random_.below(10);
    if (choice < 4) return append();
    if (choice < 7) return store();
    if (choice < 9) return write();
    elect();
  }
  void finish() {
    while (archived_ < log_.size()) ASSERT_NO_FATAL_FAILURE(store());
    ASSERT_NO_FATAL_FAILURE(write());
    for (const Record& record : log_) ASSERT_EQ(in_files_[record.id], 1) << "record " << record.id;
    for (const auto& [id, times] : in_files_) ASSERT_EQ(times, 1) << "record " << id;
  }

 private:
  struct Record {
    int32_t epoch = 0;
    int64_t id = 0;  // also its timestamp
  };

  void append() { log_.push_back({epoch_, ++written_}); }

  void elect() {
    ++epoch_;
    if (random_.one_in(2)) log_.resize(log_.size() - random_.below(log_.size() + 1));
    archived_ = 0;
    const auto stored = list_segments(store_, kStoredPartition, 0);
    ASSERT_TRUE(stored);
    for (const SegmentObject& object : stored->objects) {  // as first_unarchived does
      const auto next = static_cast<size_t>(object.next);
      if (next <= log_.size() && log_[next - 1].epoch == raw(object.epoch))
        archived_ = std::max(archived_, next);
    }
  }

  void store() {
    if (archived_ == log_.size()) return;
    const size_t next = archived_ + 1 + random_.below(std::min<size_t>(log_.size() - archived_, 6));
    std::vector<uint8_t> batches;
    for (size_t at = archived_; at < next; ++at) {
      wire::BatchOptions options;
      options.base_offset = static_cast<Offset>(at);
      options.leader_epoch = LeaderEpoch{log_[at].epoch};
      wire::BatchBuilder builder(options);
      builder.append(log_[at].id, std::nullopt, {});
      const auto batch = builder.build();
      batches.insert(batches.end(), batch.begin(), batch.end());
    }
    const auto object =
        describe(batches, static_cast<Offset>(archived_), static_cast<Offset>(next), random_.next());
    ASSERT_TRUE(object && store_.put(kStoredPartition.prefix() + object->name(), batches));
    archived_ = next;
  }

  void write() {
    const auto last = last_decision(store_, kStoredPartition);
    const auto stored = list_segments(store_, kStoredPartition, 0);
    ASSERT_TRUE(last && stored);
    HourlyPosition position = *last ? (*last)->end() : HourlyPosition{};
    const auto waiting = list_waiting(store_, kStoredPartition, 0, position);
    ASSERT_TRUE(waiting);
    const auto group = next_group(waiting->timeline, position);
    if (!group) return;
    const auto decision = decide(store_, kStoredPartition, *group);
    ASSERT_TRUE(decision && set_done(store_, kStoredPartition, *decision));
    ASSERT_EQ(decision->until, group->until) << "nobody else has decided";
    const std::string name = fmt::format("{} {} {}", decision->from, decision->until, decision->repeated);
    ASSERT_TRUE(names_.insert(name).second) << "files with other records have this name: " << name;
    // Later leaders change nothing.
    const Timeline timeline = Timeline::of(*stored, decision->epoch);
    for (const Piece* piece = timeline.find(decision->from);
         piece != nullptr && piece->from < decision->until; piece = timeline.find(piece->until)) {
      const auto content =
          read_segment(store_, kStoredPartition, piece->object, std::max(piece->from, decision->from),
                       std::min(piece->until, decision->until));
      ASSERT_TRUE(content);
      for (ByteView rest = content->batches; !rest.empty();) {
        const auto batch = wire::BatchView::parse(rest);
        ++in_files_[batch->max_timestamp()];
        rest = rest.subspan(batch->size());
      }
    }
  }

  Random random_;
  test::MemoryStore store_;
  std::vector<Record> log_;
  int32_t epoch_ = 0;
  int64_t written_ = 0;
  size_t archived_ = 0;
  std::map<int64_t, int> in_files_;  // how often each record is there
  std::set<std::string> names_;
};

TEST(HourlyGroup, UncleanElections_LeaveNoRecordOut) {
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    SCOPED_TRACE(seed);
    HourlyHistory history(seed);
    for (int i = 0; i < 60; ++i) ASSERT_NO_FATAL_FAILURE(history.step()) << "step " << i;
    ASSERT_NO_FATAL_FAILURE(history.finish());
  }
}

}  // namespace
}  // namespace tributary::archive
