#include "tributary/ops/links.h"

#include <gtest/gtest.h>

namespace tributary::ops {
namespace {

TEST(MergeLinks, BrokersOfACluster_MakeOneLink) {
  const auto links = merge_links({
      {1,
       R"({"links": [{"name": "eu", "state": "running", "cluster_id": "c1", "definition": {"bootstrap": ["a:1"]},
           "flows": [{"flow": "0", "topic": "bids", "partition": 1, "source_topic": "bids", "source_partition": 1,
                      "state": "mirroring", "position": 70, "lag": 30, "lag_seconds": 0.5}]}]})"},
      {2,
       R"({"links": [{"name": "eu", "state": "unreachable", "reason": "connect: refused", "cluster_id": "c1",
           "definition": {"bootstrap": ["a:1"]},
           "flows": [{"flow": "0", "topic": "bids", "partition": 0, "source_topic": "bids", "source_partition": 0,
                      "state": "failed", "reason": "cut", "position": 5, "lag": 12, "lag_seconds": 2}],
           "topics": [{"topic": "own", "reason": "exists here"}]}]})"},
  });
  ASSERT_TRUE(links) << links.error().message;
  ASSERT_EQ(links->size(), 1U);
  const LinkStatus& link = links->front();
  EXPECT_EQ(link.state, "unreachable");
  EXPECT_EQ(link.reason, "connect: refused");
  EXPECT_EQ(link.lag(), 42);
  EXPECT_EQ(link.lag_seconds(), 2);
  EXPECT_EQ(link.failed(), 1U);
  ASSERT_EQ(link.partitions.size(), 2U);
  EXPECT_EQ(link.partitions[0].partition, 0);
  EXPECT_EQ(link.partitions[0].broker, 2);
  ASSERT_EQ(link.topics.size(), 1U);
  EXPECT_EQ(link.topics[0].reason, "exists here");
}

TEST(MergeLinks, TopicThatCanGoBack_IsOfferedByWhoKnows) {
  const auto links = merge_links(
      {{1,
        R"({"links": [{"name": "eu", "state": "running", "returns": [{"topic": "t", "reason": "early"}]}]})"},
       {2,
        R"({"links": [{"name": "eu", "state": "running", "returns": [{"topic": "t", "record": {"link": "eu"}}]}]})"},
       {3,
        R"({"links": [{"name": "eu", "state": "running", "returns": [{"topic": "t", "reason": "early"}]}]})"}});
  ASSERT_TRUE(links) << links.error().message;
  ASSERT_EQ(links->front().returns.size(), 1U);
  EXPECT_EQ(links->front().returns[0].record.text, R"({"link":"eu"})");
}

TEST(MergeLinks, TopicThatAllBrokersRefuse_IsListedOnce) {
  const std::string text = R"({"links": [{"name": "eu", "state": "running",
                                          "topics": [{"topic": "t", "reason": "no leader"}]}]})";
  const std::string degraded = R"({"links": [{"name": "eu", "state": "degraded", "reason": "t is not copied",
                                              "topics": [{"topic": "t", "reason": "no leader"}]}]})";
  const auto links = merge_links({{1, text}, {2, degraded}, {3, text}});
  ASSERT_TRUE(links) << links.error().message;
  EXPECT_EQ(links->front().state, "degraded");
  EXPECT_EQ(links->front().reason, "t is not copied");
  EXPECT_EQ(links->front().topics.size(), 1U);
}

TEST(MergeLinks, LagNotKnownYet_IsNone) {
  const auto links = merge_links({{1, R"({"links": [{"name": "eu", "state": "running", "flows": [
      {"topic": "bids", "state": "init", "position": null}]}]})"}});
  ASSERT_TRUE(links) << links.error().message;
  EXPECT_EQ(links->front().lag(), std::nullopt);
  EXPECT_EQ(links->front().lag_seconds(), std::nullopt);
  EXPECT_EQ(links->front().partitions[0].position, std::nullopt);
}

TEST(MergeLinks, LagUnknownInOnePartition_IsNotZeroInTheSum) {
  const auto links = merge_links({{1, R"({"links": [{"name": "eu", "state": "running", "flows": [
      {"topic": "bids", "state": "mirroring", "lag": 0, "lag_seconds": 0},
      {"topic": "old", "state": "promoted"}, {"topic": "wins", "state": "stopped"}]}]})"}});
  ASSERT_TRUE(links) << links.error().message;
  EXPECT_EQ(links->front().lag(), std::nullopt);
  EXPECT_EQ(links->front().lag_seconds(), std::nullopt);
  EXPECT_EQ(links->front().late_topics(), std::set<std::string>{"wins"});
}

TEST(ParseObject, Error_NamesLineAndColumn) {
  EXPECT_EQ(parse_object("{\"paused\": true}"), (Json{{"paused", true}}));
  EXPECT_EQ(parse_object("[]").error().message, "expected a JSON object");
  const std::string error = parse_object("{\n  \"a\": 1,\n}").error().message;
  EXPECT_TRUE(error.starts_with("invalid JSON: line 3, column 1: ")) << error;
}

TEST(MergeLinks, BrokenJson_NamesBrokerAndPlace) {
  const std::string error = merge_links({{7, "{\n  \"links\": [,\n"}}).error().message;
  EXPECT_TRUE(error.starts_with("broker 7 returned a malformed list of links: invalid JSON: line 2, "))
      << error;
}

TEST(MergeLinks, WhatIsNotUnderstood_NamesTheBroker) {
  for (const char* text : {"", "[]", R"({"links": [{"state": "running"}]})", R"({"links": [{"name": 3}]})"}) {
    const auto links = merge_links({{7, text}});
    ASSERT_FALSE(links) << text;
    EXPECT_EQ(links.error().code, Errc::kCorruption);
    EXPECT_NE(links.error().message.find("broker 7"), std::string::npos);
  }
}

}  // namespace
}  // namespace tributary::ops
