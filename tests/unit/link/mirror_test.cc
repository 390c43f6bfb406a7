#include "tributary/link/mirror.h"

#include <gmock/gmock.h>

#include <random>

#include "source_support.h"
#include "tributary/wire/archive_notes.h"
#include "tributary/wire/own_tags.h"
#include "unit/replica/partition_support.h"

namespace tributary::link {
namespace {

using replica::FetchAction;
using storage::test::make_batch;
using test::Source;
using Kind = FetchAction::Kind;

class MirrorTest : public replica::test::PartitionFixture {
 protected:
  void SetUp() override {
    open({}, LeaderEpoch{9});
    begin();
  }
  static constexpr LeaderEpoch kSourceLeader{5};
  void begin(StartAt start = {}, Lost lost = Lost::kStop) {
    mirror_ = std::make_unique<MirrorPartition>(*partition_, start, lost, kSourceLeader, counters_);
  }
  // The leader here is another, or the same once more.
  void restart(StartAt start = {}, Lost lost = Lost::kStop) { begin(start, lost); }

  // Carries out what it asks for until it fetches or stops.
  FetchAction settle(Source& source, FetchAction action, Offset at_time = -1) {
    for (int steps = 0; steps < 10; ++steps) {
      if (action.kind == Kind::kAskOffsets) {
        action = mirror_->on_source_offsets(source.log().start_offset(), source.log().end_offset(), at_time);
      } else if (action.kind == Kind::kStartAt) {
        EXPECT_TRUE(partition_->begin_copies_at(action.offset));
        mirror_->started();
        action = mirror_->begin();
      } else if (action.kind == Kind::kReadOwn) {
        const auto read = storage::test::read_from(partition_->log(), action.offset);
        mirror_->on_own_batch(read && !read->bytes.empty() ? std::optional(read->bytes) : std::nullopt);
        action = mirror_->begin();
      } else {
        return action;
      }
    }
    ADD_FAILURE() << "it comes to no end";
    return action;
  }
  FetchAction fetch(Source& source, size_t max_bytes = 1 << 20) {
    return settle(source, mirror_->on_answer(source.fetch(mirror_->position(), max_bytes)));
  }
  // From wherever it is to the source's end, or to where it stops.
  FetchAction catch_up(Source& source, size_t max_bytes = 1 << 20, Offset at_time = -1) {
    FetchAction action = settle(source, mirror_->begin(), at_time);
    for (int i = 0; i < 1000 && action.kind == Kind::kFetch; ++i) {
      if (mirror_->state() == MirrorState::kMirroring && end() == source.log().end_offset()) break;
      action = fetch(source, max_bytes);
    }
    return action;
  }
  Offset end() const { return partition_->log().end_offset(); }
  std::vector<uint8_t> own(Offset from = 0) {
    return storage::test::read_from(partition_->log(), from)->bytes;
  }
  // The copy as the source has it: with its epoch, which is stamped here.
  void expect_copy(Source& source, Offset from = 0) {
    auto theirs = source.content(from);
    for (MutableBytes rest = theirs; !rest.empty();) {
      wire::stamp_leader_epoch(rest, LeaderEpoch{9});
      rest = rest.subspan(wire::BatchView::parse(rest)->size());
    }
    EXPECT_EQ(own(from), theirs);
  }

  MirrorCounters counters_;
  std::unique_ptr<MirrorPartition> mirror_;
};

TEST_F(MirrorTest, FromTheBeginning_IsTheSourceByteForByte) {
  Source source;
  for (int i = 0; i < 20; ++i) source.append({.records = 1 + i % 3, .codec = wire::Codec(i % 4)});
  source.append({.producer_id = 77, .sequence = 0, .transactional = true});
  source.mark(77, true);
  EXPECT_EQ(catch_up(source, 300).kind, Kind::kFetch);
  expect_copy(source);
  EXPECT_EQ(partition_->high_watermark(), source.log().end_offset());
  EXPECT_EQ(counters_.bytes.value(), own().size());
  EXPECT_EQ(partition_->log().active_producers().size(), 1u) << "what its producers did is known here";
}

TEST_F(MirrorTest, OpenTransaction_HoldsTheStableOffsetBackHereToo) {
  Source source;
  source.append();
  source.append({.producer_id = 77, .sequence = 0, .transactional = true});
  catch_up(source);
  EXPECT_EQ(partition_->last_stable_offset(), 1);
  source.mark(77, false);
  catch_up(source);
  EXPECT_EQ(partition_->last_stable_offset(), 3);
}

TEST_F(MirrorTest, GapsOfCompaction_Stay) {
  Source source;
  auto late = make_batch({}, 10, LeaderEpoch{5});
  source.append();
  ASSERT_TRUE(source.log().append_as_follower(late));
  ASSERT_TRUE(source.log().write_staged());
  catch_up(source);
  EXPECT_EQ(end(), 11);
  expect_copy(source);
}

TEST_F(MirrorTest, BeginsWhereItIsTold) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  begin({StartAt::Kind::kLatest, 0});
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(partition_->log().start_offset(), 5);
  source.append();
  catch_up(source);
  expect_copy(source, 5);
}

TEST_F(MirrorTest, BeginsAtATime) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  begin({StartAt::Kind::kTime, 123});
  catch_up(source, 1 << 20, 3);
  EXPECT_EQ(partition_->log().start_offset(), 3);
  EXPECT_EQ(end(), 5);
}

TEST_F(MirrorTest, BeginsAtATimeNoRecordHasReached_WaitsForWhatComes) {
  Source source;
  source.append();
  begin({StartAt::Kind::kTime, 123});
  catch_up(source, 1 << 20, -1);
  EXPECT_EQ(partition_->log().start_offset(), 1);
}

TEST_F(MirrorTest, NewLeaderHere_GoesOnWhereTheLogEnds) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  catch_up(source);
  restart();
  EXPECT_EQ(mirror_->begin().kind, Kind::kReadOwn);
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(mirror_->state(), MirrorState::kMirroring);
  source.append();
  catch_up(source);
  expect_copy(source);
}

TEST_F(MirrorTest, SourceMadeAnew_IsFoundByItsContent) {
  Source source, other;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 9; ++i) other.append({.value_size = 11});
  catch_up(source);
  const auto before = own();
  restart();
  EXPECT_EQ(catch_up(other).kind, Kind::kStop);
  EXPECT_EQ(mirror_->reason(),
            "the source has different records at offset 4 than were copied: it was truncated or recreated");
  EXPECT_EQ(own(), before);
  EXPECT_EQ(mirror_->begin().kind, Kind::kStop) << "until somebody does something about it";
}

TEST_F(MirrorTest, SourceCutShort_StopsOnceThatIsCertain) {
  Source source, shorter;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) shorter.append();
  catch_up(source);
  EXPECT_EQ(fetch(shorter).kind, Kind::kStop);
  EXPECT_EQ(mirror_->state(), MirrorState::kFailed);
  restart();
  for (int i = 1; i < TruncationDetector::kAnswers; ++i) ASSERT_EQ(catch_up(shorter).kind, Kind::kBackOff);
  EXPECT_EQ(catch_up(shorter).kind, Kind::kStop);
  EXPECT_EQ(end(), 5);
}

// A replica that is no leader any more may have less than it had.
TEST_F(MirrorTest, Source_IsAskedAsTheLeaderItIs) {
  Source source;
  source.append();
  EXPECT_EQ(mirror_->position().leader_epoch, kSourceLeader);
  catch_up(source);
  restart();
  settle(source, mirror_->begin());
  ASSERT_EQ(mirror_->state(), MirrorState::kChecking);
  EXPECT_EQ(mirror_->position().leader_epoch, kSourceLeader);
}

TEST_F(MirrorTest, BrokerThatLedTheSourceBefore_IsNotTakenForACutLog) {
  Source source, before;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) before.append();
  catch_up(source);
  restart();
  EXPECT_EQ(catch_up(before).kind, Kind::kBackOff);
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(mirror_->state(), MirrorState::kMirroring);
}

TEST_F(MirrorTest, SourceWasShorterAndHasDeletedTheBatchToCompare_Stops) {
  Source source, other;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) other.append();
  catch_up(source);
  restart();
  ASSERT_EQ(catch_up(other).kind, Kind::kBackOff);
  for (int i = 0; i < 6; ++i) other.append({.value_size = 11});
  ASSERT_TRUE(other.log().advance_start_offset(5, 9));
  EXPECT_EQ(catch_up(other).kind, Kind::kStop);
  EXPECT_TRUE(mirror_->has_diverged);
  EXPECT_EQ(end(), 5);
}

TEST_F(MirrorTest, SourceWasShorterAndHasCompactedTheBatchToCompare_Stops) {
  Source source, other;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) other.append();
  catch_up(source);
  restart();
  ASSERT_EQ(catch_up(other).kind, Kind::kBackOff);
  other.append({.value_size = 11});
  const auto after_gap = make_batch({}, 7, LeaderEpoch{5});
  ASSERT_TRUE(other.log().append_as_follower(after_gap));
  ASSERT_TRUE(other.log().write_staged());
  EXPECT_EQ(catch_up(other).kind, Kind::kStop);
  EXPECT_TRUE(mirror_->has_diverged);
  EXPECT_EQ(end(), 5);
}

// Adds a batch of one record at `offset`, which may leave a gap as compaction does.
void append_at(Source& source, Offset offset, size_t value_size) {
  const auto batch = make_batch({.value_size = value_size}, offset, LeaderEpoch{5});
  ASSERT_TRUE(source.log().append_as_follower(batch));
  ASSERT_TRUE(source.log().write_staged());
}

// The mirror never sees the shorter log. The source keeps each record with a probability of one half.
TEST_F(MirrorTest, SourceRolledBackAndCompacted_StopsAtTheFirstOtherRecordThatIsLeft) {
  constexpr Offset kEnd = 40;
  Source original;
  for (Offset offset = 0; offset < kEnd; ++offset) append_at(original, offset, 10);
  catch_up(original);
  int stops = 0;
  for (unsigned seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    std::mt19937 random(seed);
    const Offset cut = kEnd - static_cast<Offset>(random() % (seed % 2 == 0 ? 4 : kEnd));
    Source source;
    Offset first_other = -1;
    for (Offset offset = 0; offset < kEnd; ++offset) {
      if (random() % 2 == 0) continue;
      append_at(source, offset, offset < cut ? 10 : 11);
      if (offset >= cut && first_other < 0) first_other = offset;
    }
    append_at(source, kEnd, 11);
    restart();
    const size_t max_bytes = seed % 3 == 0 ? 1 : 1 << 20;
    FetchAction action = settle(source, mirror_->begin());
    for (int i = 0; i < 100 && mirror_->state() != MirrorState::kMirroring; ++i) {
      if (action.kind == Kind::kStop && !mirror_->begin_search()) break;
      action = fetch(source, max_bytes);
    }
    EXPECT_EQ(mirror_->state(), first_other < 0 ? MirrorState::kMirroring : MirrorState::kFailed);
    EXPECT_EQ(mirror_->fork(), first_other);
    stops += first_other >= 0 ? 1 : 0;
  }
  EXPECT_EQ(end(), kEnd);
  EXPECT_GT(stops, 50);
  EXPECT_LT(stops, 180);
}

// Without a batch of its own, the mirror knows no epoch that would reveal the truncation.
TEST_F(MirrorTest, SourceWasShorterAndTheMirrorHasNoBatchToCompare_Stops) {
  Source source, other;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) other.append();
  begin({StartAt::Kind::kLatest, 0});
  catch_up(source);
  ASSERT_EQ(fetch(other).kind, Kind::kBackOff);
  for (int i = 0; i < 6; ++i) other.append({.value_size = 11});
  EXPECT_EQ(catch_up(other).kind, Kind::kStop);
  EXPECT_EQ(end(), 5);
}

TEST_F(MirrorTest, SourceWasShorterButHasTheSameBatch_MayDeleteItLater) {
  Source source, before;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) before.append();
  catch_up(source);
  restart();
  ASSERT_EQ(catch_up(before).kind, Kind::kBackOff);
  ASSERT_EQ(catch_up(source).kind, Kind::kFetch);
  ASSERT_TRUE(source.log().advance_start_offset(5, 5));
  mirror_->doubt_source();
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(mirror_->state(), MirrorState::kMirroring);
}

TEST_F(MirrorTest, SourceCutAndGrownUnderAnotherEpoch_IsToldByTheEpoch) {
  Source source, other;
  for (int i = 0; i < 5; ++i) source.append();
  for (int i = 0; i < 3; ++i) other.append();
  for (int i = 0; i < 9; ++i) other.append({.value_size = 11}, LeaderEpoch{6});
  catch_up(source);
  EXPECT_EQ(fetch(other).kind, Kind::kStop);
  EXPECT_EQ(mirror_->reason(),
            "the source's log was truncated: its epoch 5 ends at offset 3, but was copied up to 5");
}

TEST_F(MirrorTest, SourceCompactedMeanwhile_IsStillTheSame) {
  Source source, compacted;
  source.append({.records = 3});
  source.append();
  catch_up(source);
  // Of the first batch two records are left, and the one at the end is gone with another behind it.
  wire::BatchBuilder left({.base_offset = 0, .leader_epoch = LeaderEpoch{5}});
  left.append(storage::test::kNow + 1, as_bytes("k1"), as_bytes("bbbbbbbbbb"), {}, 1);
  auto first = left.build(), last = make_batch({}, 7, LeaderEpoch{5});
  for (const auto& batch : {first, last}) {
    ASSERT_TRUE(compacted.log().append_as_follower(batch));
    ASSERT_TRUE(compacted.log().write_staged());
  }
  restart();
  EXPECT_EQ(catch_up(compacted).kind, Kind::kFetch);
  EXPECT_EQ(end(), 8);
}

TEST_F(MirrorTest, SourceCompactedAllThatWasCopied_ReportsThatNothingWasCompared) {
  Source source, compacted;
  for (int i = 0; i < 2; ++i) source.append();
  catch_up(source);
  const auto behind_ours = make_batch({}, 2, LeaderEpoch{5});
  ASSERT_TRUE(compacted.log().append_as_follower(behind_ours));
  ASSERT_TRUE(compacted.log().write_staged());
  restart();
  int unchecked = 0;
  mirror_->on_unchecked = [&] { ++unchecked; };
  EXPECT_EQ(catch_up(compacted).kind, Kind::kFetch);
  EXPECT_EQ(unchecked, 1);
}

TEST_F(MirrorTest, LastBatchIsGoneAfterALongAbsence_BeginsAnew) {
  Source source, other;
  for (int i = 0; i < 2; ++i) source.append();
  catch_up(source);
  other.append();
  const auto behind_ours = make_batch({}, 2, LeaderEpoch{5});
  ASSERT_TRUE(other.log().append_as_follower(behind_ours));
  ASSERT_TRUE(other.log().write_staged());
  restart();
  const TimestampMs later = partition_->log().config().delete_retention_ms;
  mirror_->on_response({later, later});
  EXPECT_EQ(catch_up(other).kind, Kind::kTruncate);
}

TEST_F(MirrorTest, SourceCompactedWhileItWasAway_BeginsAnewInAnotherEpoch) {
  Source source;
  source.append();
  catch_up(source);
  const auto late = make_batch({}, 7, LeaderEpoch{5});
  ASSERT_TRUE(source.log().append_as_follower(late));
  ASSERT_TRUE(source.log().write_staged());
  const TimestampMs later = partition_->log().config().delete_retention_ms;
  mirror_->on_response({later, later});
  EXPECT_EQ(fetch(source).kind, Kind::kTruncate);
  EXPECT_EQ(end(), 1);

  auto log = partition_->take_log();
  ASSERT_TRUE(log->begin_copy_anew());
  partition_ = std::make_unique<replica::Partition>(Uuid{}, std::move(log), 0, environment_);
  const std::vector<NodeId> alone{replica::test::kSelf};
  ASSERT_TRUE(partition_->lead({alone, alone, LeaderEpoch{9}, 0}));
  restart();
  EXPECT_EQ(catch_up(source).kind, Kind::kBackOff);
  EXPECT_EQ(end(), 0);
  ASSERT_EQ(environment_.proposals.size(), 1u);
  EXPECT_TRUE(environment_.proposals[0].wants_new_epoch);

  ASSERT_TRUE(partition_->lead({alone, alone, LeaderEpoch{10}, 1}));
  restart();
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(end(), 8);
  EXPECT_EQ(partition_->log().epoch_for_offset(0), LeaderEpoch{10});
}

TEST_F(MirrorTest, GapInTheArchive_AbortsTheTransactionsThatReachIntoIt) {
  const auto skip = [&](Offset until) {
    const auto notes = wire::encode_archive_notes({.gaps = {{end(), until}}, .continues_at = until});
    wire::FetchResponse::PartitionData answer;
    answer.error_code = wire::ErrorCode::kOffsetOutOfRange;
    answer.unknown_tags.add(wire::kArchiveNotesTag, notes);
    return mirror_->on_answer(answer);
  };
  Source source;
  for (const int64_t id : {77, 78}) source.append({.producer_id = id, .transactional = true});
  restart({}, Lost::kGap);
  catch_up(source);
  EXPECT_EQ(skip(3).kind, Kind::kStartAt) << "two markers do not fit";
  restart({}, Lost::kGap);
  catch_up(source);
  EXPECT_EQ(skip(6).kind, Kind::kBackOff);
  EXPECT_EQ(partition_->last_stable_offset(), 4);
  EXPECT_EQ(mirror_->next(), 6);
  EXPECT_EQ(counters_.lost_offsets.value(), 1u + 4u);
}

TEST_F(MirrorTest, RetentionOvertookUs_StopsOrGoesOnAsTold) {
  Source source;
  for (int i = 0; i < 3; ++i) source.append();
  catch_up(source);
  for (int i = 0; i < 5; ++i) source.append();
  ASSERT_TRUE(source.log().advance_start_offset(6, 8));
  EXPECT_EQ(fetch(source).kind, Kind::kStop);
  EXPECT_EQ(mirror_->reason(), "the source deleted offsets 3 to 5 before they were copied");
  EXPECT_EQ(end(), 3);
  restart({}, Lost::kGap);
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(counters_.lost_offsets.value(), 3u);
  EXPECT_EQ(partition_->log().start_offset(), 6);
  expect_copy(source, 6);
}

TEST_F(MirrorTest, SourceHasDeletedAllThatWasCopied_NewLeaderHereGoesOn) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  catch_up(source);
  int unchecked = 0;
  restart();
  mirror_->on_unchecked = [&] { ++unchecked; };
  catch_up(source);
  EXPECT_EQ(unchecked, 0);
  ASSERT_TRUE(source.log().advance_start_offset(5, 5));
  restart();
  mirror_->on_unchecked = [&] { ++unchecked; };
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(mirror_->state(), MirrorState::kMirroring);
  EXPECT_EQ(unchecked, 1);
  source.append();
  catch_up(source);
  expect_copy(source, 5);
}

// The high watermark of one that was just elected is behind until its followers have asked it.
TEST_F(MirrorTest, SourcesNewLeaderShowsLessThanWasCopied_IsNoCutLog) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  catch_up(source);
  restart();
  settle(source, mirror_->begin());
  auto answer = source.fetch(mirror_->position());
  answer.high_watermark = 3;
  answer.records = ByteView{};
  EXPECT_EQ(mirror_->on_answer(answer).kind, Kind::kAskOffsets) << "it says so once it knows";
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(mirror_->state(), MirrorState::kMirroring);
}

// As on a full disk: what went into the segment before stays, and may be of a newer epoch than what was
// there.
TEST_F(MirrorTest, WriteThatFailsBehindASegment_GoesOnFromWhatWasWritten) {
  storage::LogConfig config;
  config.segment_bytes = 1;
  open(config, LeaderEpoch{9});
  begin();
  Source source;
  source.append();
  catch_up(source);
  source.append();
  for (int i = 0; i < 3; ++i) source.append(storage::test::BatchSpec{}, LeaderEpoch{6});
  for (uint64_t operation = 0; end() < 3; ++operation) {
    fs_.fail_operations(fs_.operations() + operation, 1, Errc::kNoSpace);
    fetch(source);
  }
  ASSERT_LT(end(), 5) << "not all of it";
  fs_.fail_operations(0, 0, Errc::kNoSpace);
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch) << mirror_->reason();
  EXPECT_EQ(end(), 5);
}

TEST_F(MirrorTest, RecordsDeletedAtTheSource_AreDeletedHere) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  catch_up(source);
  ASSERT_TRUE(source.log().advance_start_offset(2, 5));
  fetch(source);
  EXPECT_EQ(partition_->log().start_offset(), 2);
}

TEST_F(MirrorTest, RecordsExpiredAtTheSource_StayUntilTheyAreArchivedHere) {
  Source source;
  for (int i = 0; i < 5; ++i) source.append();
  catch_up(source);
  partition_->hold_retention_at(1);
  ASSERT_TRUE(source.log().advance_start_offset(4, 5));
  fetch(source);
  EXPECT_EQ(partition_->log().start_offset(), 1);
  partition_->hold_retention_at(5);
  partition_->delete_what_waits();
  EXPECT_EQ(partition_->log().start_offset(), 4);
}

TEST_F(MirrorTest, BadBatch_IsAskedForAgain) {
  Source source;
  source.append();
  settle(source, mirror_->begin());
  auto bytes = source.content();
  bytes.back() ^= 1;
  wire::FetchResponse::PartitionData answer;
  answer.high_watermark = 1;
  answer.records = ByteView(bytes);
  EXPECT_EQ(mirror_->on_answer(answer).kind, Kind::kBackOff);
  EXPECT_EQ(counters_.bad_batches.value(), 1u);
  EXPECT_EQ(end(), 0);
  EXPECT_EQ(catch_up(source).kind, Kind::kFetch);
  EXPECT_EQ(end(), 1);
}

TEST_F(MirrorTest, BatchesBeforeABadOne_AreCopied) {
  Source source;
  for (int i = 0; i < 4; ++i) source.append();
  settle(source, mirror_->begin());
  for (const Kind expected : {Kind::kFetch, Kind::kBackOff}) {
    const Offset from = end();
    auto bytes = source.content(from);
    bytes[bytes.size() - bytes.size() / static_cast<size_t>(4 - from) - 1] ^= 1;  // the end of the third one
    wire::FetchResponse::PartitionData answer;
    answer.high_watermark = 4;
    answer.records = ByteView(bytes);
    EXPECT_EQ(mirror_->on_answer(answer).kind, expected);
    EXPECT_EQ(end(), 2);
  }
  EXPECT_EQ(counters_.bad_batches.value(), 1u);
}

TEST_F(MirrorTest, OldMessageFormat_StopsWithItsReason) {
  Source source;
  settle(source, mirror_->begin());
  auto bytes = make_batch({});
  bytes[16] = 1;
  wire::FetchResponse::PartitionData answer;
  answer.high_watermark = 1;
  answer.records = ByteView(bytes);
  EXPECT_EQ(mirror_->on_answer(answer).kind, Kind::kStop);
  EXPECT_EQ(mirror_->state(), MirrorState::kFailed);
}

TEST_F(MirrorTest, NoLeaderAnyMore_TakesNothing) {
  Source source;
  source.append();
  settle(source, mirror_->begin());
  ASSERT_TRUE(partition_->follow(
      replica::test::kSecond,
      {{replica::test::kSelf, replica::test::kSecond}, {replica::test::kSelf}, LeaderEpoch{10}, 1}));
  EXPECT_EQ(mirror_->on_answer(source.fetch(mirror_->position())).kind, Kind::kBackOff);
  EXPECT_EQ(end(), 0);
}

TEST_F(MirrorTest, EndOfTheSource_IsThatOfTheFirstAnswer) {
  Source source;
  for (int i = 0; i < 3; ++i) source.append();
  catch_up(source);
  EXPECT_TRUE(mirror_->has_come_to_the_end());
  source.append();
  restart();
  EXPECT_FALSE(mirror_->has_come_to_the_end()) << "nothing is known of the source yet";
  settle(source, mirror_->begin());
  fetch(source);
  EXPECT_FALSE(mirror_->has_come_to_the_end()) << "one is missing";
  fetch(source);
  EXPECT_TRUE(mirror_->has_come_to_the_end());
  source.append();
  fetch(source);
  EXPECT_TRUE(mirror_->has_come_to_the_end()) << "a source that is written to does not put it off";
}

TEST_F(MirrorTest, OpenTransactions_AreAborted) {
  Source source;
  source.append({.producer_id = 1, .transactional = true});
  source.append({.producer_id = 2, .transactional = true});
  source.mark(2, false);
  source.append({.producer_id = 3, .epoch = 4, .transactional = true});
  catch_up(source);
  ASSERT_EQ(partition_->last_stable_offset(), 0);
  ASSERT_TRUE(abort_open_transactions(*partition_, 5));
  EXPECT_EQ(end(), 6) << "a marker for each of the two";
  EXPECT_EQ(partition_->last_stable_offset(), 6);
  const auto read =
      storage::test::read(partition_->log(), {0, 1 << 20, storage::Isolation::kCommitted, true}, 6);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->aborted.size(), 2u);
  ASSERT_TRUE(abort_open_transactions(*partition_, 5));
  EXPECT_EQ(end(), 6) << "whoever leads next finds it done";
}

TEST_F(MirrorTest, OneBatchLargerThanAnAnswer_WaitsForTheWholeOfIt) {
  Source source;
  source.append({.value_size = 5000});
  settle(source, mirror_->begin());
  auto answer = source.fetch(mirror_->position());
  answer.records = answer.records->first(1000);
  EXPECT_EQ(mirror_->on_answer(answer).kind, Kind::kFetch);
  EXPECT_EQ(end(), 0);
}

}  // namespace
}  // namespace tributary::link
