#include <gmock/gmock.h>

#include "tributary/declared/requests.h"
#include "unit/config/surroundings.h"

namespace tributary::declared {
namespace {

using enum Step;
using Steps = std::vector<Step>;

class DeclaredPlan : public testing::Test {
 protected:
  Steps steps(const std::string& text) {
    config::FakeMachine machine;
    machine.files["f"] = text;
    declarations_ = config::load_declarations({"f"}, machine.surroundings()).value();
    plan_ = make_plan(declarations_, facts_);
    Steps all;
    for (const Difference& one : plan_.differences) all.push_back(one.step);
    return all;
  }

  Facts facts_;
  config::Declarations declarations_;
  Plan plan_;
};

TEST_F(DeclaredPlan, ATopicIsCreatedOnceWhileItIsDeclared) {
  const std::string file = "topics: {t: {replication.factor: 3}}";
  facts_.brokers = 2;
  EXPECT_EQ(steps(file), Steps{kWait});
  facts_.brokers = 3;
  EXPECT_EQ(steps(file), Steps{kCreate});
  EXPECT_TRUE(plan_.marks.empty());
  facts_.topics["t"] = {1, 3, {}};
  EXPECT_EQ(steps(file), Steps{});
  facts_.marks = plan_.marks;
  facts_.topics.clear();
  EXPECT_EQ(steps(file), Steps{kRecreate});
  EXPECT_EQ(plan_.marks, facts_.marks);
  facts_.mirrors["t"] = "eu";
  EXPECT_EQ(steps(file), Steps{kManual});
  EXPECT_EQ(steps(""), Steps{});
  EXPECT_TRUE(plan_.marks.empty());
}

TEST_F(DeclaredPlan, ValueThatIsOnlyTheDefaultIsSet) {
  facts_.topics["own"].add_setting("retention.ms", "1000", 1);
  facts_.topics["inherits"].add_setting("retention.ms", "1000", 5);
  EXPECT_EQ(steps("topics: {own: {config: {retention.ms: 1000}}}"), Steps{});
  EXPECT_EQ(steps("topics: {inherits: {config: {retention.ms: 1000}}}"), Steps{kChange});
}

TEST_F(DeclaredPlan, OnlyChangesThatLoseNothingAreSafe) {
  const std::array<std::string, 3> safe[] = {{"retention.ms", "1000", "2000"},
                                             {"retention.ms", "1000", "-1"},
                                             {"retention.bytes", "0", "-1"},
                                             {"local.retention.ms", "1000", "-2"},
                                             {"delete.retention.ms", "1", "2"},
                                             {"cleanup.policy", "compact,delete", "compact"},
                                             {"cleanup.policy", "compact,delete", "delete"},
                                             {"min.insync.replicas", "1", "2"},
                                             {"remote.storage.enable", "false", "true"},
                                             {"unclean.leader.election.enable", "true", "false"}};
  const auto change = [&](const std::string& name, const std::string& from, const std::string& to) {
    facts_.topics["t"] = {4, 3, {{name, from}}};
    return steps("topics: {t: {config: {" + name + ": '" + to + "'}}}");
  };
  for (const auto& [name, from, to] : safe) {
    EXPECT_EQ(change(name, from, to), Steps{kChange}) << name;
    EXPECT_EQ(change(name, to, from), Steps{kManual}) << name;
    EXPECT_EQ(change(name, to, to), Steps{}) << name;
  }
  EXPECT_EQ(change("min.insync.replicas", "2", "3"), Steps{kManual});
}

TEST_F(DeclaredPlan, PartitionsOnlyGrowAndNotThoseOfCompactedTopics) {
  facts_.topics = {{"c", {4, 3, {{"cleanup.policy", "compact"}}}},
                   {"d", {4, 3, {{"cleanup.policy", "delete"}}}}};
  EXPECT_EQ(steps("topics: {c: {partitions: 5}, d: {partitions: 5}}"), (Steps{kManual, kChange}));
  EXPECT_EQ(steps("topics: {d: {partitions: 3, replication.factor: 1}}"), (Steps{kManual, kManual}));
}

TEST_F(DeclaredPlan, AUserNeverGetsTwoPasswords) {
  const std::string file = "users: {u: {password: p, mechanisms: SCRAM-SHA-512}}";
  auto& password = facts_.users["u"]["SCRAM-SHA-256"] = Facts::Password::kSame;
  EXPECT_EQ(steps(file), Steps{kCreate});
  password = Facts::Password::kUnknown;
  EXPECT_EQ(steps(file), Steps{kPassword});
  password = Facts::Password::kOther;
  EXPECT_EQ(steps(file), (Steps{kPassword, kPassword}));
}

TEST_F(DeclaredPlan, DenialsComeFirstAndNoResultIsNoSuccess) {
  facts_.topics["t"] = {4, 3, {}};
  steps(
      "topics: {t: {partitions: 1}}\nacls: [{principal: 'User:a', operations: read, topic: '*'},"
      "{principal: 'User:a', operations: read, topic: z, permission: deny}]");
  std::vector<const Difference*> all;
  for (const Difference& one : plan_.differences) all.push_back(&one);
  std::vector<bool> done;
  const Send send = [](AnyCall& call) {
    EXPECT_EQ(std::get<RulesCall>(call).request.creations.at(0).resource_name, "z");
    return Outcomes{{"0", Outcome{}}};
  };
  EXPECT_TRUE(
      carry_out(all, send, [&](const auto&, const Outcome& outcome) { done.push_back(outcome.is_done()); }));
  EXPECT_EQ(done, (std::vector{true, false}));
}

TEST(DeclaredMarks, EachBrokerKeepsItsOwn) {
  const NodeId one{1}, two{2};
  control::ConfigMap stored;
  const auto store = [&](const Marks& marks, NodeId self, const std::set<NodeId>& registered) {
    for (const auto& [key, value] : store_marks(marks, self, registered, stored)) {
      EXPECT_LT(value.value_or("").size(), 32'000u);
      stored.erase(key);
      if (value) stored.set(key, *value);
    }
    EXPECT_TRUE(store_marks(marks, self, registered, stored).empty());
    return read_marks(stored);
  };
  Marks many;
  for (int i = 0; i < 6000; ++i) many.insert(mark_of(std::to_string(i)));
  EXPECT_EQ(store(many, one, {one, two}), many);
  EXPECT_EQ(store({mark_of("x")}, two, {one, two}).size(), 6001u);
  EXPECT_EQ(store({}, one, {one, two}), Marks{mark_of("x")});
  EXPECT_EQ(store({}, one, {one}), Marks{});
}

}  // namespace
}  // namespace tributary::declared
