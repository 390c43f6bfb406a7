#include "tributary/share/window.h"

#include <gmock/gmock.h>

#include <map>
#include <random>

namespace tributary::share {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using enum AckType;

constexpr Holder kAnn{1}, kBob{2};

class WindowTest : public testing::Test {
 protected:
  std::vector<Acquired> fetch(Holder holder, int32_t records, bool is_exact = false,
                              int32_t batch_size = 500) {
    const auto from = window_.next_offset(terms_);
    auto acquired = from
                        ? window_.acquire(*from, log_, {holder, records, batch_size, is_exact}, terms_).ranges
                        : std::vector<Acquired>();
    window_.check_invariants();
    return acquired;
  }
  wire::ErrorCode ack(Holder holder, std::vector<Ack> acks) {
    const auto done = window_.acknowledge(holder, acks, terms_);
    window_.check_invariants();
    return done ? wire::ErrorCode::kNone : done.error().code;
  }

  Window window_{{.start = 0}};
  Terms terms_{.locked_until_ms = 100};
  std::vector<LogBatch> log_{{0, 9}, {10, 19}, {20, 29}};
};

TEST_F(WindowTest, Acquire_RoundsUpToABatchUnlessExact) {
  EXPECT_THAT(fetch(kAnn, 3, true), ElementsAre(Acquired{0, 2, 1}));
  EXPECT_THAT(fetch(kBob, 8), ElementsAre(Acquired{3, 19, 1}));
}

TEST_F(WindowTest, FailingRecords_ShareNoResponseWithOtherPartitions) {
  terms_.delivery_limit = 3;
  for (const int16_t deliveries : {int16_t{1}, int16_t{2}}) {
    EXPECT_THAT(fetch(kAnn, 3, true), ElementsAre(Acquired{0, 2, deliveries}));
    window_.release(kAnn, terms_);
  }
  const Acquisition beside_others = window_.acquire(0, log_, {kAnn, 500, 500, false, true}, terms_);
  EXPECT_TRUE(beside_others.ranges.empty() && beside_others.met_suspects);
  const Acquisition alone = window_.acquire(0, log_, {kAnn, 500, 500}, terms_);
  EXPECT_THAT(alone.ranges, ElementsAre(Acquired{0, 0, 3}));
  EXPECT_TRUE(alone.met_suspects);
}

TEST_F(WindowTest, InFlight_CountsTheUnfinishedRecords) {
  terms_.has_dead_letters = true;
  EXPECT_EQ(window_.in_flight(), InFlight{});
  fetch(kAnn, 10);
  ack(kAnn, {{0, 0, kReject}, {1, 2, kAccept}, {3, 5, kRelease}});
  fetch(kBob, 1, true);
  EXPECT_EQ(window_.in_flight(), (InFlight{5, 2, 1, 2, 3}));
}

TEST_F(WindowTest, Acquire_CutsAtTheBatchSize) {
  EXPECT_THAT(fetch(kAnn, 500, false, 15), ElementsAre(Acquired{0, 19, 1}, Acquired{20, 29, 1}));
}

TEST_F(WindowTest, Acquire_StopsWhenTheWindowIsFull) {
  terms_.most_locks = 15;
  EXPECT_THAT(fetch(kAnn, 500, true), ElementsAre(Acquired{0, 14, 1}));
  EXPECT_EQ(ack(kAnn, {{1, 14, kAccept}}), wire::ErrorCode::kNone);
  EXPECT_EQ(window_.next_offset(terms_), std::nullopt);
  EXPECT_EQ(ack(kAnn, {{0, 0, kAccept}}), wire::ErrorCode::kNone);
  EXPECT_EQ(window_.next_offset(terms_), 15);
}

TEST_F(WindowTest, Acquire_ArchivesGapsAndVoidBatches) {
  log_ = {{5000, 5001}, {5002, 5002, true}, {5010, 5011}};
  EXPECT_THAT(fetch(kAnn, 500), ElementsAre(Acquired{5000, 5001, 1}, Acquired{5010, 5011, 1}));
  EXPECT_EQ(ack(kAnn, {{5000, 5001, kAccept}}), wire::ErrorCode::kNone);
  EXPECT_EQ(window_.start(), 5010);
}

TEST_F(WindowTest, Acknowledge_AppliesAllOrNone) {
  fetch(kAnn, 10);
  fetch(kBob, 10);
  EXPECT_EQ(ack(kAnn, {{0, 9, kAccept}, {10, 10, kAccept}}), wire::ErrorCode::kInvalidRecordState);
  EXPECT_EQ(ack(kAnn, {{0, 20, kAccept}}), wire::ErrorCode::kInvalidRequest);
  EXPECT_FALSE(window_.has_changes());
  EXPECT_EQ(ack(kBob, {{10, 19, kAccept}}), wire::ErrorCode::kNone);
  EXPECT_EQ(ack(kBob, {{10, 19, kAccept}}), wire::ErrorCode::kInvalidRecordState);
  EXPECT_EQ(window_.take_changes(),
            (State{.start = 0, .finished = 10, .batches = {{10, 19, RecordState::kAcknowledged, 1}}}));
}

TEST_F(WindowTest, Locks_EndUnlessRenewed) {
  fetch(kAnn, 10);
  terms_.locked_until_ms = 200;
  EXPECT_EQ(ack(kAnn, {{0, 4, kRenew}}), wire::ErrorCode::kNone);
  EXPECT_EQ(window_.expire_locks(100, terms_), 5);
  EXPECT_EQ(window_.next_expiry_ms(), 200);
  EXPECT_THAT(fetch(kBob, 5), ElementsAre(Acquired{5, 9, 2}));
}

TEST_F(WindowTest, FailingRecords_ComeInEverSmallerParts) {
  log_ = {{0, 511}};
  terms_.delivery_limit = 10;
  std::vector<int64_t> sizes;
  for (int attempt = 0; attempt < 11; ++attempt) {
    const auto acquired = fetch(kAnn, 512);
    sizes.push_back(acquired.back().last - acquired.front().first + 1);
    window_.release(kAnn, terms_);
  }
  EXPECT_THAT(sizes, ElementsAre(512, 512, 512, 512, 512, 256, 128, 64, 32, 1, 1));
  EXPECT_EQ(window_.start(), 2);
}

TEST_F(WindowTest, DeadLetters_WaitUntilTheirStateIsStored_AndHoldTheStart) {
  terms_.has_dead_letters = true;
  fetch(kAnn, 10);
  EXPECT_EQ(ack(kAnn, {{0, 0, kReject}, {1, 9, kAccept}}), wire::ErrorCode::kNone);
  EXPECT_THAT(window_.awaiting_dead_letters(), IsEmpty());
  const State stored = window_.take_changes();
  EXPECT_THAT(window_.awaiting_dead_letters(), ElementsAre(Failed{0, 0, 1, true}));
  EXPECT_THAT(Window(stored).awaiting_dead_letters(), ElementsAre(Failed{0, 0, 1, false}));
  window_.skip(0, 9);
  EXPECT_EQ(window_.start(), 0);
  window_.archive(0, 0);
  EXPECT_EQ(window_.start(), 10);
}

// Members act at random, writes fail, and leaders die. The store combines states as the coordinator does.
class RandomQueue {
 public:
  static constexpr Offset kRecords = 300;

  explicit RandomQueue(uint64_t seed) : random_(seed) {
    for (Offset first = 0; first < kRecords; first = log_.back().last + 1)
      log_.push_back({first, std::min(kRecords - 1, first + below(12)), below(8) == 0});
  }

  void step() {
    const Holder holder{static_cast<uint64_t>(below(3)) + 1};
    const int64_t choice = below(40);
    if (choice < 15)
      fetch(holder);
    else if (choice < 30)
      acknowledge(holder);
    else if (choice < 38)
      store();
    else if (choice < 39)
      release(holder);
    else
      lose_leader();
    window_.check_invariants();
  }

  bool is_done() const { return start_ == kRecords; }
  void expect_all_ended() const {
    for (const LogBatch& batch : log_) {
      for (Offset offset = batch.first; offset <= batch.last && !batch.is_void; ++offset)
        EXPECT_TRUE(accepted_.contains(offset) || letters_.contains(offset)) << offset;
    }
  }

 private:
  int64_t below(int64_t bound) { return static_cast<int64_t>(random_() % static_cast<uint64_t>(bound)); }

  void fetch(Holder holder) {
    const auto from = window_.next_offset(terms_);
    if (!from) return;
    const Wish wish{holder, static_cast<int32_t>(below(20)) + 1, 10, below(2) == 0};
    int64_t count = 0;
    for (const Acquired& some : window_.acquire(*from, log_, wish, terms_).ranges) {
      EXPECT_LE(some.deliveries, terms_.delivery_limit);
      for (Offset offset = some.first; offset <= some.last; ++offset, ++count) {
        EXPECT_FALSE(std::ranges::lower_bound(log_, offset, {}, &LogBatch::last)->is_void);
        EXPECT_FALSE(accepted_.contains(offset) || letters_.contains(offset)) << offset << " comes again";
        EXPECT_TRUE(held_.emplace(offset, holder).second) << offset << " has two holders";
      }
    }
    EXPECT_TRUE(!wish.is_exact || count <= wish.records);
  }

  void acknowledge(Holder holder) {
    std::vector<Ack> acks;
    for (const auto& [offset, owner] : held_) {
      if (owner == holder && below(4) > 0)
        acks.push_back({offset, offset, static_cast<AckType>(1 + below(4))});
    }
    ASSERT_TRUE(window_.acknowledge(holder, acks, terms_));
    for (const Ack& ack : acks) {
      if (ack.type != kRenew) held_.erase(ack.first);
      if (ack.type == kAccept) unstored_.push_back(ack.first);
    }
  }

  void release(Holder holder) {
    EXPECT_EQ(window_.release(holder, terms_),
              std::erase_if(held_, [&](const auto& one) { return one.second == holder; }));
  }

  void store() {
    const State changes = window_.take_changes();
    if (below(5) == 0) return window_.restore_changes();
    start_ = std::max(start_, changes.start);
    for (const StateBatch& batch : changes.batches) {
      for (Offset offset = batch.first; offset <= batch.last; ++offset)
        stored_[offset] = std::max(stored_[offset], std::pair(batch.deliveries, batch.state));
    }
    accepted_.insert(unstored_.begin(), unstored_.end());
    unstored_.clear();
    for (const Failed& some : window_.awaiting_dead_letters()) {
      for (Offset offset = some.first; offset <= some.last; ++offset) letters_.insert(offset);
      window_.archive(some.first, some.last);
    }
  }

  void lose_leader() {
    State state{.start = start_};
    for (const auto& [offset, kept] : stored_)
      state.batches.push_back({offset, offset, kept.second, kept.first});
    window_ = Window(state);
    held_.clear();
    unstored_.clear();
  }

  std::mt19937_64 random_;
  const Terms terms_{4, 40, true, 100};
  std::vector<LogBatch> log_;
  Window window_{{.start = 0}};
  std::map<Offset, Holder> held_;
  std::vector<Offset> unstored_;
  std::set<Offset> accepted_, letters_;
  Offset start_ = 0;
  std::map<Offset, std::pair<int16_t, RecordState>> stored_;
};

TEST(Window, RandomMembers_EndEachRecordOnce) {
  for (uint64_t seed = 0; seed < 200 && !testing::Test::HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    RandomQueue queue(seed);
    for (int steps = 0; steps < 50'000 && !queue.is_done(); ++steps) queue.step();
    ASSERT_TRUE(queue.is_done());
    queue.expect_all_ended();
  }
}

}  // namespace
}  // namespace tributary::share
