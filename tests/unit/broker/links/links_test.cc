// A link between two brokers in this process.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "group_client.h"

namespace tributary::broker {
namespace {

using namespace test;
using testing::ElementsAre;

class LinksTest : public BrokerTest {
 protected:
  // `flow` is the rest of its definition.
  void link(std::string_view flow, std::string_view rest = "") {
    configure(fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100, {}
                              "flows": [{{"topics": "events"{}}}]}})",
                          source_.port(), rest, flow));
  }
  // Null takes the definition away.
  void configure(const std::optional<std::string>& definition) { set("tributary.link.edge", definition); }
  void set(std::string_view key, const std::optional<std::string>& definition) {
    const auto reply = alter(key, definition);
    ASSERT_TRUE(reply);
    ASSERT_EQ(reply->responses.at(0).error_code, ErrorCode::kNone)
        << reply->responses[0].error_message.value_or("");
  }
  Reply<wire::IncrementalAlterConfigsResponse> alter(std::string_view key,
                                                     const std::optional<std::string>& definition) {
    return alter(here_, key, definition);
  }
  static Reply<wire::IncrementalAlterConfigsResponse> alter(const RunningBroker& broker, std::string_view key,
                                                            const std::optional<std::string>& definition) {
    wire::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 4;
    resource.configs.push_back({key,
                                static_cast<int8_t>(definition ? 0 : 1),
                                definition ? std::optional<std::string_view>(*definition) : std::nullopt,
                                {}});
    return broker.client().call<wire::IncrementalAlterConfigsResponse>(request, 1);
  }
  // Where batches begin here, in the first partition; none while there is no such topic.
  std::vector<int64_t> here(int64_t from = 0, const std::string& topic = "events") {
    return offsets_in(here_, from, topic);
  }
  static std::vector<int64_t> offsets_in(const RunningBroker& broker, int64_t from = 0,
                                         const std::string& topic = "events") {
    Client client = broker.client();
    wire::MetadataRequest request;
    request.topics->emplace_back().name = topic;
    request.allow_auto_topic_creation = false;
    const auto reply = client.call<wire::MetadataResponse>(request, 12);
    if (!reply || reply->topics.at(0).error_code != ErrorCode::kNone) return {};
    FetchSpec spec;
    spec.offset = from;
    const auto answer =
        client.call<wire::FetchResponse>(fetch_request({topic, reply->topics[0].topic_id}, spec), 17);
    const auto* data = only_partition(answer);
    return data != nullptr && data->records ? base_offsets(*data->records) : std::vector<int64_t>{};
  }
  std::string record_of_mirror() { return value_of("tributary.mirror.events"); }
  std::string value_of(std::string_view key) { return value_in(here_, key); }
  static std::string value_in(const RunningBroker& broker, std::string_view key, std::string_view of = "") {
    wire::DescribeConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 4;
    resource.resource_name = of;
    resource.configuration_keys.emplace({key});
    Client client = broker.client();
    const auto reply = client.call<wire::DescribeConfigsResponse>(request, 4);
    const auto& configs = reply->results.at(0).configs;
    return configs.empty() ? "" : std::string(configs[0].value.value_or(""));
  }
  bool mirror_is(const std::string& state) {
    return record_of_mirror().find("\"state\":\"" + state + '"') != std::string::npos;
  }
  // As an operator does.
  void move_mirror(const std::string& from, const std::string& to) {
    std::string record = record_of_mirror();
    ASSERT_TRUE(mirror_is(from)) << record;
    set("tributary.mirror.events",
        record.replace(record.find('"' + from + '"'), from.size() + 2, '"' + to + '"'));
  }
  Topic topic_here(Client& client, const std::string& name) {
    wire::MetadataRequest request;
    request.topics->emplace_back().name = name;
    return {name, client.call<wire::MetadataResponse>(request, 12)->topics.at(0).topic_id};
  }
  Topic events_here(Client& client) { return topic_here(client, "events"); }
  bool comes(const std::vector<int64_t>& offsets, int64_t from = 0) {
    return eventually([&] { return here(from) == offsets; });
  }

  int64_t offsets_end(const std::string& topic) { return find_here(topic, -1); }
  // Where the first record of that time is here.
  int64_t find_here(const std::string& topic, TimestampMs time) {
    wire::ListOffsetsRequest request;
    auto& asked = request.topics.emplace_back();
    asked.name = topic;
    asked.partitions.push_back({0, -1, time, {}});
    Client client = here_.client();
    const auto reply = client.call<wire::ListOffsetsResponse>(request, 7);
    return reply ? reply->topics.at(0).partitions.at(0).offset : -1;
  }
  bool follows(std::string_view group, int64_t offset, const std::string& topic = "events") {
    Client client = here_.client();
    return eventually([&] { return committed(client, group, {topic, {}}, 0) == offset; });
  }

  bool commit_there(const std::string& group, int64_t offset) {
    return eventually([&] {
      return find_coordinator(source_client_, group) == ErrorCode::kNone &&
             commit(source_client_, {group}, events_, 0, offset) == ErrorCode::kNone;
    });
  }

  const RunningBroker::Overrides settings_ =
      with({"offsets.topic.replication.factor=1", "offsets.topic.num.partitions=3",
            "group.initial.rebalance.delay.ms=0"});
  RunningBroker source_{settings_};
  RunningBroker here_{settings_};
  Client source_client_ = source_.client();
  Topic events_ = create_topic(source_client_, "events", 2);
};
TRIBUTARY_ON_SHARDS(LinksTest);

TEST_P(LinksTest, WhatIsThereAndWhatComes_IsCopiedAtItsOffsets) {
  for (const int records : {1, 3}) produce(source_client_, events_, BatchSpec{.records = records});
  link("");
  ASSERT_TRUE(comes({0, 1}));
  produce(source_client_, events_);
  EXPECT_TRUE(comes({0, 1, 4}));
  here_.restart();
  produce(source_client_, events_);
  EXPECT_TRUE(comes({0, 1, 4, 5})) << "after what was copied before";
}

TEST_P(LinksTest, SourceThatHasDeletedItsFirstRecords_IsCopiedFromWhereItBegins) {
  for (int i = 0; i < 3; ++i) produce(source_client_, events_);
  wire::DeleteRecordsRequest request;
  auto& topic = request.topics.emplace_back();
  topic.name = "events";
  topic.partitions.push_back({0, 2, {}});
  ASSERT_TRUE(source_client_.call<wire::DeleteRecordsResponse>(request, 2));
  link("");
  EXPECT_TRUE(comes({2}, 2));
  EXPECT_THAT(here(1), ElementsAre()) << "out of range, as at the source";
}

TEST_P(LinksTest, StartAtATime_FindsItsFirstRecord) {
  for (int i = 0; i < 3; ++i)
    produce(source_client_, events_, BatchSpec{.timestamp = 1'700'000'000'000 + i * 1000});
  link(R"(, "start": "2023-11-14T22:13:21Z")");
  EXPECT_TRUE(comes({1, 2}, 1));
}

TEST_P(LinksTest, StartAtTheEnd_LeavesOutWhatWasThereFirstAndNothingElse) {
  const auto define = [this](std::string_view rest) {
    configure(fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100, {}
                              "flows": [{{"name": "f", "topics": "events.*", "start": "latest"}}]}})",
                          source_.port(), rest));
  };
  for (int i = 0; i < 2; ++i) produce(source_client_, events_);
  define("");
  ASSERT_TRUE(eventually([&] { return !value_of("tributary.start.edge.f").empty(); }));
  define(R"("paused": true,)");
  produce(source_client_, events_);
  produce(source_client_, create_topic(source_client_, "events2"));
  here_.restart();
  define("");
  EXPECT_TRUE(comes({2}, 2));
  EXPECT_TRUE(eventually([&] { return here(0, "events2") == std::vector<int64_t>{0}; }));
}

TEST_P(LinksTest, PausedAndTakenAway_GoesOnWhereItWas) {
  produce(source_client_, events_);
  link("");
  ASSERT_TRUE(comes({0}));
  link("", R"("paused": true,)");
  produce(source_client_, events_);
  configure(std::nullopt);
  link("");
  EXPECT_TRUE(comes({0, 1}));
}

TEST_P(LinksTest, TopicThatWasHereFirst_IsNotWrittenTo) {
  Client client = here_.client();
  const Topic own = create_topic(client, "events", 2);
  produce(client, own, BatchSpec{.records = 5});
  produce(source_client_, events_);
  produce(source_client_, create_topic(source_client_, "events2"));
  configure(
      fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "flows": [{{"topics": "events.*"}}]}})", source_.port()));
  ASSERT_TRUE(eventually([&] { return here(0, "events2") == std::vector<int64_t>{0}; }));
  EXPECT_THAT(here(), ElementsAre(0));
  EXPECT_EQ(produce(client, own).base_offset, 5);
}

int64_t new_producer(Client& client) {
  wire::InitProducerIdRequest request;
  request.transactional_id = std::nullopt;
  return client.call<wire::InitProducerIdResponse>(request, 4)->producer_id;
}

TEST_P(LinksTest, Promoted_HasAllOfTheSourceAndGoesOnForItsProducers) {
  const int64_t theirs = new_producer(source_client_);
  produce(source_client_, events_, {.producer_id = theirs, .sequence = 0});
  link("");
  ASSERT_TRUE(comes({0}));
  Client client = here_.client();
  const Topic topic = events_here(client);
  EXPECT_EQ(produce(client, topic).error, ErrorCode::kInvalidRequest);

  move_mirror("mirror", "paused");
  for (int32_t i = 1; i < 4; ++i) produce(source_client_, events_, {.producer_id = theirs, .sequence = i});
  move_mirror("paused", "promoting");
  ASSERT_TRUE(eventually([&] { return mirror_is("promoted"); }));
  ASSERT_TRUE(eventually([&] {
    return produce(client, topic, {.producer_id = theirs, .sequence = 3}).error == ErrorCode::kNone;
  }));
  EXPECT_EQ(produce(client, topic, {.producer_id = theirs, .sequence = 3}).base_offset, 3) << "a repeat";
  EXPECT_EQ(produce(client, topic, {.producer_id = theirs, .sequence = 4}).base_offset, 4);

  const int64_t ours = new_producer(client);
  EXPECT_NE(ours, theirs);
  EXPECT_EQ(produce(client, topic, {.producer_id = ours, .sequence = 0}).base_offset, 5);
  produce(source_client_, events_);
  here_.restart();
  EXPECT_THAT(here(), ElementsAre(0, 1, 2, 3, 4, 5)) << "the source has no say any more";
}

TEST_P(LinksTest, FailedOver_WithoutSourceAndLink_IsWrittenTo) {
  produce(source_client_, events_);
  link("");
  ASSERT_TRUE(comes({0}));
  source_.kill();
  move_mirror("mirror", "promoting");
  here_.restart();
  EXPECT_FALSE(mirror_is("promoted")) << "nobody knows whether all is here";
  configure(std::nullopt);
  move_mirror("promoting", "detaching");
  ASSERT_TRUE(eventually([&] { return mirror_is("promoted"); }));
  Client client = here_.client();
  const Topic topic = events_here(client);
  EXPECT_TRUE(eventually([&] { return produce(client, topic).base_offset == 1; }));
}

// A transaction that names a mirror is refused its records, and ended there all the same.
TEST_P(LinksTest, MarkersOfATransaction_TakeNoOffsetOfTheSource) {
  produce(source_client_, events_);
  link("");
  ASSERT_TRUE(comes({0}));
  wire::WriteTxnMarkersRequest request;
  request.markers.emplace_back().producer_id = 7;
  request.markers[0].topics.push_back({"events", {0}, {}});
  const auto reply = here_.client().call<wire::WriteTxnMarkersResponse>(request, 2);
  ASSERT_TRUE(reply && reply->markers.size() == 1);
  EXPECT_EQ(reply->markers[0].topics.at(0).partitions.at(0).error_code, ErrorCode::kNone);
  ASSERT_THAT(here(), ElementsAre(0));
  produce(source_client_, events_, BatchSpec{.records = 2});
  produce(source_client_, events_);
  EXPECT_TRUE(comes({0, 1, 3}));
}

// What the source can be told to make its topic a mirror again; empty: nothing yet.
std::string way_back(const std::string& report) {
  const auto all = nlohmann::json::parse(report, nullptr, false);
  if (!all.is_object() || all["links"].empty() || all["links"][0]["returns"].empty()) return "";
  const auto record = all["links"][0]["returns"][0].value("record", nlohmann::json());
  return record.is_null() ? "" : record.dump();
}

TEST_P(LinksTest, Failback_CutsWhatNeverCameAndFollowsTheNewPrimary) {
  for (int i = 0; i < 2; ++i) produce(source_client_, events_);
  link("");
  ASSERT_TRUE(comes({0, 1}));
  move_mirror("mirror", "detaching");
  ASSERT_TRUE(eventually([&] { return mirror_is("promoted"); }));
  for (int i = 0; i < 3; ++i) produce(source_client_, events_);
  Client client = here_.client();
  const Topic topic = events_here(client);
  ASSERT_TRUE(eventually([&] { return produce(client, topic, {.records = 5}).base_offset == 2; }));

  alter(source_, "tributary.link.back",
        fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100,
                         "flows": [{{"topics": "events"}}]}})",
                    here_.port()));
  std::string record;
  ASSERT_TRUE(eventually([&] {
    record = way_back(value_in(source_, "tributary.links", "1"));
    return !record.empty();
  }));
  EXPECT_THAT(offsets_in(source_), ElementsAre(0, 1, 2, 3, 4)) << "nothing happens unasked";
  alter(source_, "tributary.mirror.events", record);
  ASSERT_TRUE(eventually([&] { return offsets_in(source_) == std::vector<int64_t>{0, 1, 2}; }));
  EXPECT_THAT(offsets_in(source_, 0, "events.saved-1"), testing::Not(testing::IsEmpty()));
  EXPECT_EQ(produce(source_client_, events_).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(produce(client, topic).base_offset, 7);
  EXPECT_TRUE(eventually([&] { return offsets_in(source_) == std::vector<int64_t>{0, 1, 2, 7}; }));
}

TEST_P(LinksTest, ClustersThatCopyEachOther_MakeNoCopiesOfCopies) {
  const auto link_to = [](const RunningBroker& broker) {
    return fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100,
                            "flows": [{{"topics": ".*", "into": "{{link}}.{{topic}}"}}]}})",
                       broker.port());
  };
  produce(source_client_, events_);
  configure(link_to(source_));
  ASSERT_TRUE(eventually([&] { return here(0, "edge.events") == std::vector<int64_t>{0}; }));
  Client client = here_.client();
  produce(client, create_topic(client, "own"));
  alter(source_, "tributary.link.centre", link_to(here_));
  ASSERT_TRUE(eventually([&] { return offsets_in(source_, 0, "centre.own") == std::vector<int64_t>{0}; }));
  EXPECT_EQ(value_in(source_, "tributary.mirror.centre.edge.events"), "");
}

TEST_P(LinksTest, Rewind_GathersOnceMore) {
  for (int i = 0; i < 2; ++i) produce(source_client_, events_);
  link(R"(, "mode": "gather", "into": "all", "name": "f")");
  const auto kept = [&] { return here_.metric("tributary_link_records_kept_total"); };
  ASSERT_TRUE(eventually([&] { return kept() == 2; }));
  const int64_t end = offsets_end("all");
  set("tributary.rewind.edge.f", R"({"number": 1, "to": "earliest"})");
  EXPECT_TRUE(eventually([&] { return offsets_end("all") >= end + 3; })) << "both, and their position";
  here_.restart();
  produce(source_client_, events_);
  EXPECT_TRUE(eventually([&] { return kept() == 1; })) << "and no more than that";
}

// What this broker says of its links, with "state":"done" for each partition that needs nothing more.
size_t count_done(const std::string& report) {
  size_t done = 0;
  for (size_t at = 0; (at = report.find(R"("state":"done")", at)) != std::string::npos; ++at) ++done;
  return done;
}

TEST_P(LinksTest, SpanOfThisCluster_IsCopiedOnceAndNoMore) {
  constexpr TimestampMs kFirst = 1'700'000'000'000;
  Client client = here_.client();
  const Topic own = create_topic(client, "own", 2);
  for (int i = 0; i < 10; ++i) produce(client, own, BatchSpec{.timestamp = kFirst + i * 1000}, i % 2);
  const auto define = [&] {  // its port is another after each start
    configure(fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100, "flows": [{{
                                "topics": "own", "mode": "gather", "into": "again", "timestamps": "now",
                                "start": "{}", "end": "{}"}}]}})",
                          here_.port(), kFirst + 2000, kFirst + 7000));
  };
  define();
  const auto is_done = [&] { return count_done(value_in(here_, "tributary.links", "1")) == 2; };
  ASSERT_TRUE(eventually(is_done));
  EXPECT_EQ(here_.metric("tributary_link_records_kept_total"), 5);
  EXPECT_EQ(here_.metric("tributary_link_lag_offsets"), 0);
  EXPECT_GT(find_here("again", kFirst + 10'000), 0) << "they have the time of the copy";
  const int64_t end = offsets_end("again");
  here_.restart();
  define();
  Client later = here_.client();
  produce(later, own, BatchSpec{.timestamp = kFirst + 3000});
  ASSERT_TRUE(eventually(is_done));
  EXPECT_EQ(here_.metric("tributary_link_records_scanned_total"), 0);
  EXPECT_LE(offsets_end("again"), end + 1) << "at most the positions once more";
}

constexpr std::string_view kGroups = R"("groups": "g.*", "group_sync_ms": 100,)";

TEST_P(LinksTest, GroupsOffset_FollowsItsSourceBothWays) {
  produce(source_client_, events_, BatchSpec{.records = 9});
  ASSERT_TRUE(commit_there("other", 7) && commit_there("g", 7));
  link("", kGroups);
  EXPECT_TRUE(follows("g", 7));
  ASSERT_TRUE(commit_there("g", 3));
  EXPECT_TRUE(follows("g", 3));
  Client client = here_.client();
  EXPECT_EQ(committed(client, "other", events_, 0), -1);
  EXPECT_TRUE(eventually([&] { return here_.metric("tributary_link_group_offsets_total") >= 2; }));
}

TEST_P(LinksTest, GroupWithMembersHere_IsLeftAloneUntilTheyHaveGone) {
  produce(source_client_, events_, BatchSpec{.records = 9});
  link("", kGroups);
  Client client = here_.client();
  ASSERT_TRUE(eventually([&] { return find_coordinator(client, "g1") == ErrorCode::kNone; }));
  const Membership member = join_alone(client, "g1");
  // In this order they are committed here, too.
  ASSERT_TRUE(commit_there("g1", 7) && commit_there("g2", 7));
  EXPECT_TRUE(follows("g2", 7));
  EXPECT_EQ(committed(client, "g1", events_, 0), -1);
  EXPECT_EQ(heartbeat(client, member), ErrorCode::kNone);
  EXPECT_EQ(leave(client, member), ErrorCode::kNone);
  EXPECT_TRUE(follows("g1", 7));
}

TEST_P(LinksTest, GroupOfGatheredRecords_GoesOnAtTheFirstItHasNotRead) {
  Client client = here_.client();
  create_topic(client, "all");
  for (int i = 0; i < 6; ++i)
    produce(source_client_, events_, BatchSpec{.timestamp = 1'700'000'000'000 + i * 1000}, (i + 1) % 2);
  link(R"(, "mode": "gather", "into": "all")", kGroups);
  ASSERT_TRUE(eventually([&] { return find_here("all", 1'700'000'005'000) >= 0; }));
  ASSERT_TRUE(commit_there("g", 2));
  EXPECT_TRUE(follows("g", find_here("all", 1'700'000'005'000), "all"));
}

// The positions in the log are kept, whoever knows of a source.
TEST_P(LinksTest, RecordsDeletedWhileTheLinkRests_WhatWasGatheredDoesNotComeAgain) {
  constexpr TimestampMs kFirst = 1'700'000'000'000, kLast = kFirst + 5000;
  const std::string gather = R"(, "mode": "gather", "into": "all")";
  Client client = here_.client();
  create_topic(client, "all");
  for (int i = 0; i < 3; ++i) produce(source_client_, events_, BatchSpec{.timestamp = kFirst + i});
  link(gather);
  ASSERT_TRUE(eventually([&] { return find_here("all", kFirst + 2) >= 0; }));
  link(gather, R"("paused": true,)");
  here_.restart();
  Client again = here_.client();
  produce(again, topic_here(again, "all"), BatchSpec{.timestamp = kFirst});
  wire::DeleteRecordsRequest request;
  request.timeout_ms = 10'000;
  auto& topic = request.topics.emplace_back();
  topic.name = "all";
  topic.partitions.push_back({0, -1, {}});
  const auto deleted = again.call<wire::DeleteRecordsResponse>(request, 2);
  ASSERT_TRUE(deleted);
  ASSERT_EQ(deleted->topics.at(0).partitions.at(0).error_code, wire::ErrorCode::kNone);
  link(gather);
  produce(source_client_, events_, BatchSpec{.timestamp = kLast});
  ASSERT_TRUE(eventually([&] { return find_here("all", kLast) >= 0; }));
  EXPECT_EQ(find_here("all", kFirst), find_here("all", kLast)) << "nothing older is there";
}

TEST_P(LinksTest, Filter_IsCarriedOutAtTheSource) {
  constexpr size_t kBatches = 50;
  size_t written = 0;
  for (size_t i = 0; i < kBatches; ++i) {
    const auto batch =
        make_batch({.records = 10, .value_size = 1000, .timestamp = 1'000'000 + static_cast<int64_t>(i)});
    produce(source_client_, events_, batch);
    written += batch.size();
  }
  const auto kept = [&] { return here_.metric("tributary_link_records_kept_total"); };
  link(R"(, "mode": "gather", "into": "gathered", "filter": "timestamp == 1000009")");
  ASSERT_TRUE(eventually([&] { return kept() == 10; }));
  EXPECT_GE(source_.metric("tributary_fetch_filter_scanned_bytes_total"), static_cast<double>(written));
  EXPECT_LT(here_.metric("tributary_link_bytes_total"), static_cast<double>(written) / 20);
  produce(source_client_, events_, BatchSpec{.timestamp = 1'000'009});
  EXPECT_TRUE(eventually([&] { return kept() == 11; }));
}

TEST_P(LinksTest, Limit_HoldsWhatWouldComeAtOnce) {
  constexpr int kBatches = 50;
  for (int i = 0; i < kBatches; ++i) produce(source_client_, events_, BatchSpec{.value_size = 1000});
  link("", R"("max_bytes_per_second": 100,)");
  const auto copied = [&] { return here_.metric("tributary_link_records_kept_total"); };
  ASSERT_TRUE(eventually([&] { return copied() > 0; }));
  EXPECT_LT(copied(), kBatches / 2);
}

TEST_P(LinksTest, StatusAskedForTwice_IsToldOnce) {
  link("");
  wire::DescribeConfigsRequest request;
  for (int i = 0; i < 2; ++i) {
    auto& resource = request.resources.emplace_back();
    resource.resource_type = 4;
    resource.resource_name = "1";
    resource.configuration_keys.emplace({std::string_view("tributary.links")});
  }
  Client client = here_.client();
  const auto reply = client.call<wire::DescribeConfigsResponse>(request, 4);
  ASSERT_TRUE(reply);
  ASSERT_EQ(reply->results.size(), 1U);
  ASSERT_EQ(reply->results[0].configs.size(), 1U);
  EXPECT_NE(reply->results[0].configs[0].value.value_or("").find("\"edge\""), std::string::npos);
}

TEST_P(LinksTest, ReportOnOneLink_LeavesOutTheOthers) {
  link("");
  set("tributary.link.other", R"({"bootstrap": "127.0.0.1:1", "paused": true, "flows": [{"topics": "x"}]})");
  const auto told = [&](const std::string& name) { return value_in(here_, "tributary.links/" + name, "1"); };
  ASSERT_TRUE(eventually([&] { return told("edge").contains("\"mirroring\"") && !told("other").empty(); }));
  EXPECT_THAT(told("other"), testing::HasSubstr("\"name\":\"other\""));
  EXPECT_THAT(told("other"), testing::Not(testing::HasSubstr("events")));
  EXPECT_EQ(told("absent"), "");
}

// It goes to a lane of its own and back.
TEST_P(LinksTest, FarBehind_IsCaughtUpAndGoesOn) {
  constexpr int kBatches = 60;
  const auto write = [&] {
    for (int i = 0; i < kBatches; ++i) produce(source_client_, events_, BatchSpec{.value_size = 10'000});
  };
  const auto copied = [&] { return here_.metric("tributary_link_records_kept_total"); };
  write();
  link("", R"("fetch_max_bytes": 65536,)");
  ASSERT_TRUE(eventually([&] { return copied() == kBatches; }));
  for (int i = 1; i <= 3; ++i) {
    produce(source_client_, events_);
    ASSERT_TRUE(comes({kBatches + i - 1}, kBatches + i - 1));
  }
  write();
  EXPECT_TRUE(eventually([&] { return copied() == 2 * kBatches + 3; }));
}

// What the link says of a partition here, and of itself: state and reason.
std::pair<std::string, std::string> state_in(const std::string& report, const std::string& topic = "") {
  const auto all = nlohmann::json::parse(report, nullptr, false);
  if (!all.is_object() || all["links"].empty()) return {};
  const auto& link = all["links"][0];
  if (topic.empty()) return {link["state"], link["reason"]};
  for (const auto& flow : link["flows"]) {
    if (flow["topic"] == topic) return {flow["state"], flow["reason"]};
  }
  return {};
}

TEST_P(LinksTest, TopicThatCannotBeMade_IsToldAndMadeOnceItCan) {
  Client client = here_.client();
  create_topic(client, "eve_nts");
  produce(source_client_, create_topic(source_client_, "eve.nts"));
  configure(fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100,
                             "flows": [{{"topics": "eve.nts"}}]}})",
                        source_.port()));
  const auto told = [&] { return state_in(value_in(here_, "tributary.links", "1")); };
  ASSERT_TRUE(eventually([&] { return told().first == "degraded"; }));
  EXPECT_THAT(told().second, testing::HasSubstr("collides"));
  EXPECT_EQ(here_.metric("tributary_link_refused_topics"), 1);
  EXPECT_EQ(here_.metric("tributary_link_up"), 0);
  ASSERT_TRUE(client.call<wire::DeleteTopicsResponse>(delete_request("eve_nts"), 6));
  ASSERT_TRUE(eventually([&] { return here(0, "eve.nts") == std::vector<int64_t>{0}; }));
  EXPECT_TRUE(eventually([&] { return told().first == "running"; }));
  EXPECT_EQ(here_.metric("tributary_link_up"), 1);
}

TEST_P(LinksTest, PromotionWithoutSource_SaysThatItWaits) {
  produce(source_client_, events_);
  link("");
  ASSERT_TRUE(comes({0}));
  source_.kill();
  move_mirror("mirror", "promoting");
  const auto waits = [&] {
    const auto told = state_in(value_in(here_, "tributary.links", "1"), "events");
    return told.second.starts_with("the promotion is waiting: ");
  };
  EXPECT_TRUE(eventually(waits));
  here_.restart();
  EXPECT_TRUE(eventually(waits));
}

TEST_P(LinksTest, MirrorThatIsNotCopied_IsToldWithItsReason) {
  produce(source_client_, events_);
  link("");
  ASSERT_TRUE(comes({0}));
  const auto told = [&](const std::string& topic) {
    return state_in(value_in(here_, "tributary.links", "1"), topic);
  };
  move_mirror("mirror", "paused");
  EXPECT_TRUE(eventually([&] { return told("events").first == "paused"; }));
  move_mirror("paused", "mirror");
  EXPECT_TRUE(eventually([&] { return told("events").first == "mirroring"; }));
  ASSERT_TRUE(source_client_.call<wire::DeleteTopicsResponse>(delete_request("events"), 6));
  ASSERT_TRUE(eventually([&] { return told("events").first == "stopped"; }));
  EXPECT_THAT(told("events").second, testing::HasSubstr("the source no longer has topic events"));
  EXPECT_EQ(told("").first, "degraded");
  configure(std::nullopt);
  EXPECT_TRUE(eventually([&] { return told("").first == "deleted"; }));
  EXPECT_EQ(told("events").second, "the link is deleted");
}

// Nothing more comes from the source that could tell.
TEST_P(LinksTest, DeadLettersThatCouldNotBeWritten_StallTheirSourceNoLonger) {
  Client client = here_.client();
  create_topic(client, "dead");
  set("message.max.bytes", "10");
  produce(source_client_, create_topic(source_client_, "one"));
  configure(fmt::format(R"({{"bootstrap": "127.0.0.1:{}", "metadata_refresh_ms": 100, "flows": [
                            {{"topics": "one", "mode": "gather", "into": "all", "filter": "json(\"/a\") == 1",
                              "unparsable": "dead-letter", "dead_letter": "dead"}}]}})",
                        source_.port()));
  const auto told = [&] { return state_in(value_in(here_, "tributary.links", "1"), "all"); };
  ASSERT_TRUE(eventually([&] { return told().first == "stalled"; }));
  EXPECT_THAT(told().second, testing::HasSubstr("cannot write to dead"));
  set("message.max.bytes", std::nullopt);
  ASSERT_TRUE(eventually([&] { return here(0, "dead") == std::vector<int64_t>{0}; }));
  EXPECT_TRUE(eventually([&] { return told().first == "gathering"; })) << told().second;
  EXPECT_TRUE(eventually([&] { return here_.metric("tributary_link_lag_seconds") == 0; }));
}

TEST_P(LinksTest, DeletedWhileAFileDefinesIt_ComesBackWithAnotherDefinition) {
  produce(source_client_, events_);
  const auto define = [&](int refresh_ms, std::string_view topic) {
    return fmt::format(
        R"({{"bootstrap":"127.0.0.1:{}","metadata_refresh_ms":{},"flows":[{{"topics":"{}"}}]}})",
        source_.port(), refresh_ms, topic);
  };
  const auto first_link = [&] {
    const auto all = nlohmann::json::parse(value_in(here_, "tributary.links", "1"), nullptr, false);
    return all.is_object() ? all["links"][0].value("name", "") : "";
  };
  const std::string other = "tributary.link.other=" + define(100, "none");
  configure(fmt::format(R"({{"deleted": true, "definitions": [{}]}})", define(100, "events")));
  here_.reload({"tributary.link.edge=" + define(100, "events"), other});
  EXPECT_TRUE(eventually([&] { return first_link() == "other"; }));
  here_.reload({"tributary.link.edge=" + define(200, "events"), other});
  EXPECT_TRUE(eventually([&] { return first_link() == "edge"; }));
  EXPECT_TRUE(comes({0}));
}

TEST_P(LinksTest, WrongDefinition_IsRefusedAndSaidWhy) {
  const auto reply =
      alter("tributary.link.edge",
            R"({"bootstrap": "a:1", "flows": [{"topics": "t", "mode": "gather", "filter": "key"}]})");
  ASSERT_TRUE(reply);
  EXPECT_EQ(reply->responses.at(0).error_code, ErrorCode::kInvalidConfig);
  EXPECT_EQ(reply->responses[0].error_message,
            "link edge: flows[0].filter: filter, column 4: expected a comparison, not the end of the filter");
  configure(R"({"deleted": true})");

  wire::AlterConfigsRequest whole;
  auto& resource = whole.resources.emplace_back();
  resource.resource_type = 4;
  resource.configs.push_back({"tributary.link.edge", "{}", {}});
  const auto answer = here_.client().call<wire::AlterConfigsResponse>(whole, 2);
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->responses.at(0).error_code, ErrorCode::kInvalidConfig);
}

}  // namespace
}  // namespace tributary::broker
