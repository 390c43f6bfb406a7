#include "tributary/link/plan.h"

#include <gmock/gmock.h>

#include "tributary/base/random.h"
#include "unit/control/test_cluster.h"

namespace tributary::link {
namespace {

using control::ResourceType;
using control::test_id;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;

constexpr std::string_view kDefinition =
    R"({"bootstrap": "a:9092", "flows": [{"name": "all", "topics": "t.*", "exclude": "tx"}]})";

// A source with topic "t" of two partitions, led by 11 and 12, and this cluster, where brokers 1 and 2 are.
class PlanTest : public testing::Test {
 protected:
  void SetUp() override {
    source_.cluster_id = "edge";
    source_.brokers[NodeId{11}] = {};
    source_.topics["t"] = topic(1, 2);
    for (const int32_t id : {1, 2}) ASSERT_TRUE(here_.apply(control::broker_record(id)));
  }
  static SourceTopic topic(uint8_t id, size_t partitions) {
    SourceTopic topic{test_id(id), {}, std::map<std::string, std::string>{}};
    for (size_t i = 0; i < partitions; ++i)
      topic.partitions.push_back({NodeId{static_cast<int32_t>(11 + i)}, LeaderEpoch{3}});
    topic.starts.emplace(partitions, 0);
    return topic;
  }
  void make_here(std::string_view name, std::vector<int32_t> leaders) {
    const Uuid id = test_id(50);
    ASSERT_TRUE(here_.apply(control::topic_record(name, id)));
    for (size_t i = 0; i < leaders.size(); ++i)
      ASSERT_TRUE(here_.apply(control::partition(id, static_cast<int32_t>(i), {leaders[i]})));
  }
  void configure(ResourceType type, std::string_view name, const std::string& key, const std::string& value) {
    ASSERT_TRUE(here_.apply(control::config_record(type, name, key, value)));
  }
  void record(const std::string& topic, const MirrorTopic& mirror) {
    configure(ResourceType::kBroker, "", std::string(kMirrorConfigPrefix) + topic, to_json(mirror));
  }
  // After the coordinator has noted the source, the layouts, and the accounts of topics and then of flows.
  Plan plan() {
    for (int round = 0; round < 2; ++round)
      for (const auto& [name, value] : first_plan().notes) configure(ResourceType::kBroker, "", name, value);
    return first_plan();
  }
  Plan first_plan() {
    const auto image = here_.image();
    const auto mirrors = MirrorTopics::read(image->find_config(ResourceType::kBroker, ""), {});
    const auto link = parse_link("eu", definition_);
    EXPECT_TRUE(link) << link.error().message;
    const FailbacksPtr failbacks = Failbacks::read(nullptr);
    Destination here{*image, *mirrors, "centre", NodeId{1}};
    if (has_failbacks_) here.failbacks = failbacks.get();
    return make_plan(*link, source_, choose_topics(*link, source_), here);
  }

  bool has_failbacks_ = false;
  const MirrorTopic mirror_{"eu", "all", "edge", "t", test_id(1), MirrorTopicState::kMirror, ""};
  std::string definition_{kDefinition};
  SourceCatalog source_;
  control::Replay here_;
};

TEST_F(PlanTest, NewTopic_IsRecordedThenMadeThenFed) {
  (*source_.topics["t"].configs)["retention.ms"] = "5";
  Plan step = plan();
  EXPECT_THAT(step.records, ElementsAre(Pair("t", mirror_)));
  EXPECT_THAT(step.topics, IsEmpty()) << "before clients are kept from it";

  record("t", mirror_);
  step = plan();
  EXPECT_THAT(step.records, IsEmpty());
  ASSERT_EQ(step.topics.size(), 1u);
  EXPECT_EQ(step.topics[0].name, "t");
  EXPECT_EQ(step.topics[0].partitions, 2);
  EXPECT_THAT(step.topics[0].configs, ElementsAre(Pair("retention.ms", "5")));

  make_here("t", {2, 1});
  configure(ResourceType::kTopic, "t", "retention.ms", "5");
  step = plan();
  EXPECT_THAT(step.topics, IsEmpty());
  EXPECT_THAT(step.configs, IsEmpty());
  EXPECT_THAT(
      step.feeds,
      ElementsAre(
          Feed{0, "t", test_id(1), 1, NodeId{12}, LeaderEpoch{3}, test_id(50), 1, false, {.first_seen = 0}}))
      << "the other partition is led elsewhere";
}

TEST(Feed, SourceThatMayTellOfOldEpochs_IsAskedWithoutOne) {
  Feed feed;
  feed.epoch = LeaderEpoch{3};
  EXPECT_EQ(feed.leader_epoch(), kNoLeaderEpoch);
  feed.topic_id = test_id(1);
  EXPECT_EQ(feed.leader_epoch(), LeaderEpoch{3});
}

TEST_F(PlanTest, TopicThatIsNoMirror_IsLeftAlone) {
  make_here("t", {1, 1});
  const Plan step = plan();
  EXPECT_THAT(step.refused, ElementsAre(Pair("t", "a topic of this name exists here and is not a mirror")));
  EXPECT_THAT(step.feeds, IsEmpty());
  EXPECT_THAT(step.records, IsEmpty());
}

TEST_F(PlanTest, TopicOfAnotherLink_IsLeftAlone) {
  MirrorTopic other = mirror_;
  other.link = "us";
  record("t", other);
  EXPECT_THAT(plan().refused, ElementsAre(Pair("t", "it is a mirror of t and belongs to link us")));
}

TEST_F(PlanTest, DeletedTopicThatAnotherLinkHasPromoted_IsRefusedWithTheWayOut) {
  MirrorTopic other = mirror_;
  other.link = "us";
  other.state = MirrorTopicState::kPromoted;
  record("t", other);
  EXPECT_THAT(
      plan().refused,
      ElementsAre(Pair("t",
                       "link us previously promoted a topic of this name; to copy it again, run: tributary "
                       "config unset --broker-defaults tributary.mirror.t")));
}

TEST_F(PlanTest, UnreadableRecord_IsToldAndNotReplaced) {
  configure(ResourceType::kBroker, "", "tributary.mirror.t", "{}");
  const Plan step = plan();
  EXPECT_THAT(step.refused, ElementsAre(Pair("t", "tributary.mirror.t: link, topic: required")));
  EXPECT_THAT(step.records, IsEmpty());
}

TEST_F(PlanTest, TopicMadeAnewAtTheSource_IsRefused) {
  record("t", mirror_);
  make_here("t", {1, 1});
  source_.topics["t"].id = test_id(2);
  const Plan step = plan();
  EXPECT_THAT(step.feeds, IsEmpty());
  EXPECT_THAT(step.refused, ElementsAre(Pair("t", testing::HasSubstr("was deleted and recreated"))));
}

TEST_F(PlanTest, MirrorDeletedHere_BeginsAnewWithTheSourcesNewTopic) {
  record("t", mirror_);
  source_.topics["t"].id = test_id(2);
  const Plan step = plan();
  EXPECT_THAT(step.refused, IsEmpty());
  EXPECT_EQ(step.records.at("t").topic_id, test_id(2));
}

TEST_F(PlanTest, TopicDeletedAtTheSource_IsToldAsLongAsItsMirrorIsHere) {
  record("t", mirror_);
  source_.topics.clear();
  EXPECT_THAT(plan().refused, IsEmpty()) << "nothing is left of it";
  make_here("t", {1, 1});
  EXPECT_THAT(plan().refused, ElementsAre(Pair("t", testing::HasSubstr("the source no longer has topic t"))));
  source_.brokers.clear();
  EXPECT_THAT(plan().refused, IsEmpty()) << "who answers has only just started";
}

TEST_F(PlanTest, TopicThatNoFlowSelectsAnyMore_IsTold) {
  record("t", mirror_);
  make_here("t", {1, 1});
  definition_ = R"({"bootstrap": "a:1", "flows": [{"topics": "other"}]})";
  EXPECT_THAT(plan().refused, ElementsAre(Pair("t", testing::HasSubstr("no flow of the link selects"))));
  MirrorTopic mirror = mirror_;
  mirror.state = MirrorTopicState::kPromoted;
  record("t", mirror);
  EXPECT_THAT(plan().refused, IsEmpty());
}

TEST_F(PlanTest, FlowThatSelectsNoTopic_IsToldWithItsPattern) {
  definition_ =
      R"({"bootstrap": "a:1", "flows": [{"topics": "t"}, {"name": "typo", "topics": ["tt", "u.*"]}]})";
  EXPECT_THAT(plan().warnings,
              ElementsAre("flow typo matches no topic of the source (topics: tt, u.*); check the pattern"));
  source_.brokers.clear();
  EXPECT_THAT(plan().warnings, IsEmpty()) << "who answers has only just started";
}

TEST_F(PlanTest, PartitionsWithoutLeaderHere_AreToldAndTheOthersFed) {
  record("t", mirror_);
  make_here("t", {1, -1});
  const Plan step = plan();
  EXPECT_THAT(step.refused, ElementsAre(Pair("t", "1 of its 2 partitions have no leader in this cluster")));
  EXPECT_EQ(step.feeds.size(), 1u);
}

TEST_F(PlanTest, SettingsThatTheSourceDoesNotTell_AreWaitedForAndTold) {
  record("t", mirror_);
  source_.topics["t"].configs.reset();
  EXPECT_THAT(plan().refused, IsEmpty()) << "they were not asked for yet";
  source_.topics["t"].configs_fault = "not authorized";
  const Plan step = plan();
  EXPECT_THAT(step.topics, IsEmpty());
  EXPECT_THAT(step.refused, ElementsAre(Pair("t", "not authorized")));
}

TEST_F(PlanTest, SettingsThatAreNotAllowedHere_HoldUpNoOthers) {
  record("t", mirror_);
  *source_.topics["t"].configs = {
      {"compression.type", "brotli"}, {"retention.ms", "5"}, {"segment.bytes", "1024"}};
  const Plan make = plan();
  EXPECT_THAT(make.topics.at(0).configs,
              ElementsAre(Pair("retention.ms", "5"), Pair("segment.bytes", "1048576")));
  EXPECT_THAT(make.remarks.at("t"), testing::AllOf(testing::HasSubstr("compression.type=brotli"),
                                                   testing::HasSubstr("segment.bytes is 1048576")));
  make_here("t", {1, 1});
  configure(ResourceType::kTopic, "t", "retention.ms", "5");
  configure(ResourceType::kTopic, "t", "segment.bytes", "1048576");
  EXPECT_FALSE(plan().wants_changes()) << "it is not set again and again";
}

TEST_F(PlanTest, SettingTypedAnotherWayAtTheSource_IsNotSetAgainAndAgain) {
  record("t", mirror_);
  make_here("t", {1, 1});
  (*source_.topics["t"].configs)["cleanup.policy"] = "delete, compact";
  configure(ResourceType::kTopic, "t", "cleanup.policy", "delete,compact");
  EXPECT_FALSE(plan().wants_changes());
  configure(ResourceType::kTopic, "t", "cleanup.policy", "delete, compact");
  EXPECT_FALSE(plan().wants_changes()) << "an earlier version stored it as typed";
}

TEST_F(PlanTest, SourceThatGotTopicIds_HasThemRecorded) {
  MirrorTopic old = mirror_;
  old.topic_id = {};
  record("t", old);
  make_here("t", {1, 1});
  const Plan step = plan();
  EXPECT_THAT(step.records, ElementsAre(Pair("t", mirror_)));
  EXPECT_EQ(step.feeds.size(), 2u);
}

TEST_F(PlanTest, PausedAndPromoted_AreNotFed) {
  make_here("t", {1, 1});
  for (const auto state :
       {MirrorTopicState::kPaused, MirrorTopicState::kDetaching, MirrorTopicState::kPromoted}) {
    MirrorTopic mirror = mirror_;
    mirror.state = state;
    record("t", mirror);
    EXPECT_THAT(plan().feeds, IsEmpty());
    EXPECT_THAT(plan().refused, IsEmpty());
  }
}

TEST_F(PlanTest, BeingPromoted_IsFedAnew) {
  make_here("t", {1, 1});
  record("t", mirror_);
  const auto before = plan().feeds;
  MirrorTopic mirror = mirror_;
  mirror.state = MirrorTopicState::kPromoting;
  record("t", mirror);
  const auto feeds = plan().feeds;
  ASSERT_EQ(feeds.size(), 2u);
  EXPECT_NE(feeds, before);
  EXPECT_THAT(feeds, testing::Each(testing::Field(&Feed::promoting, true)));
}

TEST_F(PlanTest, Promoted_IsLeftAloneWhateverBecomesOfTheSource) {
  make_here("t", {1, 1});
  MirrorTopic mirror = mirror_;
  mirror.state = MirrorTopicState::kPromoted;
  record("t", mirror);
  source_.topics["t"] = topic(2, 7);
  const Plan step = plan();
  EXPECT_FALSE(step.wants_changes());
  EXPECT_THAT(step.feeds, IsEmpty());
  EXPECT_THAT(step.refused, IsEmpty()) << "nobody is to be woken for it";
}

TEST_F(PlanTest, Partitions_FollowTheSource) {
  record("t", mirror_);
  make_here("t", {1});
  const Plan fewer = plan();
  EXPECT_THAT(fewer.partitions, ElementsAre(Pair("t", 2)));
  EXPECT_EQ(fewer.feeds.size(), 1u) << "those that are there do not wait";
  source_.topics["t"].partitions.clear();
  const Plan more = plan();
  EXPECT_THAT(
      more.refused,
      ElementsAre(Pair(
          "t", "it has 1 partitions here, but only 0 at the source; add partitions to the source topic")));
  EXPECT_THAT(more.feeds, IsEmpty());
}

TEST_F(PlanTest, Configs_FollowTheSource_ButForThisClustersOwn) {
  record("t", mirror_);
  make_here("t", {1, 1});
  configure(ResourceType::kTopic, "t", "retention.ms", "7");
  configure(ResourceType::kTopic, "t", "segment.ms", "8");
  configure(ResourceType::kTopic, "t", "min.insync.replicas", "1");
  (*source_.topics["t"].configs)["retention.ms"] = "7";
  EXPECT_EQ(plan().configs.size(), 1u);
  (*source_.topics["t"].configs)["retention.ms"] = "5";
  const Plan step = plan();
  ASSERT_EQ(step.configs.size(), 2u);
  EXPECT_EQ(step.configs[0].name, "retention.ms");
  EXPECT_EQ(step.configs[0].value, "5");
  EXPECT_EQ(step.configs[1].name, "segment.ms");
  EXPECT_EQ(step.configs[1].value, std::nullopt);
  source_.topics["t"].configs.reset();
  EXPECT_THAT(plan().configs, IsEmpty()) << "not known is not the same as none";
}

TEST_F(PlanTest, AnotherClusterThanBefore_StopsTheLink) {
  source_.cluster_id = "other";
  EXPECT_EQ(first_plan().fault, "") << "the first one that answers";
  record("t", mirror_);
  EXPECT_THAT(plan().fault,
              testing::StartsWith("the source is cluster other, but the link copies from cluster edge;"));
  EXPECT_THAT(plan().records, IsEmpty());
  source_.cluster_id = "centre";
  EXPECT_EQ(plan().fault, "its source is this cluster itself; only flows with an end can copy from there");
}

TEST_F(PlanTest, ThisCluster_IsASourceOnlyForWhatEnds) {
  const auto define = [this](std::string_view second) {
    definition_ = fmt::format(
        R"({{"bootstrap": "a:1", "flows": [
             {{"topics": "t", "mode": "gather", "into": "all", "end": "2026-01-01", "partitions": [1]}},
             {{"topics": "all", "mode": "gather", "into": "{}"{}}}]}})",
        second == "" ? "again" : "all", second);
  };
  source_.cluster_id = "centre";
  source_.topics["all"] = topic(50, 1);
  make_here("all", {1});
  define("");
  EXPECT_NE(plan().fault, "") << "one of them never ends";
  define(R"(, "end": "2026-01-01")");
  const Plan step = plan();
  EXPECT_EQ(step.fault, "");
  ASSERT_EQ(step.feeds.size(), 1u);
  EXPECT_EQ(step.feeds[0].partition, 1);
  EXPECT_THAT(step.refused, ElementsAre(Pair("all", "a topic cannot be copied into itself")));
}

TEST_F(PlanTest, InternalTopic_IsNeitherCreatedNorWritten) {
  definition_ =
      R"({"bootstrap": "a:9092", "flows": [{"topics": "t", "mode": "gather", "into": "__consumer_offsets"}]})";
  EXPECT_THAT(plan().topics, IsEmpty());
  make_here("__consumer_offsets", {1});
  EXPECT_THAT(plan().feeds, IsEmpty());
  EXPECT_THAT(plan().refused, ElementsAre(Pair("__consumer_offsets", testing::HasSubstr("internal topic"))));

  definition_ =
      R"({"bootstrap": "a:9092", "flows": [{"topics": "t", "mode": "gather", "into": "all", "filter": "key exists",
                    "unparsable": "dead-letter", "dead_letter": "__transaction_state"}]})";
  EXPECT_THAT(plan().topics, ElementsAre(testing::Field(&Plan::NewTopic::name, "all")));

  source_.topics["transaction_state"] = topic(2, 1);
  definition_ = R"({"bootstrap": "a:9092", "flows": [{"topics": "transaction_state", "into": "__{topic}"}]})";
  EXPECT_THAT(plan().refused, ElementsAre(Pair("__transaction_state", testing::HasSubstr("internal topic"))));
}

TEST_F(PlanTest, WhatCameFromHere_DoesNotComeBackUnderAnotherName) {
  definition_ =
      R"({"bootstrap": "a:1", "flows": [{"name": "all", "topics": ".*", "into": "{link}.{topic}"}]})";
  source_.topics["t"].mirror =
      MirrorTopic{"x", "f", "centre", "t", test_id(9), MirrorTopicState::kMirror, ""};
  EXPECT_FALSE(plan().wants_changes());
  source_.topics["t"].mirror->cluster_id = "third";
  EXPECT_THAT(plan().records.at("eu.t").origins, ElementsAre("third"));
  source_.topics["t"].mirror->origins = {"centre"};
  EXPECT_FALSE(plan().wants_changes()) << "by way of a third cluster";
  source_.topics["t"].mirror->state = MirrorTopicState::kPromoted;
  EXPECT_THAT(plan().records.at("eu.t").origins, IsEmpty()) << "it is the source's own now";
}

TEST_F(PlanTest, TopicThatTheSourceHasMadeItsOwn_CanGoBack) {
  make_here("t", {1, 1});
  EXPECT_THAT(plan().returns, IsEmpty()) << "it has nothing to do with the source's";
  MirrorTopic copied{"x", "f", "centre", "t", test_id(50), MirrorTopicState::kMirror, ""};
  const auto offer_for = [&](const MirrorTopic& there) {
    source_.topics["t"].mirror = there;
    const auto returns = plan().returns;
    return returns.contains("t") ? returns.at("t") : Result<MirrorTopic>(fail(Errc::kNotFound, "none"));
  };
  EXPECT_EQ(offer_for(copied).error().message,
            "it is still a mirror in the source cluster; promote it there first");
  copied.state = MirrorTopicState::kPromoted;
  EXPECT_EQ(offer_for(copied).error().message,
            "the source does not know up to which offset both clusters have the same records");
  copied.ends = {3, 4};
  MirrorTopic wanted = mirror_;
  wanted.state = MirrorTopicState::kReturning;
  wanted.ends = {3, 4};
  wanted.ancestors = {{"centre", "t", test_id(50), {3, 4}}};
  wanted.generation = 1;
  ASSERT_TRUE(offer_for(copied));
  EXPECT_EQ(*offer_for(copied), wanted);
  copied.topic_id = test_id(51);
  EXPECT_THAT(offer_for(copied).error().message, testing::HasSubstr("copied another topic"));
  copied.topic_id = test_id(50);
  source_.topics["t"].partitions.pop_back();
  EXPECT_EQ(offer_for(copied).error().message,
            "it has 2 partitions here, but only 1 at the source; add partitions to t there");
}

// A refusal without its counterpart would end a hand-over in the other direction.
TEST_F(PlanTest, SourceWhoseBrokersAreStillFenced_HasTheCounterpartsOfItsOffers) {
  has_failbacks_ = true;
  make_here("t", {1, 1});
  source_.topics["t"].mirror = {"x", "f", "centre", "t", test_id(50), MirrorTopicState::kPromoted, ""};
  source_.topics["t"].mirror->ends = {3, 4};
  source_.brokers.clear();
  const Plan step = plan();
  EXPECT_TRUE(step.returns.contains("t"));
  EXPECT_THAT(step.counterparts, ElementsAre(Pair("t", false)));
}

TEST_F(PlanTest, Returning_IsNotFed) {
  make_here("t", {1, 1});
  MirrorTopic mirror = mirror_;
  mirror.state = MirrorTopicState::kReturning;
  record("t", mirror);
  EXPECT_THAT(plan().feeds, IsEmpty());
  EXPECT_FALSE(plan().wants_changes());
}

TEST_F(PlanTest, Gathering_WaitsUntilItsLayoutIsWrittenDown) {
  definition_ = R"({"bootstrap": "a:1", "flows": [{"topics": "t", "mode": "gather", "into": "all"}]})";
  make_here("all", {1});
  EXPECT_THAT(first_plan().feeds, IsEmpty());
  EXPECT_EQ(plan().feeds.size(), 2u);
  ASSERT_TRUE(here_.apply(control::partition(test_id(50), 1, {1})));
  EXPECT_THAT(plan().feeds, testing::Each(testing::Field(&Feed::into_partition, 0)));
}

TEST_F(PlanTest, StartAtTheEnd_WaitsUntilThatIsWrittenDown) {
  definition_ =
      R"({"bootstrap": "a:1", "flows": [{"name": "f", "topics": "t", "mode": "gather", "into": "all",
                                         "start": "latest"}]})";
  make_here("all", {1});
  Plan step = plan();
  EXPECT_THAT(step.feeds, IsEmpty());
  EXPECT_THAT(step.without_ends, ElementsAre("t"));
  EXPECT_THAT(step.starts, IsEmpty());
  source_.topics["t"].ends = {7, 8};
  step = plan();
  ASSERT_EQ(step.starts.size(), 2u);
  EXPECT_EQ(step.starts[1].first, "tributary.start.eu.f") << "that all is noted comes last";
  for (const auto& [name, value] : step.starts) configure(ResourceType::kBroker, "", name, value);
  step = plan();
  EXPECT_FALSE(step.wants_changes());
  ASSERT_EQ(step.feeds.size(), 2u);
  EXPECT_EQ(step.feeds[1].start.offset, 8);
}

TEST_F(PlanTest, Replay_FeedsThePartitionsThatItWasMadeFor) {
  source_.topics["t"] = topic(1, 4);
  make_here("all", {1, 2, 1, 1});
  const auto with = [this](const std::string& fields) {
    definition_ = R"({"bootstrap": "a:1", "flows": [{"topics": "t", "mode": "gather", "into": "all",
                      "replay": {"offsets": [[1, 0, 5], [3, 0, 5]], )" +
                  fields + "}}]}";
    std::vector<std::pair<int32_t, int32_t>> pairs;
    const Plan made = plan();
    pairs.reserve(made.feeds.size());
    for (const Feed& feed : made.feeds) pairs.emplace_back(feed.partition, feed.into_partition);
    return pairs;
  };
  EXPECT_THAT(with(R"("into_partitions": 3)"), ElementsAre(Pair(3, 0)));
  EXPECT_THAT(with(R"("into_partitions": 3, "by_headers": true)"),
              ElementsAre(Pair(1, 0), Pair(1, 2), Pair(3, 0), Pair(3, 2)));
  EXPECT_THAT(with(R"("into_partitions": 5)"), IsEmpty());
  EXPECT_THAT(plan().refused.at("all"), testing::HasSubstr("was made for 5"));
  EXPECT_THAT(with(R"("topic_id": ")" + test_id(2).to_string() + '"'), IsEmpty());
  EXPECT_THAT(plan().refused.at("all"), testing::HasSubstr("deleted and recreated"));
}

TEST_F(PlanTest, Rewind_IsToldToWhoGathers) {
  definition_ =
      R"({"bootstrap": "a:1", "flows": [{"name": "f", "topics": "t", "mode": "gather", "into": "all"}]})";
  make_here("all", {1});
  EXPECT_EQ(plan().feeds.at(0).rewind.number, 0);
  configure(ResourceType::kBroker, "", "tributary.rewind.eu.f",
            R"({"number": 5, "to": "1970-01-01T00:00:07Z"})");
  EXPECT_EQ(plan().feeds.at(0).rewind, (Rewind{5, {.kind = StartAt::Kind::kTime, .time_ms = 7000}}));
  configure(ResourceType::kBroker, "", "tributary.rewind.eu.f", "odd");
  EXPECT_EQ(plan().feeds.at(0).rewind, Rewind{});
}

TEST_F(PlanTest, ChosenTopics_AreThoseOfTheFirstFlowThatTakesThem) {
  definition_ =
      R"({"bootstrap": "a:1", "flows": [{"topics": "t", "into": "{link}.{topic}"}, {"topics": "tx?"},
                                                   {"topics": ".*"}]})";
  source_.topics["tx"] = topic(2, 1);
  const auto chosen = choose_topics(*parse_link("eu", definition_), source_);
  ASSERT_EQ(chosen.size(), 3u);
  EXPECT_EQ(chosen[0].into, "eu.t");
  EXPECT_EQ(chosen[1].into, "t");
  EXPECT_EQ(chosen[2].into, "tx");
  EXPECT_EQ(chosen[2].flow, 1u);
}

TEST_F(PlanTest, Coordinator_IsOneOfThoseThatKnowLinksAndAreThere) {
  std::map<NodeId, int> links;
  for (int i = 0; i < 100; ++i) ++links[coordinator_of("link" + std::to_string(i), *here_.image())];
  EXPECT_GT(links[NodeId{1}], 20);
  EXPECT_GT(links[NodeId{2}], 20);
  auto of_kafka = control::broker_record(1);
  of_kafka.features.clear();
  ASSERT_TRUE(here_.apply(of_kafka));
  EXPECT_EQ(coordinator_of("link0", *here_.image()), NodeId{2});
  EXPECT_EQ(coordinator_of("link1", *here_.image()), NodeId{2});
  ASSERT_TRUE(here_.apply(control::broker_record(2, std::nullopt, true)));  // fenced
  EXPECT_EQ(coordinator_of("link0", *here_.image()), kNoNode);
}

TEST(MirrorTopics, AreReadWhereTheyChanged) {
  const MirrorTopic mirror{"eu", "f", "edge", "t", test_id(1), MirrorTopicState::kPromoting, "by hand"};
  EXPECT_EQ(parse_mirror_topic(to_json(mirror)), mirror);
  EXPECT_FALSE(parse_mirror_topic(R"({"link": "eu", "topic": "t", "state": "odd"})"));
  EXPECT_FALSE(parse_mirror_topic(R"({"link": "eu", "topic": "t", "topic_id": "odd"})"));
  EXPECT_TRUE(parse_mirror_topic(R"({"link": "eu", "topic": "t", "of a newer node": 1})"));

  control::ConfigMap configs{{"tributary.link.eu", "{}"}, {"tributary.mirror.a", to_json(mirror)}};
  const auto first = MirrorTopics::read(&configs, {});
  configs.set("tributary.mirror.b", to_json(mirror));
  const auto second = MirrorTopics::read(&configs, *first);
  EXPECT_EQ(second->find("a"), first->find("a"));
  EXPECT_EQ(first->find("b"), nullptr);
  EXPECT_EQ(*second->find("b"), mirror);
  EXPECT_EQ(second->cluster_of("eu"), "edge");
  EXPECT_EQ(second->cluster_of("us"), "");
  EXPECT_EQ(MirrorTopics::read(nullptr, *second)->find("a"), nullptr);
}

TEST(MirrorTopics, RandomChanges_KeepTheIndexesRight) {
  using Names = std::set<std::string>;
  using enum MirrorTopicState;
  Random random(20270108);
  control::ConfigMap configs;
  std::map<std::string, MirrorTopic> model;
  auto mirrors = MirrorTopics::read(nullptr, {});
  for (int step = 0; step < 2000; ++step) {
    const std::string name = fmt::format("t{}", random.below(8));
    const std::array states{kMirror, kPaused, kPromoting, kDetaching, kPromoted, kReturning, kRejoining};
    const MirrorTopic record{random.below(2) == 0 ? "eu" : "us",     "f", "edge", name, test_id(1),
                             states.at(random.below(states.size())), ""};
    const auto earlier = model;
    if (random.below(3) == 0) {
      model.erase(name);
      configs.erase("tributary.mirror." + name);
    } else {
      model[name] = record;
      configs.set("tributary.mirror." + name, to_json(record));
    }
    const auto before = std::exchange(mirrors, MirrorTopics::read(&configs, *mirrors));
    const auto where = [&](const auto& holds) {
      Names names;
      for (const auto& [topic, mirror] : model)
        if (holds(mirror)) names.insert(topic);
      return names;
    };
    Names of_eu, unsettled, changed;
    mirrors->for_each_of("eu", [&](const auto& topic, const auto&) { of_eu.insert(topic); });
    mirrors->for_each_unsettled([&](const auto& topic, const auto&) { unsettled.insert(topic); });
    mirrors->for_each_change(*before, [&](const auto& topic, auto&&...) { changed.insert(topic); });
    ASSERT_EQ(of_eu, where([](const auto& one) { return one.link == "eu"; }));
    ASSERT_EQ(unsettled, where([](const auto& one) {
                return one.state != kMirror && one.state != kPaused && one.state != kPromoted;
              }));
    ASSERT_EQ(changed, model == earlier ? Names() : Names{name});
    ASSERT_EQ(mirrors->has_promoted(),
              !where([](const auto& one) { return one.state == kPromoted; }).empty());
    ASSERT_EQ(mirrors->cluster_of("eu"), of_eu.empty() ? "" : "edge");
  }
}

}  // namespace
}  // namespace tributary::link
