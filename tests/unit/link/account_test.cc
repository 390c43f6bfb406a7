#include "tributary/link/account.h"

#include <gmock/gmock.h>

#include <random>

#include "tributary/link/plan.h"
#include "unit/control/test_cluster.h"

namespace tributary::link {
namespace {

using control::ResourceType;
using control::test_id;

TEST(Account, AnyAccount_ComesBackFromItsText) {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937_64 random(seed);
    const auto number = [&] { return static_cast<int64_t>(random() % 3 == 0 ? 0 : random() >> 8); };
    Account account{
        test_id(static_cast<uint8_t>(random())), {}, {{"retention.ms", std::to_string(number())}}, number()};
    for (size_t count = 1 + random() % kMostGenerations; count > 0; --count) {
      Generation one{"edge",
                     test_id(static_cast<uint8_t>(random())),
                     static_cast<int32_t>(random() % 5),
                     {},
                     number(),
                     number(),
                     random() % 2 == 0};
      if (random() % 2 == 0) one.starts.emplace(static_cast<size_t>(one.partitions), number() - 1);
      account.generations.push_back(one);
    }
    const std::string text = to_json(account);
    EXPECT_EQ(parse_account(text), account) << seed;
    EXPECT_FALSE(parse_account(text.substr(0, random() % text.size()))) << seed;
  }
}

TEST(Account, StartsOfTooManyPartitions_BecomeUnknown) {
  const Account account{{}, {{"edge", test_id(1), 10'000, std::vector<Offset>(10'000, 1'000'000'000)}}};
  ASSERT_LE(to_json(account).size(), kLongestConfigValue);
  EXPECT_EQ(parse_account(to_json(account))->generations.at(0).starts, std::vector<Offset>(10'000, -1));
}

TEST(MirrorGaps, AnyNumberOfGaps_FitsASettingAndNoneIsForgotten) {
  for (unsigned seed = 0; seed < 5; ++seed) {
    std::mt19937_64 random(seed);
    MirrorGaps gaps;
    std::vector<OffsetSpan> added;
    for (int i = 0; i < 1500; ++i) {
      const Offset from = (Offset{1} << 60) + static_cast<Offset>(random() % 100'000);
      gaps.add(added.emplace_back(OffsetSpan{from, from + 1 + static_cast<Offset>(random() % 20)}));
    }
    EXPECT_TRUE(std::ranges::all_of(added, [&](const OffsetSpan& gap) { return gaps.contains(gap); }))
        << seed;
    EXPECT_GT(gaps.merged_until, 0);
    EXPECT_LE(to_json(gaps).size(), kLongestConfigValue);
    EXPECT_EQ(parse_mirror_gaps(to_json(gaps)), gaps);
  }
}

TEST(LinkAccounts, KeysOfLinksWithSimilarNames_AreNotRead) {
  const std::string account = to_json(Account{{}, {{"edge", test_id(1), 1}}});
  const control::ConfigMap defaults{{"tributary.account.eu/a/b", account},
                                    {"tributary.account.eu/a/b/0", R"({"spans": [3, 2]})"},
                                    {"tributary.account.eu-west/a/c", account},
                                    {"tributary.account.eu2/a/d", account}};
  const LinkAccounts read = LinkAccounts::read("eu", &defaults);
  EXPECT_THAT(read.topics, testing::ElementsAre(testing::Key(AccountName{"eu", "a", "b"})));
  EXPECT_THAT(read.unreadable, testing::ElementsAre(testing::Key("tributary.account.eu/a/b/0")));
  EXPECT_FALSE(is_account_key("tributary.account.eu-west/a/c", "eu"));
}

// A link that gathers t and u into `all`, which this broker leads.
class PlannedAccounts : public testing::Test {
 protected:
  void SetUp() override {
    source_ = {"edge", {{NodeId{11}, {}}}, {}};
    add_topic("t", 1, 40);
    ASSERT_TRUE(here_.apply(control::broker_record(1)));
    ASSERT_TRUE(here_.apply(control::topic_record("all", test_id(50))));
    ASSERT_TRUE(here_.apply(control::partition(test_id(50), 0, {1})));
  }
  void add_topic(const std::string& name, uint8_t id, Offset start) {
    source_.topics[name] = {test_id(id), {{NodeId{11}, LeaderEpoch{0}}}, {}};
    source_.topics[name].starts = {start};
    source_.topics[name].configs.emplace();
  }
  Plan plan_once() {
    const auto image = here_.image();
    const auto link = parse_link(
        "eu", R"({"bootstrap": "a:1", "flows": [{"topics": "t|u", "mode": "gather", "into": "all"}]})");
    Destination here{*image, mirrors_, "centre", NodeId{1}};
    here.now_ms = ++now_ms_;
    return make_plan(*link, source_, choose_topics(*link, source_), here);
  }
  // Does what the coordinator would, until there is nothing left to do.
  Plan settle() {
    for (int round = 0; round < 5; ++round) {
      Plan plan = plan_once();
      if (!plan.wants_changes()) return plan;
      for (const auto& [key, value] : plan.notes) set(key, value);
      for (const std::string& key : plan.spent) set(key, std::nullopt);
    }
    ADD_FAILURE() << "the coordinator writes for ever";
    return {};
  }
  void set(const std::string& key, std::optional<std::string_view> value) {
    ASSERT_TRUE(here_.apply(control::config_record(ResourceType::kBroker, "", key, value)));
  }
  std::vector<Generation> generations(const std::string& topic) {
    return LinkAccounts::read("eu", here_.image()->find_config(ResourceType::kBroker, ""))
        .topics[{"eu", "all", topic}]
        .generations;
  }

  SourceCatalog source_;
  control::Replay here_;
  const MirrorTopics mirrors_;
  TimestampMs now_ms_ = 100;
};

TEST_F(PlannedAccounts, Start_IsStoredBeforeAnythingIsCopiedAndNeverMoves) {
  EXPECT_THAT(plan_once().feeds, testing::IsEmpty());
  EXPECT_NE(plan_once().targets.at("all").waits_for, "");
  EXPECT_EQ(settle().feeds.at(0).start.first_seen, 40);
  source_.topics["t"].starts = {70};
  source_.topics["t"].partitions.push_back({NodeId{11}, LeaderEpoch{0}});
  source_.topics["t"].starts->push_back(5);
  const Plan plan = settle();
  EXPECT_EQ(plan.feeds.at(0).start.first_seen, 40);
  EXPECT_EQ(plan.feeds.at(1).start.first_seen, 0) << "an added partition is owed from its first record";
  EXPECT_EQ(plan.targets.at("all").waits_for, "");
}

TEST_F(PlannedAccounts, TopicThatIsNewerThanItsFlow_IsLate) {
  settle();
  add_topic("u", 2, 9);
  settle();
  EXPECT_EQ(generations("t").at(0).late_ms, 0);
  EXPECT_GT(generations("u").at(0).late_ms, 0);
}

TEST_F(PlannedAccounts, LateTopicWithAnUnknownStart_StaysLateWhenItsTargetIsDeleted) {
  settle();
  add_topic("u", 2, -1);
  settle();
  control::md::RemoveTopicRecord removal;
  removal.topic_id = test_id(50);
  ASSERT_TRUE(here_.apply(removal));
  for (const auto& [key, value] : plan_once().notes) set(key, value);
  EXPECT_FALSE(generations("u").at(0).starts);
  EXPECT_GT(generations("u").at(0).late_ms, 0);
}

TEST_F(PlannedAccounts, HiddenTopic_DegradesTheLinkUntilItIsWaivedOrShownAgain) {
  settle();
  source_.topics.clear();
  EXPECT_THAT(settle().absent, testing::ElementsAre("t"));
  source_.absent["t"] = Absence::kHidden;
  EXPECT_THAT(settle().refused.at("all"), testing::HasSubstr("no longer shows its topic t"));
  set(waiver_key("eu"), to_json(Waiver{now_ms_, false}));
  EXPECT_THAT(settle().refused, testing::IsEmpty());
  add_topic("t", 1, 70);
  EXPECT_EQ(settle().feeds.at(0).start.first_seen, 40);
  EXPECT_EQ(generations("t").at(0).gone_ms, 0);
}

TEST_F(PlannedAccounts, ReplacedTopic_StaysUntilItIsWaivedOrRestored) {
  settle();
  add_topic("t", 2, 0);
  EXPECT_THAT(settle().deleted_sources.at("all"), testing::HasSubstr(test_id(1).to_string()));
  add_topic("t", 3, 0);
  MirrorTopic& restored = source_.topics["t"].mirror.emplace(
      MirrorTopic{std::string(kArchiveLink), "", "edge", "t", test_id(1), MirrorTopicState::kPromoted, ""});
  restored.own_id = test_id(3);
  restored.ends = {100};
  settle();
  ASSERT_EQ(generations("t").size(), 2u);
  EXPECT_EQ(generations("t").at(0).topic_id, test_id(2));
  EXPECT_EQ(generations("t").at(1).start_of(0), 40);
  set(waiver_key("eu"), to_json(Waiver{now_ms_, false}));
  EXPECT_THAT(settle().deleted_sources, testing::IsEmpty());
  EXPECT_EQ(generations("t").size(), 1u);
}

}  // namespace
}  // namespace tributary::link
