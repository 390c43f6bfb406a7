#include "tributary/link/failback.h"

#include <gmock/gmock.h>

#include "tributary/base/random.h"
#include "tributary/link/definition.h"
#include "tributary/wire/control_record.h"

namespace tributary::link {
namespace {

Offset offset_below(Random& random, uint64_t bound) { return static_cast<Offset>(random.below(bound)); }

FailbackOrder random_order(Random& random) {
  FailbackOrder order{{"eu", offset_below(random, INT64_MAX), Uuid::generate(random), FailbackStep::kSaving}};
  order.is_named = random.below(2) == 0;
  order.record =
      MirrorTopic{.link = "eu", .flow = "0", .cluster_id = "c", .topic = "t", .topic_id = {}, .reason = ""};
  order.trimmed = {offset_below(random, 1000)};
  order.saved_topic = "t.saved-1";
  for (int32_t partition = 0, count = 1 << random.below(13); partition < count; ++partition) {
    order.tails.push_back(
        {partition, 0, offset_below(random, INT64_MAX), INT64_MAX, 3, 5, 4, 0, {{7, 8, 9}}});
  }
  return order;
}

void take_step(const SettingsStep& step, control::ConfigMap& settings) {
  for (const auto& [key, value] : step) {
    EXPECT_LE(value.value_or("").size(), kLongestConfigValue);
    value ? settings.set(key, *value) : settings.erase(key);
  }
}

TEST(Failback, OrderOfAnyLength_ReplacesTheOneBeforeAndComesBack) {
  Random random(1);
  control::ConfigMap settings;
  for (int round = 0; round < 30; ++round) {
    const FailbackOrder order = random_order(random);
    SettingsStep step;
    set_long_value(step, &settings, failback_key("t"), to_json(order));
    take_step(step, settings);
    ASSERT_TRUE(*Failbacks::read(&settings)->order_of("t") == order) << round;
  }
}

TEST(Failback, DamagedOrder_IsRefusedOrComesBackTheSame) {
  Random random(2);
  FailbackOrder order = random_order(random);
  order.tails.resize(1);
  for (int round = 0; round < 3000; ++round) {
    std::string text = to_json(order);
    text[random.below(text.size())] = static_cast<char>(' ' + random.below(95));
    if (const auto read = parse_failback_order(text)) {
      EXPECT_TRUE(parse_failback_order(to_json(*read)).value().tails == read->tails) << text;
    }
  }
}

TEST(Failback, UnreadableOrder_BlocksWritesAndAllowsNothing) {
  const control::ConfigMap settings{
      {"tributary.failback.t", "eu@1"}, {"tributary.cut.t", "{"}, {"tributary.cut.gone/1", "]}"}};
  const FailbacksPtr read = Failbacks::read(&settings);
  EXPECT_TRUE(read->order_of("t")->blocks_writes());
  EXPECT_FALSE(read->cut_of("t")->covers(0, 0, 1, LeaderEpoch{0}));
  EXPECT_THAT(read->leftovers, testing::ElementsAre("tributary.cut.gone/1"));
}

TEST(Failback, Cut_CoversOnlyWhatWasSaved) {
  const Cut cut{{.tails = {{1, 0, 10, 20, 3}}}};
  EXPECT_TRUE(cut.covers(1, 10, 20, LeaderEpoch{3}));
  EXPECT_FALSE(cut.covers(1, 10, 21, LeaderEpoch{3})) << "the log has grown";
  EXPECT_FALSE(cut.covers(1, 10, 15, LeaderEpoch{4})) << "other records have taken the offsets";
  EXPECT_FALSE(cut.covers(1, 9, 20, LeaderEpoch{3}));
  EXPECT_FALSE(cut.covers(0, 10, 20, LeaderEpoch{3}));
}

// A log of single records and markers, and where the transaction of each record is committed.
struct RandomLog {
  explicit RandomLog(Random& random) {
    std::map<int64_t, std::vector<size_t>> open;
    std::map<int64_t, int32_t> sequences;
    while (batches.size() < 3000 || !open.empty()) {
      const int64_t producer = batches.size() < 3000 ? offset_below(random, 6) : open.begin()->first;
      const bool ends = open.contains(producer) &&
                        (batches.size() >= 3000 || random.below(uint64_t{1} << (2 * producer)) == 0);
      ends ? end(producer, random.below(3) > 0, open.extract(producer).mapped())
           : add(producer, sequences[producer]++);
      if (!ends && producer > 0) open[producer].push_back(batches.size() - 1);
      wire::stamp_base_offset(batches.back(), std::ssize(batches) - 1);
    }
  }
  void add(int64_t producer, int32_t sequence) {
    wire::BatchBuilder builder({.producer_id = ProducerId{producer},
                                .producer_epoch = 0,
                                .base_sequence = sequence,
                                .transactional = producer > 0});
    builder.append(0, std::nullopt, as_bytes("value"));
    committed_at.push_back(producer > 0 ? -1 : std::ssize(batches));
    batches.push_back(builder.build());
  }
  void end(int64_t producer, bool commits, const std::vector<size_t>& records) {
    for (const size_t record : records) committed_at[record] = commits ? std::ssize(batches) : -1;
    committed_at.push_back(-1);
    batches.push_back(wire::end_txn_batch({ProducerId{producer}, 0, commits, 0}, 0));
  }

  std::vector<std::vector<uint8_t>> batches;
  std::vector<Offset> committed_at;  // -1: nowhere
};

TEST(TailSurvey, FindsExactlyTheRecordsWhoseCommitIsCut) {
  Random random(3);
  for (int round = 0; round < 100; ++round) {
    const RandomLog log(random);
    const Offset common = offset_below(random, log.batches.size()),
                 start = round % 2 * offset_below(random, 2000);
    TailSurvey survey({0, start, common, std::ssize(log.batches)});
    for (; survey.range(); survey.end_range())
      for (const auto& batch : log.batches) survey.take(*wire::BatchView::parse(batch));
    int64_t owed = 0;
    for (auto i = static_cast<size_t>(start); i < log.batches.size(); ++i) {
      if (log.committed_at[i] < 0) continue;
      owed += log.committed_at[i] >= common;
      ASSERT_EQ(survey.tail().contains(*wire::BatchView::parse(log.batches[i])),
                log.committed_at[i] >= common)
          << round;
    }
    EXPECT_EQ(survey.tail().saved_records(), owed) << round;
  }
}

TEST(TailSurvey, ReadersResume_AtTheTransactionThatThePromotionHasAborted) {
  int rounds_with_one = 0;
  Random random(4);
  for (int round = 0; round < 300; ++round) {
    const RandomLog log(random);
    const auto batch_at = [&](Offset offset) {
      return *wire::BatchView::parse(log.batches.at(static_cast<size_t>(offset)));
    };
    const Offset common = offset_below(random, log.batches.size());
    TailSurvey survey({0, 0, common, common + 1});
    for (; survey.range(); survey.end_range())
      for (const auto& batch : log.batches) survey.take(*wire::BatchView::parse(batch));
    Offset first = common;
    for (Offset at = common - 1;
         at >= 0 && wire::control_type_of(batch_at(common)) == wire::ControlType::kAbort; --at) {
      if (batch_at(at).producer_id() != batch_at(common).producer_id()) continue;
      if (batch_at(at).is_control()) break;
      first = at;
    }
    rounds_with_one += first < common;
    ASSERT_EQ(survey.tail().resume_at(), first) << round;
  }
  EXPECT_GT(rounds_with_one, 0);
}

}  // namespace
}  // namespace tributary::link
