#include "tributary/link/definition.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tributary/base/name_patterns.h"

namespace tributary::link {
namespace {

std::string fault(std::string_view json, std::string_view name = "east") {
  const auto link = parse_link(name, json);
  return link ? "" : link.error().message;
}

constexpr std::string_view kWhole = R"({
  "bootstrap": ["a:9092", "b:9092"], "cluster_id": "abc", "client_rack": "r1", "paused": true, "connections": 2,
  "max_bytes_per_second": 1000, "groups": ["g.*"], "exclude_groups": ["gx"],
  "flows": [
    {"name": "whole", "topics": ["orders", "bids\\..*"], "exclude": ["bids\\.test"], "into": "{link}.{topic}",
     "start": "latest", "lost": "gap"},
    {"mode": "gather", "topics": "clicks", "into": "all", "filter": "json(\"/a\") == 1", "unparsable": "dead-letter",
     "dead_letter": "bad", "start": "2026-01-02T00:00:00Z", "end": "2026-01-02T00:00:01Z", "partitions": [0, 3],
     "timestamps": "now"}
  ]})";

Result<LinkDefinition> with_replay(const std::string& fields) {
  return parse_link(
      "again",
      R"({"bootstrap": "a:1", "flows": [{"topics": "t", "mode": "gather", "replay": {)" + fields + "}}]}");
}

TEST(LinkDefinition, Replay_IsReadAndWrittenBack) {
  const auto link = with_replay(R"("offsets": [[0, 5, 9], [3, 0, 0]], "from_ms": 0, "into_partitions": 6,
                                   "by_headers": true, "otherwise_by": "crc32")");
  ASSERT_TRUE(link) << link.error().message;
  const ReplayDefinition expected{
      {}, {{0, {5, 9}}, {3, {0, 0}}}, {.from = 0}, {6, true, PartitionBy::kCrc32}};
  EXPECT_EQ(link->flows[0].replay, expected);
  EXPECT_EQ(expected.copies(), 12u);
  EXPECT_EQ(parse_link("again", to_json(*link)), *link);
}

TEST(LinkDefinition, MalformedReplay_IsRefused) {
  for (const char* fields :
       {"", R"("offsets": [])", R"("offsets": [[0, 2, 1]])", R"("offsets": [[0, -1, 1]])",
        R"("offsets": [[0, 1]])", R"("offsets": [[0, 1, 2], [0, 1, 2]])",
        R"("offsets": [[4294967296, 1, 2]])", R"("offsets": [[0, 1, 2]], "into_partitions": 0)",
        R"("offsets": [[0, 1, 2]], "topic_id": "x")",
        R"("offsets": [[0, 1, 2]], "into_partitions": 20001, "by_headers": true)",
        R"("offsets": [[0, 1, 2]], "more": 1)"})
    EXPECT_FALSE(with_replay(fields)) << fields;
}

TEST(LinkDefinition, Whole_IsReadAndWrittenBack) {
  const auto link = parse_link("east", kWhole);
  ASSERT_TRUE(link) << link.error().message;
  EXPECT_EQ(link->bootstrap, (std::vector<std::string>{"a:9092", "b:9092"}));
  EXPECT_TRUE(link->paused);
  ASSERT_EQ(link->flows.size(), 2u);
  EXPECT_EQ(link->flows[0].start.kind, StartAt::Kind::kLatest);
  EXPECT_EQ(link->flows[0].lost, Lost::kGap);
  EXPECT_EQ(link->flows[1].name, "1");
  EXPECT_EQ(link->flows[1].topics, std::vector<std::string>{"clicks"}) << "one text is a list of it";
  EXPECT_EQ(link->flows[1].unparsable, Unparsable::kDeadLetter);
  EXPECT_EQ(link->flows[1].start, (StartAt{StartAt::Kind::kTime, 1'767'312'000'000}));
  EXPECT_EQ(link->flows[1].end, 1'767'312'001'000);
  EXPECT_EQ(link->flows[1].partitions, (std::vector<int64_t>{0, 3}));
  EXPECT_EQ(link->flows[1].timestamps, Timestamps::kNow);
  EXPECT_EQ(parse_link("east", to_json(*link)), *link);
  EXPECT_EQ(destination_of(*link, link->flows[0], "orders"), "east.orders");
  EXPECT_EQ(destination_of(*link, link->flows[1], "clicks"), "all");
}

TEST(LinkDefinition, Mistakes_AreNamed) {
  EXPECT_EQ(fault("[]"), "link east: the definition must be a JSON object");
  EXPECT_THAT(fault("{\n\"a\": b}"), testing::StartsWith("link east: invalid JSON: line 2, column 6: "));
  EXPECT_EQ(fault("\xEF\xBB\xBF{\r\n}"), "link east: flows: a link needs at least one flow");
  EXPECT_EQ(fault(R"({"flows":[{"topics":["a"]}]})"),
            "link east: bootstrap: required: the address of at least one source broker");
  EXPECT_EQ(fault(R"({"bootstrap":"a","flows":[{"topics":["a"]}]})"),
            "link east: bootstrap: \"a\" is not a valid address; use host:port");
  EXPECT_EQ(fault(R"({"bootstrap":"a:1"})"), "link east: flows: a link needs at least one flow");
  const auto flow = [](std::string_view fields) {
    return fault(fmt::format(R"({{"bootstrap":"a:1","flows":[{{{}}}]}})", fields));
  };
  EXPECT_EQ(flow(""), "link east: flows[0].topics: required: which topics of the source to copy");
  EXPECT_EQ(flow(R"("topics":["("])"),
            "link east: flows[0].topics: \"(\" is not a valid regular expression: missing ): (");
  EXPECT_EQ(flow(R"("topics":"a","mode":"copy")"),
            "link east: flows[0].mode: \"copy\" is not a valid value; use one of: mirror, gather");
  EXPECT_EQ(flow(R"("topics":"a","filter":"true")"),
            "link east: flows[0].filter: a mirror cannot be filtered; use mode gather");
  EXPECT_EQ(flow(R"("topics":"a.*","into":"b")"),
            "link east: flows[0].into: must contain {topic}, because a mirror copies one topic only; or name "
            "a single topic");
  EXPECT_EQ(flow(R"("topics":"a","mode":"gather","filter":"key")"),
            "link east: flows[0].filter: filter, column 4: expected a comparison, not the end of the filter");
  EXPECT_EQ(flow(R"("topics":"a","mode":"gather","unparsable":"dead-letter")"),
            "link east: flows[0].dead_letter: required if unparsable is dead-letter, and only then");
  EXPECT_EQ(flow(R"("topics":"a","start":"soon")"),
            "link east: flows[0].start: expected earliest, latest or a time");
  EXPECT_EQ(flow(R"("topics":"a","end":"2026-01-02")"),
            "link east: flows[0].mode: must be gather if the flow has end, partitions or timestamps");
  EXPECT_EQ(flow(R"("topics":"a","mode":"gather","end":"latest")"),
            "link east: flows[0].end: expected a time");
  EXPECT_EQ(flow(R"("topics":"a","mode":"gather","start":"2026-01-02","end":"2026-01-02")"),
            "link east: flows[0].end: must be later than start");
  EXPECT_EQ(flow(R"("topics":"a","topic":"b")"), "link east: flows[0].topic: unknown field");
  EXPECT_EQ(
      flow(R"("topics":["a"],"name":"x y")"),
      "link east: flows[0].name: \"x y\" is not a valid name; use at most 100 letters, digits, - and _");
}

TEST(LinkDefinition, Security_IsRefused) {
  for (const std::string_view field :
       {"sasl_mechanism", "ssl_ca_file", "security_protocol", "password", "tls"}) {
    EXPECT_EQ(fault(fmt::format(R"({{"bootstrap":"a:1","{}":"x","flows":[{{"topics":"a"}}]}})", field)),
              fmt::format("link east: {}: a link definition cannot contain secrets; define "
                          "tributary.credentials.NAME in the "
                          "brokers' configuration files, and set credentials to that name",
                          field));
  }
}

TEST(LinkDefinition, Deletion_HidesWhatFilesDefinedThen) {
  EXPECT_FALSE(is_deleted(kWhole));
  EXPECT_FALSE(is_deleted(R"({"deleted": true, "bootstrap": "a:1"})"));
  const std::string_view any = R"({"deleted": true})";
  EXPECT_TRUE(is_deleted(any));
  EXPECT_TRUE(hides(any, kWhole));
  const std::string_view one = R"({"deleted": true, "definitions": [{"bootstrap": "a:1", "flows": []}]})";
  EXPECT_TRUE(is_deleted(one));
  EXPECT_TRUE(hides(one, R"({"flows":[],"bootstrap":"a:1"})"));
  EXPECT_FALSE(hides(one, R"({"flows":[],"bootstrap":"b:1"})")) << "it was changed since";
}

TEST(LinkDefinition, Names_AreOfFewCharacters) {
  EXPECT_NE(fault(kWhole, "a.b"), "");
  EXPECT_NE(fault(kWhole, ""), "");
  EXPECT_NE(fault(kWhole, std::string(101, 'a')), "");
  EXPECT_EQ(fault(kWhole, "us-east_1"), "");
}

TEST(NamePatterns, Names_MatchWhole) {
  const auto patterns = NamePatterns::compile({"a", "b.*"}, {"bx"});
  ASSERT_TRUE(patterns);
  EXPECT_TRUE(patterns->match("a"));
  EXPECT_FALSE(patterns->match("aa"));
  EXPECT_TRUE(patterns->match("bids"));
  EXPECT_FALSE(patterns->match("bx"));
  const auto none = NamePatterns::compile({}, {});
  ASSERT_TRUE(none);
  EXPECT_FALSE(none->match("a"));
}

}  // namespace
}  // namespace tributary::link
