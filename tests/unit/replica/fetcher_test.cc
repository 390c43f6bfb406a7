#include "tributary/replica/fetcher.h"

#include <gtest/gtest.h>

#include <memory>

#include "tributary/base/random.h"
#include "tributary/replica/follower_state.h"
#include "tributary/storage/memory_file_system.h"
#include "unit/storage/log_support.h"

namespace tributary::replica {
namespace {

using storage::Log;
using storage::test::kNow;
using wire::ErrorCode;
using Kind = FetchAction::Kind;

Uuid topic_id(uint8_t byte = 1) {
  Uuid id;
  id.bytes.fill(byte);
  return id;
}

std::vector<uint8_t> batch_of(const std::string& value, int records = 1) {
  wire::BatchBuilder builder({});
  for (int i = 0; i < records; ++i) builder.append(kNow, std::nullopt, as_bytes(value));
  return builder.build();
}

// One replica's log, leading or following.
struct Replica {
  explicit Replica(const std::string& name) {
    storage::LogOptions options;
    options.fs = &fs;
    options.directory = "/" + name + "/t-0";
    options.name = {"t", 0};
    options.config.segment_bytes = 400;
    options.now = kNow;
    auto opened = Log::open(std::move(options));
    EXPECT_TRUE(opened);
    log = std::move(*opened);
  }
  void lead(LeaderEpoch epoch) { ASSERT_TRUE(log->begin_epoch(epoch)); }
  void append(LeaderEpoch epoch, const std::string& value, int records = 1) {
    auto batch = batch_of(value, records);
    ASSERT_TRUE(log->append(batch, epoch, storage::AppendOrigin::kClient, kNow));
    ASSERT_TRUE(log->write_staged());
  }
  std::string content() const {
    std::string all;
    for (Offset at = log->start_offset(); at < log->end_offset();) {
      auto plan = log->plan_read({at, 1 << 20, storage::Isolation::kLogEnd, true}, log->end_offset());
      std::vector<uint8_t> buffer(*plan->size(storage::ReadMode::kBlocking));
      const auto outcome = plan->execute(buffer, storage::ReadMode::kBlocking);
      if (!outcome || outcome->bytes == 0) break;
      all += as_text(ByteView(buffer).first(outcome->bytes));
      at = outcome->next_offset;
    }
    return all;
  }

  storage::MemoryFileSystem fs;
  std::unique_ptr<Log> log;
};

// What a leader answers to one partition of a fetch (KIP-595's rule for the diverging epoch).
struct FetchAnswer {
  wire::FetchResponse response;
  std::vector<uint8_t> records;

  FetchAnswer(const Log& leader, LeaderEpoch epoch, const wire::FetchRequest::FetchPartition& asked,
              Offset high_watermark, size_t max_bytes = 1 << 20) {
    auto& topic = response.responses.emplace_back();
    topic.topic_id = topic_id();
    auto& part = topic.partitions.emplace_back();
    part.high_watermark = high_watermark;
    part.log_start_offset = leader.start_offset();
    response.session_id = 7;
    if (asked.current_leader_epoch != raw(epoch)) {
      part.error_code = asked.current_leader_epoch < raw(epoch) ? ErrorCode::kFencedLeaderEpoch
                                                                : ErrorCode::kUnknownLeaderEpoch;
      return;
    }
    if (asked.last_fetched_epoch >= 0) {
      const auto end = leader.end_offset_for_epoch(LeaderEpoch{asked.last_fetched_epoch});
      if (raw(end.epoch) < asked.last_fetched_epoch || end.end_offset < asked.fetch_offset) {
        part.diverging_epoch = {raw(end.epoch), end.end_offset, {}};
        return;
      }
    }
    if (asked.fetch_offset < leader.start_offset() || asked.fetch_offset > leader.end_offset()) {
      part.error_code = ErrorCode::kOffsetOutOfRange;
      return;
    }
    auto plan =
        leader.plan_read({asked.fetch_offset, max_bytes, storage::Isolation::kLogEnd, true}, high_watermark);
    records.resize(*plan->size(storage::ReadMode::kBlocking));
    const auto outcome = plan->execute(records, storage::ReadMode::kBlocking);
    records.resize(outcome->bytes);
    part.records = ByteView(records);
  }
};

// An answer that refuses the one partition.
wire::FetchResponse refusal(ErrorCode code) {
  wire::FetchResponse answer;
  answer.session_id = 7;
  auto& topic = answer.responses.emplace_back();
  topic.topic_id = topic_id();
  topic.partitions.emplace_back().error_code = code;
  return answer;
}

class FetcherTest : public ::testing::Test {
 protected:
  Fetcher::Key key_{topic_id(), 0};

  Fetcher make() { return Fetcher({.self = NodeId{2}, .broker_epoch = 33}); }
  static const wire::FetchRequest::FetchPartition* asked_in(
      const std::optional<wire::FetchRequest>& request) {
    const bool one = request && request->topics.size() == 1 && request->topics[0].partitions.size() == 1;
    return one ? &request->topics[0].partitions[0] : nullptr;
  }
  static void carry_out(FollowerState& follower, const FetchAction& action, const Log& leader) {
    if (action.kind == Kind::kTruncate) {
      ASSERT_TRUE(follower.log().truncate_to(action.offset));
      follower.truncated();
    } else if (action.kind == Kind::kStartAt) {
      ASSERT_TRUE(follower.log().truncate_fully_and_start_at(action.offset));
      follower.truncated();
    } else if (action.kind == Kind::kAskOffsets) {
      carry_out(follower, follower.on_leader_offsets(leader.start_offset(), leader.end_offset()), leader);
    }
  }
  // Fetches until it has all that the leader has; the number of fetches.
  int catch_up(Fetcher& fetcher, FollowerState& follower, const Log& leader, LeaderEpoch epoch,
               size_t max_bytes = 1 << 20) {
    FetchPosition last = follower.position();
    for (int fetches = 1; fetches < 200; ++fetches) {
      now_ = std::max(now_, fetcher.wake_time() == INT64_MAX ? now_ : fetcher.wake_time());
      const auto request = fetcher.next(now_);
      if (!request) return -1;
      const auto* asked = asked_in(request);
      wire::FetchRequest::FetchPartition kept;
      kept.current_leader_epoch = raw(last.leader_epoch);
      kept.fetch_offset = last.offset;
      kept.last_fetched_epoch = raw(last.last_epoch);
      const FetchAnswer answer(leader, epoch, asked != nullptr ? *asked : kept, leader.end_offset(),
                               max_bytes);
      if (asked != nullptr) last = follower.position();
      for (const auto& task : fetcher.on_answer(answer.response, now_)) {
        carry_out(follower, task.action, leader);
        fetcher.resume(task.key);
      }
      if (follower.position().offset == leader.end_offset() &&
          follower.high_watermark() == leader.end_offset())
        return fetches;
    }
    return -1;
  }

  int follow(Replica& own, const Log& leader, LeaderEpoch epoch) {
    FollowerState follower(*own.log, epoch, 0);
    Fetcher fetcher = make();
    fetcher.add(key_, follower);
    return catch_up(fetcher, follower, leader, epoch);
  }

  int64_t now_ = 1000;
};

TEST_F(FetcherTest, FirstFetch_SaysWhereTheLogIsAndBeginsASession) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{3}, 0);
  Fetcher fetcher = make();
  EXPECT_FALSE(fetcher.next(now_)) << "there is nothing to follow";
  EXPECT_EQ(fetcher.add(key_, follower).kind, Kind::kFetch);
  const auto request = fetcher.next(now_);
  ASSERT_NE(asked_in(request), nullptr);
  EXPECT_EQ(request->replica_state.replica_id, 2);
  EXPECT_EQ(request->replica_state.replica_epoch, 33);
  EXPECT_EQ(request->session_id, 0);
  EXPECT_EQ(request->session_epoch, 0);
  EXPECT_EQ(asked_in(request)->current_leader_epoch, 3);
  EXPECT_EQ(asked_in(request)->last_fetched_epoch, -1);
  EXPECT_FALSE(fetcher.next(now_)) << "one at a time";
}

TEST_F(FetcherTest, Records_AreAppendedAsTheyAreAndTheHighWatermarkFollows) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{3});
  for (int i = 0; i < 30; ++i) leader.append(LeaderEpoch{3}, "value", i % 3 + 1);
  FollowerState follower(*own.log, LeaderEpoch{3}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  EXPECT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{3}, 300), 3);
  EXPECT_EQ(own.content(), leader.content());
  EXPECT_EQ(own.log->latest_epoch(), LeaderEpoch{3});
}

TEST_F(FetcherTest, BatchWithAWrongChecksum_IsReportedAndFetchedAgain) {
  Replica leader("l"), own("f");
  leader.append(LeaderEpoch{3}, "value");
  FollowerState follower(*own.log, LeaderEpoch{3}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  const auto request = fetcher.next(now_);
  ASSERT_NE(asked_in(request), nullptr);
  FetchAnswer damaged(*leader.log, LeaderEpoch{3}, *asked_in(request), 1);
  damaged.records.at(damaged.records.size() - 2) ^= 1;
  const auto tasks = fetcher.on_answer(damaged.response, now_);
  ASSERT_EQ(tasks.size(), 1u);
  EXPECT_EQ(tasks[0].action.kind, Kind::kBackOff);
  EXPECT_FALSE(tasks[0].action.why.empty());
  EXPECT_EQ(own.log->end_offset(), 0);
  EXPECT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{3}), 0);
  EXPECT_EQ(own.content(), leader.content());
}

// The leader takes the high watermark in it for known, and a cut log does not have all below.
TEST_F(FetcherTest, DivergingAnswer_ANewSessionHearsOfTheHighWatermark) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  leader.append(LeaderEpoch{1}, "a");
  leader.lead(LeaderEpoch{3});
  own.append(LeaderEpoch{1}, "a");
  own.append(LeaderEpoch{2}, "b");
  FollowerState follower(*own.log, LeaderEpoch{3}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  const auto first = fetcher.next(now_);
  ASSERT_NE(asked_in(first), nullptr);
  const FetchAnswer answer(*leader.log, LeaderEpoch{3}, *asked_in(first), 1);
  for (const auto& task : fetcher.on_answer(answer.response, now_)) {
    ASSERT_EQ(task.action.kind, Kind::kTruncate);
    carry_out(follower, task.action, *leader.log);
    fetcher.resume(task.key);
  }
  EXPECT_EQ(follower.high_watermark(), 0);
  const auto second = fetcher.next(now_);
  ASSERT_NE(asked_in(second), nullptr);
  EXPECT_EQ(second->session_epoch, 0);
}

TEST_F(FetcherTest, LeadersLogBeginsWithinABatchBehindAllThatIsHere_BeginsAnewThere) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{2});
  leader.append(LeaderEpoch{2}, "a", 2);
  leader.append(LeaderEpoch{2}, "b", 3);
  ASSERT_TRUE(leader.log->advance_start_offset(3, 5).value());
  for (int i = 0; i < 3; ++i) own.append(LeaderEpoch{1}, "c");
  FollowerState follower(*own.log, LeaderEpoch{2}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  EXPECT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{2}), 0);
}

// It may never have been committed, and a crash would bring it back.
TEST_F(FetcherTest, LeaderHasDeletedAllThatIsHere_NothingOfItStays) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{2});
  leader.append(LeaderEpoch{2}, "a", 3);
  ASSERT_TRUE(leader.log->advance_start_offset(3, 3).value());
  own.append(LeaderEpoch{1}, "b", 3);
  EXPECT_GT(follow(own, *leader.log, LeaderEpoch{2}), 0);
  EXPECT_EQ(own.log->start_offset(), 3);
  EXPECT_EQ(own.log->size_bytes(), 0);
}

// After an election that lost what had been deleted here and more.
TEST_F(FetcherTest, LogsPartBelowTheStartOfThisOne_BeginsAnewWhereTheyPart) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  leader.append(LeaderEpoch{1}, "a", 2);
  leader.lead(LeaderEpoch{3});
  leader.append(LeaderEpoch{3}, "b", 8);
  own.append(LeaderEpoch{1}, "a", 2);
  own.append(LeaderEpoch{2}, "c", 4);
  ASSERT_TRUE(own.log->advance_start_offset(5, 6).value());
  FollowerState follower(*own.log, LeaderEpoch{3}, 6);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  EXPECT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{3}), 0);
  EXPECT_EQ(own.log->start_offset(), 2);
}

TEST_F(FetcherTest, Session_NothingMoved_NothingIsSaid) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  leader.append(LeaderEpoch{1}, "a");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  ASSERT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{1}), 0);
  auto request = fetcher.next(now_);
  ASSERT_NE(asked_in(request), nullptr) << "its new offset";
  EXPECT_EQ(request->session_id, 7);
  EXPECT_EQ(request->session_epoch, 1);
  wire::FetchResponse nothing;
  nothing.session_id = 7;
  EXPECT_TRUE(fetcher.on_answer(nothing, now_).empty());
  request = fetcher.next(now_);
  ASSERT_TRUE(request);
  EXPECT_TRUE(request->topics.empty());
  EXPECT_EQ(request->session_epoch, 2);
}

TEST_F(FetcherTest, Session_GivenUpByTheLeader_IsBegunAnewAtOnce) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  ASSERT_TRUE(fetcher.next(now_));
  wire::FetchResponse begun;
  begun.session_id = 7;
  fetcher.on_answer(begun, now_);
  ASSERT_TRUE(fetcher.next(now_));
  wire::FetchResponse lost;
  lost.error_code = ErrorCode::kFetchSessionIdNotFound;
  fetcher.on_answer(lost, now_);
  const auto request = fetcher.next(now_);
  ASSERT_NE(asked_in(request), nullptr) << "all is asked for again";
  EXPECT_EQ(request->session_id, 0);
  fetcher.on_answer(lost, now_);
  EXPECT_FALSE(fetcher.next(now_)) << "not at once if even a new one is refused";
}

TEST_F(FetcherTest, Removed_LeavesTheSessionAndItsLateAnswerIsNotHeard) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  leader.append(LeaderEpoch{1}, "a");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  const auto request = fetcher.next(now_);
  fetcher.remove(key_);
  FollowerState again(*own.log, LeaderEpoch{2}, 0);
  fetcher.add(key_, again);
  const FetchAnswer late(*leader.log, LeaderEpoch{1}, *asked_in(request), 1);
  EXPECT_TRUE(fetcher.on_answer(late.response, now_).empty());
  EXPECT_EQ(own.log->end_offset(), 0) << "it was an answer in another leader's time";
  EXPECT_EQ(asked_in(fetcher.next(now_))->current_leader_epoch, 2);
  fetcher.remove(key_);
  fetcher.on_answer(late.response, now_);
  FollowerState other(*own.log, LeaderEpoch{2}, 0);
  fetcher.add({topic_id(9), 4}, other);
  const auto after = fetcher.next(now_);
  ASSERT_EQ(after->forgotten_topics_data.size(), 1u);
  EXPECT_EQ(after->forgotten_topics_data[0].topic_id, topic_id());
}

TEST_F(FetcherTest, RemovedAndBackInTheSameSession_HearsWhatWasToldMeanwhile) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  leader.append(LeaderEpoch{1}, "a");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0), other(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  fetcher.add({topic_id(9), 4}, other);  // keeps the session
  const auto request = fetcher.next(now_);
  ASSERT_EQ(request->topics.size(), 2u);
  fetcher.remove(key_);
  const FetchAnswer late(*leader.log, LeaderEpoch{1}, request->topics[0].partitions[0], 1);
  fetcher.on_answer(late.response, now_);
  FollowerState again(*own.log, LeaderEpoch{3}, 0);
  fetcher.add(key_, again);
  const auto next = fetcher.next(now_);
  EXPECT_EQ(next->session_epoch, 0) << "the leader takes its high watermark for known";
  EXPECT_EQ(next->topics.size(), 2u);
}

TEST_F(FetcherTest, LinkBackAfterAFault_GetsAResponseFromAnIdleSource) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  FollowerState target(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher({.self = kNoNode});
  fetcher.add(key_, target);
  const auto request = fetcher.next(now_);
  fetcher.on_answer(FetchAnswer(*leader.log, LeaderEpoch{1}, request->topics[0].partitions[0], 0).response,
                    now_);
  fetcher.back_off(key_, now_);
  EXPECT_EQ(fetcher.next(now_ + 10'000)->session_epoch, 0) << "the session would leave the partition out";
}

TEST_F(FetcherTest, TimeOffIsOver_HeldBack_RestsOnUntilItIsNot) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  bool held = true;
  Fetcher fetcher({.self = NodeId{2}}, [&](const Fetcher::Key&) { return held ? 1000 : 0; });
  fetcher.add(key_, follower);
  fetcher.back_off(key_, now_);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(fetcher.wake_time(), now_ + 1000);
    now_ += 1000;
    EXPECT_TRUE(fetcher.due(now_).empty());
    EXPECT_FALSE(fetcher.next(now_));
  }
  held = false;
  EXPECT_NE(asked_in(fetcher.next(now_ + 1000)), nullptr);
}

TEST_F(FetcherTest, Errors_EachPartitionForItself) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  wire::FetchResponse answer = refusal(ErrorCode::kUnknownLeaderEpoch);
  auto& part = answer.responses[0].partitions[0];
  ASSERT_TRUE(fetcher.next(now_));
  auto tasks = fetcher.on_answer(answer, now_);
  ASSERT_EQ(tasks.size(), 1u);
  EXPECT_EQ(tasks[0].action.kind, Kind::kBackOff);
  EXPECT_FALSE(fetcher.next(now_));
  EXPECT_EQ(fetcher.wake_time(), now_ + 1000);
  now_ += 1000;
  ASSERT_NE(asked_in(fetcher.next(now_)), nullptr);
  part.error_code = ErrorCode::kFencedLeaderEpoch;
  tasks = fetcher.on_answer(answer, now_);
  ASSERT_EQ(tasks.size(), 1u);
  EXPECT_EQ(tasks[0].action.kind, Kind::kStop);
  EXPECT_EQ(fetcher.wake_time(), INT64_MAX) << "only the metadata log can help";
  fetcher.add(key_, follower);
  EXPECT_TRUE(fetcher.next(now_));
}

// A leader that has not yet heard that it is one, and then for long cannot answer.
TEST_F(FetcherTest, Refusals_TimeOffGrowsUntilThePartitionIsAnswered) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher({.self = NodeId{2}, .broker_epoch = 33, .first_backoff_ms = 10});
  fetcher.add(key_, follower);
  const auto time_off = [&] {
    EXPECT_TRUE(fetcher.next(now_));
    fetcher.on_answer(refusal(ErrorCode::kUnknownLeaderEpoch), now_);
    const int64_t off = fetcher.wake_time() - now_;
    now_ += off;
    return off;
  };
  for (const int64_t off : {10, 20, 40, 80, 160, 320, 640, 1000, 1000}) EXPECT_EQ(time_off(), off);
  catch_up(fetcher, follower, *leader.log, LeaderEpoch{1});
  EXPECT_EQ(time_off(), 10);
}

// One fetch at a time: what is held back at the leader holds up who is not part of it.
TEST_F(FetcherTest, SomebodyComesBackSoon_TheFetchWaitsNoLongerThanThat) {
  Replica own("f"), other("o");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0), idle(*other.log, LeaderEpoch{1}, 0);
  Fetcher fetcher({.self = NodeId{2}, .broker_epoch = 33, .first_backoff_ms = 10});
  fetcher.add(key_, follower);
  fetcher.add({topic_id(2), 0}, idle);
  const auto wait = [&] { return fetcher.next(now_)->max_wait_ms; };
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.on_answer({}, now_);
  EXPECT_EQ(wait(), 500);
  fetcher.on_answer(refusal(ErrorCode::kUnknownLeaderEpoch), now_);
  EXPECT_EQ(wait(), 10);
  now_ += 10;
  fetcher.on_answer({}, now_);
  EXPECT_EQ(wait(), 500);
  fetcher.on_answer(refusal(ErrorCode::kOffsetOutOfRange), now_);
  EXPECT_EQ(wait(), 2) << "where the leader's log begins is soon known";
  fetcher.on_answer({}, now_);
  EXPECT_EQ(wait(), 4) << "or it takes longer, and nobody asks in a busy loop";
  fetcher.on_answer({}, now_);
  fetcher.resume(key_);
  EXPECT_EQ(wait(), 500);
  fetcher.on_answer(refusal(ErrorCode::kFencedLeaderEpoch), now_);
  EXPECT_EQ(wait(), 500) << "when the metadata log goes on is not known";
}

TEST_F(FetcherTest, AddedWhileAFetchIsHeldBack_ThatIsGivenUpOnce) {
  Replica own("f"), other("o");
  FollowerState idle(*own.log, LeaderEpoch{1}, 0), moved(*other.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, idle);
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.on_answer({.session_id = 7}, now_);
  ASSERT_TRUE(fetcher.next(now_));
  EXPECT_EQ(fetcher.give_up_time(), INT64_MAX);
  fetcher.add({topic_id(2), 0}, moved);
  EXPECT_EQ(fetcher.give_up_time(), now_ + 10);
  EXPECT_FALSE(fetcher.next(now_));
  fetcher.give_up(now_);
  const auto request = fetcher.next(now_);
  ASSERT_TRUE(request);
  EXPECT_EQ(request->topics.size(), 2u);
  EXPECT_EQ(request->session_epoch, 0) << "what the other one would have told is not known";
  EXPECT_EQ(fetcher.give_up_time(), INT64_MAX);
  fetcher.add({topic_id(2), 0}, moved);
  EXPECT_EQ(fetcher.give_up_time(), INT64_MAX) << "however many are added, every other fetch is answered";
}

// Otherwise the leader would keep a session whose id this broker never learns.
TEST_F(FetcherTest, FetchThatBeginsASession_IsNeverGivenUp) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  EXPECT_EQ(fetcher.next(now_)->max_wait_ms, 10);
  fetcher.add({topic_id(2), 0}, follower);
  EXPECT_EQ(fetcher.give_up_time(), INT64_MAX);
  fetcher.on_answer({}, now_);
  EXPECT_EQ(fetcher.next(now_)->max_wait_ms, 500) << "a leader that keeps no sessions is not polled";
}

// A fetch that is given up ends the session, and the next one names all partitions.
TEST_F(FetcherTest, PartitionsThatKeepComing_MakeItGiveUpOnlyOnce) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.give_up(now_);
  wire::FetchResponse nothing;
  nothing.session_id = 7;
  for (int32_t partition = 0; partition < 100; ++partition) {
    ASSERT_TRUE(fetcher.next(now_));
    fetcher.add({topic_id(2), partition}, follower);
    ASSERT_EQ(fetcher.give_up_time(), INT64_MAX) << "partition " << partition;
    fetcher.on_answer(nothing, now_ += 100);
  }
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.on_answer(nothing, now_ += 1000);
  EXPECT_EQ(fetcher.next(now_)->max_wait_ms, 500) << "no more have come";
}

TEST_F(FetcherTest, ConnectionThatBreaks_IsTriedAgainSoonAndThenLessOften) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher({.self = NodeId{2}, .broker_epoch = 33, .first_backoff_ms = 10});
  fetcher.add(key_, follower);
  for (const int64_t off : {10, 20, 40}) {
    ASSERT_TRUE(fetcher.next(now_));
    fetcher.on_failure(now_);
    EXPECT_EQ(fetcher.wake_time(), now_ + off);
    now_ += off;
  }
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.on_answer({}, now_);
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.on_failure(now_);
  EXPECT_EQ(fetcher.wake_time(), now_ + 10);
}

TEST_F(FetcherTest, RestForOneReason_IsNotEndedByTheTimeOfAnother) {
  Replica own("f");
  FollowerState follower(*own.log, LeaderEpoch{1}, 0);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  wire::FetchResponse answer = refusal(ErrorCode::kUnknownServerError);
  auto& part = answer.responses[0].partitions[0];
  ASSERT_TRUE(fetcher.next(now_));
  fetcher.on_answer(answer, now_);
  fetcher.resume(key_);
  ASSERT_TRUE(fetcher.next(now_));
  part.error_code = ErrorCode::kOffsetOutOfRange;
  ASSERT_EQ(fetcher.on_answer(answer, now_).at(0).action.kind, Kind::kAskOffsets);
  EXPECT_FALSE(fetcher.next(now_ + 5000)) << "the offsets are still being asked for";
}

TEST_F(FetcherTest, OutOfRange_BelowTheLeadersStart_BeginsThere) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  for (int i = 0; i < 40; ++i) leader.append(LeaderEpoch{1}, "value");
  ASSERT_TRUE(leader.log->advance_start_offset(25, 40));
  ASSERT_GT(follow(own, *leader.log, LeaderEpoch{1}), 0);
  EXPECT_EQ(own.log->start_offset(), 25);
  EXPECT_EQ(own.log->end_offset(), 40);
}

TEST_F(FetcherTest, LogWithoutEpochs_KeepsOnlyWhatWasCommitted) {
  Replica own("f");
  own.append(kNoLeaderEpoch, "old", 3);
  own.append(kNoLeaderEpoch, "old", 3);
  FollowerState follower(*own.log, LeaderEpoch{1}, 3);
  Fetcher fetcher = make();
  const FetchAction first = fetcher.add(key_, follower);
  EXPECT_EQ(first.kind, Kind::kTruncate);
  EXPECT_EQ(first.offset, 3);
  EXPECT_FALSE(fetcher.next(now_));
  carry_out(follower, first, *own.log);
  fetcher.resume(key_);
  EXPECT_EQ(asked_in(fetcher.next(now_))->fetch_offset, 3);
}

TEST_F(FetcherTest, EmptyEpochOfAFormerLeader_IsDroppedWithoutARecord) {
  Replica leader("l"), own("f");
  leader.lead(LeaderEpoch{1});
  leader.append(LeaderEpoch{1}, "a");
  FollowerState before(*own.log, LeaderEpoch{1}, 0);
  Fetcher first = make();
  first.add(key_, before);
  ASSERT_GT(catch_up(first, before, *leader.log, LeaderEpoch{1}), 0);
  own.lead(LeaderEpoch{2});
  leader.lead(LeaderEpoch{3});
  leader.append(LeaderEpoch{3}, "b");
  FollowerState follower(*own.log, LeaderEpoch{3}, 1);
  Fetcher fetcher = make();
  fetcher.add(key_, follower);
  ASSERT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{3}), 0);
  EXPECT_EQ(own.content(), leader.content());
}

// Leaders follow one another as they come, clean or not; whoever follows the last of them ends with its log,
// byte for byte, and its epochs.
TEST_F(FetcherTest, RandomHistories_WhoeverFollowsEndsWithTheLeadersLog) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    Random random(seed);
    std::vector<std::unique_ptr<Replica>> replicas;
    for (int i = 0; i < 3; ++i) replicas.push_back(std::make_unique<Replica>("r" + std::to_string(i)));
    size_t leading = 0;
    for (int32_t epoch = 1; epoch <= 8; ++epoch) {
      leading = random.below(3);
      Replica& leader = *replicas[leading];
      leader.lead(LeaderEpoch{epoch});
      const auto appends = random.below(6);
      for (uint64_t i = 0; i < appends; ++i)
        leader.append(LeaderEpoch{epoch}, std::to_string(epoch) + "/" + std::to_string(seed),
                      1 + static_cast<int>(random.below(3)));
      for (size_t i = 0; i < replicas.size(); ++i) {
        if (i == leading || (epoch < 8 && random.one_in(2))) continue;
        FollowerState follower(*replicas[i]->log, LeaderEpoch{epoch}, 0);
        Fetcher fetcher = make();
        const FetchAction first = fetcher.add(key_, follower);
        carry_out(follower, first, *leader.log);
        fetcher.resume(key_);
        ASSERT_GT(catch_up(fetcher, follower, *leader.log, LeaderEpoch{epoch}, 100 + random.below(400)), 0)
            << "seed " << seed << ", epoch " << epoch;
        ASSERT_EQ(replicas[i]->content(), leader.content()) << "seed " << seed << ", epoch " << epoch;
      }
    }
  }
}

TEST(FetcherSession, OfAnEarlierFetcher_IsClosedByTheFirstFetch) {
  const Replica replica("follower");
  FollowerState state(*replica.log, LeaderEpoch{0}, 0);
  Fetcher fetcher({.self = NodeId{2}, .old_session = 77});
  fetcher.add({topic_id(), 0}, state);
  const auto request = fetcher.next(0);
  ASSERT_TRUE(request);
  EXPECT_EQ(request->session_id, 77);
  EXPECT_EQ(request->session_epoch, 0);
}

}  // namespace
}  // namespace tributary::replica
