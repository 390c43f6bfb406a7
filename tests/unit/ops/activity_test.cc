// Reading the reports of brokers, and putting them together.
#include <gmock/gmock.h>

#include "activity/activity_sums.h"
#include "fake_broker.h"
#include "tributary/base/random.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::ops {
namespace {

using Samples = reports::Activity<reports::Sample>;
using Tallies = reports::Activity<reports::TopicTally>;
using Lags = reports::Activity<reports::GroupLags>;

// Each sample has one record a second, and a p99 of `p99_ms`.
std::vector<Samples> samples_between(int64_t first, int64_t last, int64_t p99_ms = 1) {
  Samples report;
  for (int64_t i = first; i <= last; ++i)
    report.items.push_back({i * 2000, 1000, 0, 0, 0, -1, p99_ms * 1000});
  return {report};
}

template <typename Answer>
std::vector<Answer> report_with(const std::string& rows) {
  return {read_activity<Answer>({R"({"items":[)" + rows + "]}"}).value()};
}

TEST(ActivitySums, Samples_AreAdded_WithTheSlowestLatency_AndWithoutRaggedEnds) {
  const ClusterActivity sum = sum_samples({{1, samples_between(1, 10, 7)}, {2, samples_between(2, 9)}}, {});
  ASSERT_EQ(sum.samples.size(), 8U);
  EXPECT_EQ(
      json_text(to_json(sum.samples.back())),
      R"({"time":18000,"records_in":2.0,"bytes_in":0.0,"bytes_out":0.0,"requests":0.0,"produce_p50_ms":null,"produce_p99_ms":7.0})");
  EXPECT_EQ(sum.brokers.at(1).produce_p99_ms, 1);
}

TEST(ActivitySums, SumThatLacksABroker_NamesIt) {
  const ClusterActivity sum = sum_samples({{1, samples_between(1, 30)}, {2, samples_between(20, 25)}}, {3});
  ASSERT_EQ(sum.samples.size(), 30U);
  EXPECT_THAT(sum.samples[0].missing_brokers, testing::ElementsAre(2, 3));
  EXPECT_THAT(sum.samples[20].missing_brokers, testing::ElementsAre(3));
  EXPECT_THAT(sum.samples[29].missing_brokers, testing::ElementsAre(2, 3));
}

TEST(ActivitySums, Topic_IsLeftOut_UnlessEachPartitionHasOneLeader) {
  const auto topics = sum_topics(
      {{1,
        report_with<Tallies>(R"(["whole",3,2,10,1,5,6,7],["part",2,1,0,0,0,0,0],["twice",1,1,0,0,0,0,0])")},
       {2, report_with<Tallies>(R"(["whole",3,1,9223372036854775807,2,5,6,7],["twice",1,1,0,0,0,0,0])")}},
      99);
  ASSERT_EQ(topics.size(), 1U);
  EXPECT_EQ(
      json_text(to_json(topics.at("whole"))),
      R"({"time":99,"size_bytes":9223372036854775807,"records":3,"records_in_total":10,"bytes_in_total":12,"bytes_out_total":14})");
}

TEST(ActivitySums, Group_GetsTheNewerHistory) {
  const auto groups = choose_lags({{1, report_with<Lags>("[1,1000,5,500,9000,-1,-1],[2,1,1,1],[0]")},
                                   {2, report_with<Lags>("[1,2000,7,7]")}},
                                  {std::vector<std::string>{"a", "b"}});
  ASSERT_EQ(groups.size(), 1U);
  EXPECT_EQ(
      json_text(to_json(groups.at("b"))),
      R"({"time":9000,"lag":null,"lag_seconds":null,"deleted_unread":null,"history":[{"time":1000,"lag":5,"lag_seconds":0.5},{"time":9000,"lag":null,"lag_seconds":null}]})");
}

TEST(ActivityReports, Parts_AreJoined_AndMalformedOnesRefused) {
  const auto report =
      read_activity<Lags>({R"({"items":[[1,2,3,-1]]})", R"({"connections":4,"items":[[2,3]]})"});
  ASSERT_TRUE(report);
  EXPECT_EQ(std::tuple(report->items.size(), report->items[0].place, report->connections),
            std::tuple(2U, 1U, 4));
  using Pairs = reports::Activity<LeaderFacts::Found>;
  EXPECT_TRUE(read_activity<Pairs>({R"({"items":[[1,-1]]})"}));
  for (const char* text : {"", "[]", "{}", R"({"items":1})", R"({"items":[1]})", R"({"items":[[1]]})",
                           R"({"items":[[1,"t",2]]})", R"({"items":[[1,-2]]})", R"({"items":[[1,0.5]]})",
                           R"({"items":[[1,9223372036854775808]]})", R"({"fault":"no","items":[]})"})
    EXPECT_FALSE(read_activity<Pairs>({text})) << text;
}

template <typename Answer>
void damage_report(const std::string& sound, const auto& check) {
  Random random(1);
  const std::string_view letters = R"([]{}",:-.e019)";
  int accepted = 0;
  for (int round = 0; round < 5000; ++round) {
    std::string text = sound;
    for (uint64_t left = 1 + random.below(3); left > 0; --left)
      text[random.below(text.size())] = letters[random.below(letters.size())];
    const auto report = read_activity<Answer>({text});
    if (!report) continue;
    ++accepted;
    SCOPED_TRACE(text);
    check({{1, {*report}}, {2, {*report}}});
  }
  EXPECT_GT(accepted, 100);
}

TEST(ActivityReports, DamagedReport_IsRefusedOrHasWholeRows) {
  const std::string numbers =
      R"({"size_bytes":12,"items":[[1,1,30,40,50,60,70],[0,922337203685477580,3,4,5,-1,7]]})";
  damage_report<Samples>(numbers, [](const ActivityReports<reports::Sample>& told) {
    for (const ActivitySample& sample : sum_samples(told, {}).samples) ASSERT_GE(sample.rates.records_in, 0);
  });
  damage_report<Lags>(numbers, [](const ActivityReports<reports::GroupLags>& told) {
    ASSERT_LE(choose_lags(told, {{"g"}}).size(), 1U);
  });
  damage_report<Tallies>(R"({"size_bytes":12,"items":[["t",2,1,922337203685477580,40,50,60,70]]})",
                         [](const ActivityReports<reports::TopicTally>& told) {
                           for (const auto& [name, topic] : sum_topics(told, 0))
                             ASSERT_GE(topic.size_bytes, 0);
                         });
}

TEST(ActivityReports, LongList_IsSplitIntoQuestionsThatFit) {
  size_t names = 0;
  for (const auto& piece : split_for_questions(std::vector<std::string>(300, std::string(255, '\1')))) {
    EXPECT_LT(reports::to_text(piece).size(), 30'000U);
    names += piece.size();
  }
  EXPECT_EQ(names, 300U);
}

// Returns the remarks of cluster_activity() on a broker with this entry, or without one.
std::pair<bool, std::string> activity_remarks(std::optional<std::string_view> entry) {
  test::FakeBroker broker;
  broker.serve<wire::DescribeConfigsRequest>([entry](const auto&) {
    wire::DescribeConfigsResponse response;
    auto& configs = response.results.emplace_back().configs;
    if (entry) configs.push_back({.name = "tributary.activity/", .value = entry});
    return response;
  });
  broker.start();
  Session session;
  test::open_session(session, broker);
  EXPECT_TRUE(cluster_activity(session, {}).value().samples.empty());
  EXPECT_FALSE(cluster_activity(session, {31}));
  return {session.report.failed(), test::remarks_of(session)};
}

TEST(ClusterActivity, BrokerThatDoesNotKnowTheQuestion_IsANote_AndAMalformedAnswerAFailure) {
  EXPECT_THAT(activity_remarks(std::nullopt),
              testing::Pair(false, testing::HasSubstr("omit these brokers: 1")));
  EXPECT_THAT(activity_remarks("{"),
              testing::Pair(true, testing::HasSubstr("broker 1 are missing: its report is malformed")));
}

}  // namespace
}  // namespace tributary::ops
