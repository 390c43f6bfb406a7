#include "broker/links/link_report.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace tributary::broker {
namespace {

LinksReport report_of(int partitions) {
  LinksReport report;
  LinkReport& link = report.links.emplace_back();
  link.name = "eu";
  link.state = "running";
  link.definition = R"({"bootstrap": "eu:9092"})";
  for (int i = 0; i < partitions; ++i) {
    CopyReport& copy = report.copies.emplace_back();
    copy.link = "eu";
    copy.topic = copy.source_topic = "bids";
    copy.partition = copy.source_partition = i;
    copy.state = "mirroring";
  }
  return report;
}

TEST(LinkReport, ManyPartitions_ToldInTextsThatAStringHolds) {
  constexpr int kPartitions = 1000;
  const auto texts = to_json(report_of(kPartitions), NodeId{1});
  std::set<int> told;
  for (const std::string& text : texts) {
    EXPECT_LE(text.size(), static_cast<size_t>(INT16_MAX));
    const auto link = nlohmann::json::parse(text).at("links").at(0);
    EXPECT_EQ(link.at("name"), "eu");
    for (const auto& flow : link.at("flows")) told.insert(flow.at("partition").get<int>());
  }
  EXPECT_EQ(told.size(), static_cast<size_t>(kPartitions));
}

TEST(LinkReport, TopicThatStandsStill_DegradesItsLink) {
  auto report = report_of(2);
  report.conclude();
  EXPECT_EQ(report.links[0].state, "running");
  report.copies[1].state = kStalled;
  report.copies[1].reason = "no leader";
  report.conclude();
  EXPECT_EQ(report.links[0].state, "degraded");
  EXPECT_EQ(report.links[0].reason, "1 topic is not copied, bids: no leader");
}

TEST(LinkReport, PausedTopic_DegradesItsLink) {
  auto report = report_of(2);
  report.copies[0].state = report.copies[1].state = kPaused;
  report.conclude();
  EXPECT_EQ(report.links[0].state, "degraded");
  EXPECT_EQ(report.links[0].reason, "1 topic is paused, bids");
}

TEST(LinkReport, FlowWithoutTopics_DegradesItsLink) {
  auto report = report_of(0);
  report.links[0].warnings = {"flow 0 matches no topic of the source (topics: bidz); check the pattern"};
  report.conclude();
  EXPECT_EQ(report.links[0].state, "degraded");
  EXPECT_EQ(report.links[0].reason,
            "flow 0 matches no topic of the source (topics: bidz); check the pattern");
}

TEST(LinkReport, MirrorThatIsStopped_SaysWhatItsLinkKnows) {
  auto report = report_of(1);
  report.copies[0].state = kStopped;
  report.links[0].refused.emplace("bids", "deleted at the source");
  report.conclude();
  EXPECT_EQ(report.copies[0].reason, "deleted at the source");
  EXPECT_EQ(report.links[0].state, "degraded");

  report = report_of(1);
  report.copies[0].state = kStopped;
  report.links[0].state = "paused";
  report.conclude();
  EXPECT_EQ(report.copies[0].reason, "the link is paused");
  EXPECT_EQ(report.links[0].state, "paused");
}

TEST(LinkReport, DefinitionAsLongAsAString_IsLeftOut) {
  auto report = report_of(1);
  report.links[0].definition = nlohmann::json{{"bootstrap", std::string(INT16_MAX, 'x')}}.dump();
  const auto texts = to_json(report, NodeId{1});
  ASSERT_EQ(texts.size(), 1U);
  EXPECT_LE(texts[0].size(), static_cast<size_t>(INT16_MAX));
}

}  // namespace
}  // namespace tributary::broker
