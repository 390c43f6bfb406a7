#include "consumer/assignors.h"
#include "streams/sticky_assignor.h"
#include "tributary/base/random.h"

namespace tributary::group {

namespace {

class AssignorTest : public testing::Test {
 protected:
  static Uuid source(uint64_t number) { return {{static_cast<uint8_t>(number + 1)}}; }

  // Adds a member, or removes one.
  void churn(size_t least) {
    if (members.size() > least && (members.size() > 12 || random.one_in(2))) {
      members.erase(members.begin() + static_cast<ptrdiff_t>(random.below(members.size())));
      return;
    }
    do {
      members.emplace_back().id = std::to_string(random.next());
      members.back().profile.process_id = std::to_string(random.below(4));
    } while (members.size() < least);
  }

  Subscriptions subscriptions(size_t audiences) {
    Subscriptions group{{}, {}, audiences};
    for (size_t i = 0; i < members.size(); ++i) group.members.push_back({&members[i], i % audiences});
    for (size_t i = 0; i < 4; ++i) {
      group.topics.push_back({source(i), 9, {}});
      for (size_t audience = 0; audience < audiences; ++audience) {
        if (audience == i % audiences || random.one_in(2)) group.topics[i].audiences.push_back(audience);
      }
    }
    return group;
  }

  // Checks that each of the 36 slots is active once. Returns how many were taken from a member.
  size_t adopt(const std::vector<Slots>& targets) {
    Slots all;
    size_t taken = 0;
    for (size_t i = 0; i < members.size(); ++i) {
      taken += without(members[i].target, targets[i]).size();
      members[i].target = targets[i];
      std::ranges::copy_if(targets[i], std::back_inserter(all),
                           [](const Slot& slot) { return slot.role == Role::kActive; });
    }
    EXPECT_EQ(all.size(), 36u);
    EXPECT_EQ(normalized(all).size(), 36u);
    return taken;
  }

  Random random{1};
  std::vector<ModernMember> members;
};

TEST_F(AssignorTest, Uniform_TakesOnlyANewMembersShare) {
  for (int round = 0; round < 500; ++round) {
    const size_t before = members.size();
    churn(1);
    EXPECT_EQ(adopt(assign_uniform(subscriptions(1))),
              before > 0 && members.size() > before ? 36 / members.size() : 0);
  }
}

TEST_F(AssignorTest, Uniform_LeavesNoPartitionThatAMuchIdlerSubscriberCouldTake) {
  for (int round = 0; round < 500; ++round) {
    churn(3);
    const Subscriptions group = subscriptions(3);
    adopt(assign_uniform(group));
    for (const auto& owner : group.members) {
      for (const Slot& slot : owner.member->target) {
        const auto& audiences = group.topics[slot.source.bytes[0] - 1].audiences;
        ASSERT_THAT(audiences, testing::Contains(owner.audience));
        for (const auto& other : group.members) {
          if (std::ranges::count(audiences, other.audience) > 0)
            ASSERT_LE(owner.member->target.size(), other.member->target.size() + 1);
        }
      }
    }
    EXPECT_EQ(adopt(assign_uniform(group)), 0u);
  }
}

TEST_F(AssignorTest, Range_SplitsTopicsAlike_AndBeginsWithStaticMembers) {
  churn(4);
  members[2].profile.instance_id = "z";
  adopt(assign_ranges(subscriptions(1)));
  EXPECT_EQ(members[2].target.size(), 12u);
  for (const Slot& slot : members[2].target) EXPECT_LT(slot.partition, 3);
  adopt(assign_ranges(subscriptions(3)));
}

TEST_F(AssignorTest, Sticky_SharesActiveTasksEvenly_AndPutsStandbysIntoOtherProcesses) {
  const TaskSet sets[] = {{source(0), 20, 0}, {source(1), 16, 2}};
  for (int round = 0; round < 500; ++round) {
    churn(1);
    std::vector<ModernMember*> all;
    all.reserve(members.size());
    for (ModernMember& member : members) all.push_back(&member);
    adopt(assign_tasks(sets, all));
    const auto again = assign_tasks(sets, all);
    std::map<std::string, std::set<Slot>> by_process;
    size_t copies = 0;
    for (size_t i = 0; i < members.size(); ++i) {
      const Slots& target = members[i].target;
      EXPECT_LE(std::ranges::count(target, Role::kActive, &Slot::role) - 36 / members.size(), 1u);
      EXPECT_EQ(std::ranges::count(without(target, again[i]), Role::kActive, &Slot::role), 0);
      for (const Slot& slot : target)
        ASSERT_TRUE(by_process[members[i].profile.process_id].insert({slot.source, slot.partition}).second);
      copies += target.size();
    }
    EXPECT_EQ(copies, 20 + 16 * std::min<size_t>(by_process.size(), 3));
  }
}

}  // namespace

}  // namespace tributary::group
