#include "gather_support.h"
#include "tributary/wire/batch_rewrite.h"

namespace tributary::link {
namespace {

using replica::FetchAction;
using storage::test::kNow;
using test::batch_of;
using test::Kind;
using test::Source;
using test::Texts;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr TimestampMs minute(int64_t number) { return kNow + number * 60'000; }

FlowDefinition span(TimestampMs start, TimestampMs end) {
  FlowDefinition flow;
  flow.start = {.kind = StartAt::Kind::kTime, .time_ms = start};
  flow.end = end;
  return flow;
}

// A source whose records are a minute apart, each named by a letter: a, b, c, ...
class GatherSpanTest : public test::GatherFixture {
 protected:
  void SetUp() override {
    GatherFixture::SetUp();
    for (const int records : {2, 3, 1, 2}) put(records);
  }
  void put(int records) {
    wire::BatchBuilder builder({});
    for (int i = 0; i < records; ++i) {
      const std::string key(1, static_cast<char>('a' + times_.size()));
      times_.push_back(minute(static_cast<int64_t>(times_.size())));
      builder.append(times_.back(), as_bytes(key), as_bytes("{\"capital\":true}"));
    }
    source_.append(builder.build());
  }
  Offset find(const StartAt& point) const {
    const auto first = std::ranges::find_if(times_, [&](TimestampMs time) { return time >= point.time_ms; });
    return first == times_.end() ? -1 : first - times_.begin();
  }
  Offset end() { return source_.log().end_offset(); }
  FetchAction step(GatherSource& target, const FetchAction& action) {
    if (action.kind == Kind::kAskOffsets)
      return target.on_source_offsets(source_.log().start_offset(), end(), find(target.sought()));
    return target.on_answer(source_.fetch(target.position(), 1, true));
  }
  // As far as it goes with what the source has.
  FetchAction copy(GatherSource& target, int steps = 100) {
    FetchAction action = target.begin();
    while (steps-- > 0 && (action.kind == Kind::kAskOffsets || target.next() < end())) {
      if (action.kind != Kind::kAskOffsets && action.kind != Kind::kFetch) break;
      action = step(target, action);
      flush();
      if (action.kind == Kind::kFetch) action = target.begin();
    }
    return action;
  }

  Source source_;
  std::vector<TimestampMs> times_;
};

TEST_F(GatherSpanTest, Span_EndsWithinABatch) {
  GatherSource& target = add("t", span(minute(1), minute(4)));
  EXPECT_EQ(copy(target).kind, Kind::kDone);
  EXPECT_THAT(keys(), ElementsAre("b", "c", "d"));
  EXPECT_EQ(target.state(), GatherState::kDone);
  EXPECT_EQ(target.next(), 4);
  EXPECT_EQ(target.source_end(), 4) << "it is not behind";
  EXPECT_EQ(target.begin().kind, Kind::kDone);
}

TEST_F(GatherSpanTest, Interrupted_TakesEachRecordOnce) {
  for (int terms = 0; terms < 20; ++terms) {
    lead();
    copy(add("t", span(minute(1), minute(7))), 3);
  }
  EXPECT_THAT(keys(), ElementsAre("b", "c", "d", "e", "f", "g"));
}

TEST_F(GatherSpanTest, Done_StaysDoneWhateverTheSourceForgets) {
  copy(add("t", span(minute(1), minute(4))));
  put(2);
  ASSERT_TRUE(source_.log().advance_start_offset(6, end()));
  lead();
  GatherSource& target = add("t", span(minute(1), minute(4)));
  EXPECT_EQ(target.begin().kind, Kind::kDone);
  EXPECT_EQ(target.state(), GatherState::kDone);
}

TEST_F(GatherSpanTest, LaterEnd_GoesOn) {
  copy(add("t", span(minute(1), minute(3))));
  lead();
  EXPECT_EQ(copy(add("t", span(minute(1), minute(5)))).kind, Kind::kDone);
  EXPECT_THAT(keys(), ElementsAre("b", "c", "d", "e"));
}

TEST_F(GatherSpanTest, NothingThatLate_EndsWhereTheSourceDoes) {
  const FlowDefinition flow = span(minute(6), minute(60));
  EXPECT_EQ(copy(add("t", flow)).kind, Kind::kDone);
  put(1);
  lead();
  EXPECT_EQ(copy(add("t", flow)).kind, Kind::kDone);
  EXPECT_THAT(keys(), ElementsAre("g", "h"));
}

TEST_F(GatherSpanTest, EmptySpan_IsDoneAtOnce) {
  for (const TimestampMs from : {minute(2) + 1, minute(60)}) {
    GatherSource& target = add("t" + std::to_string(from), span(from, from + 2));
    EXPECT_EQ(copy(target).kind, Kind::kDone);
    EXPECT_EQ(target.source_end(), target.next());
  }
  EXPECT_THAT(keys(), IsEmpty());
}

TEST_F(GatherSpanTest, EndWithinAGap_IsPassed) {
  auto behind = batch_of("later");
  wire::stamp_base_offset(behind, 20);
  wire::stamp_leader_epoch(behind, LeaderEpoch{5});
  ASSERT_TRUE(source_.log().append_as_follower(behind));
  ASSERT_TRUE(source_.log().write_staged());
  GatherSource& target = add("t", span(minute(7), minute(8)));
  ASSERT_EQ(target.on_source_offsets(0, end(), 15).kind, Kind::kFetch);
  EXPECT_EQ(copy(target).kind, Kind::kDone);
  EXPECT_EQ(target.next(), 15);
  EXPECT_THAT(keys(), ElementsAre("h"));
}

// A write that fails takes a source back to where the log knows nothing of it.
TEST_F(GatherSpanTest, AnswerAboutTheEnd_IsNotTakenForTheStart) {
  GatherSource& target = add("t", span(minute(1), minute(4)));
  ASSERT_EQ(target.sought().time_ms, minute(4));
  target.resume_from(-1, kNoLeaderEpoch, 0, 0);
  EXPECT_EQ(target.on_source_offsets(0, end(), 4).kind, Kind::kFetch);
  EXPECT_EQ(target.begin().kind, Kind::kAskOffsets);
  EXPECT_EQ(target.sought().time_ms, minute(1));
}

TEST_F(GatherSpanTest, EarlierSpanAfterALaterOne_IsCopiedToo) {
  copy(add("t", span(minute(4), minute(6))));
  lead();
  const FlowDefinition earlier = span(minute(0), minute(2));
  GatherSource& target = add("t", earlier);
  target.know({.start = earlier.start, .rewind = {5, earlier.start}, .origins = {}});
  EXPECT_EQ(copy(target).kind, Kind::kDone);
  EXPECT_THAT(keys(), ElementsAre("e", "f", "a", "b"));
  lead();
  add("t", earlier).know({.start = earlier.start, .rewind = {5, earlier.start}, .origins = {}});
  EXPECT_EQ(keys().size(), 4u) << "once";
}

// ---- times

struct Stamped {
  std::string key;
  TimestampMs time;
  std::vector<std::pair<std::string, std::string>> headers;
  bool operator==(const Stamped&) const = default;
};

class GatherTimesTest : public GatherSpanTest {
 protected:
  std::vector<Stamped> stamped() {
    std::vector<Stamped> all;
    for_each_batch([&](const wire::BatchView& batch) {
      if (batch.is_control()) return;
      wire::RecordIterator records(batch.payload(), batch.record_count());
      while (const auto record = records.next()) {
        Stamped& one =
            all.emplace_back(std::string(as_text(*record->key)), wire::timestamp_of(batch, *record),
                             std::vector<std::pair<std::string, std::string>>{});
        const auto headers = *wire::decode_headers(*record);
        for (const auto& header : headers) one.headers.emplace_back(header.key, as_text(*header.value));
      }
    });
    return all;
  }
};

TEST_F(GatherTimesTest, RecordsWrittenWithNewTimes_KeepTheOldOnesInAHeader) {
  now_ = minute(1000);
  FlowDefinition flow = span(minute(3), minute(5));
  flow.timestamps = Timestamps::kNow;
  GatherSource &renewed = add("t", flow), &kept = add("u", span(minute(3), minute(4)));
  for (GatherSource* target : {&renewed, &kept}) {
    while (target->begin().kind != Kind::kDone) step(*target, target->begin());
  }
  flush();
  const auto old = [](int64_t at) { return std::pair("tributary.timestamp", std::to_string(minute(at))); };
  EXPECT_THAT(stamped(), ElementsAre(Stamped{"d", now_, {old(3)}}, Stamped{"e", now_, {old(4)}},
                                     Stamped{"d", minute(3), {}}));
}

TEST_F(GatherTimesTest, RecordCopiedOnceMore_KeepsItsFirstTime) {
  wire::BatchBuilder builder({});
  const std::vector<wire::Header> headers{{kTimestampHeader, as_bytes("17")}};
  builder.append(kNow, as_bytes("k"), as_bytes("v"), headers);
  Source copies;
  copies.append(builder.build());
  FlowDefinition flow;
  flow.timestamps = Timestamps::kNow;
  catch_up(copies, add("copies", flow));
  EXPECT_THAT(stamped(), ElementsAre(Stamped{"k", now_, {{"tributary.timestamp", "17"}}}));
}

}  // namespace
}  // namespace tributary::link
