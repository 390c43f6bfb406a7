#include "tributary/replica/log_repair.h"

#include "partition_support.h"

namespace tributary::replica::test {
namespace {

// The replica has three committed batches, and has just become a follower of broker 2.
class LogRepairTest : public PartitionFixture, protected LogRepair::Host {
 protected:
  using Nodes = std::vector<NodeId>;

  void SetUp() override {
    storage::LogConfig config;
    config.min_insync_replicas = 2;
    open(config);
    for (uint32_t slot = 0; slot < 3; ++slot) append(slot, Acks::kLeader);
    ASSERT_TRUE(partition_->flush());
    follow({kSelf, kSecond, kThird});
    repair_.emplace(*partition_, static_cast<Host&>(*this), LogDamage{1, 2, "a bad CRC"}, false);
  }
  void follow(Nodes isr) {
    const LeaderEpoch next{raw(partition_->leader_epoch()) + 1};
    ASSERT_TRUE(partition_->follow(kSecond, {{kSelf, kSecond, kThird}, std::move(isr), next, raw(next)}));
  }
  void pass_check(bool differs = false) {
    repair_->advance();
    repair_->end_check(end(), differs, "");
  }
  Offset end() const { return partition_->log().end_offset(); }
  std::optional<FetchAction> approve() {
    return repair_->approve({FetchAction::Kind::kTruncate, 1, "", true}, {0, end()});
  }

  void begin_check(Partition&, NodeId peer, const CopyCheck&) override { checked_.push_back(peer); }
  void cancel_check(const Partition&, NodeId peer) override { cancelled_.push_back(peer); }
  void ask_controller(const Partition&, const IsrProposal& proposal) override { asked_.push_back(proposal); }
  bool may_be_eligible(const Partition&) const override { return is_eligible_; }
  void report(const Partition&, std::string problem) override { problem_ = std::move(problem); }

  std::optional<LogRepair> repair_;
  Nodes checked_, cancelled_;
  std::vector<IsrProposal> asked_;
  bool is_eligible_ = false;
  std::string problem_;
};

TEST_F(LogRepairTest, WithoutWitness_KeepsItsPlaceAndAsksTheNextReplica) {
  repair_->advance();
  repair_->end_check(1, false, "it is damaged there, too");
  repair_->advance();
  EXPECT_EQ(checked_, Nodes{kSecond});
  EXPECT_THAT(problem_, testing::HasSubstr("broker 2 cannot supply offset 1"));
  environment_.now += 2000;
  repair_->advance();
  EXPECT_EQ(checked_, (Nodes{kSecond, kThird}));
  EXPECT_TRUE(asked_.empty());
}

TEST_F(LogRepairTest, WithWitness_LeavesTheIsrBeforeItTruncates) {
  pass_check();
  ASSERT_EQ(asked_.size(), 1u);
  EXPECT_EQ(asked_[0].isr, (std::vector<IsrMember>{{kSecond}, {kThird}}));
  EXPECT_FALSE(partition_->log().has_gap());
  follow({kSecond, kThird});
  ASSERT_TRUE(repair_->on_role());
  EXPECT_TRUE(partition_->log().has_gap());
  is_eligible_ = true;
  EXPECT_FALSE(approve());
  is_eligible_ = false;
  EXPECT_TRUE(approve().value().refetches);
  EXPECT_FALSE(repair_->is_over());
  partition_->log().set_loss(std::nullopt);
  EXPECT_TRUE(repair_->is_over());
}

TEST_F(LogRepairTest, WitnessWithOtherRecords_HasTheRemovedOnesKept) {
  pass_check(true);
  follow({kSecond, kThird});
  ASSERT_TRUE(repair_->on_role());
  EXPECT_FALSE(approve().value().refetches);
}

TEST_F(LogRepairTest, FollowerThatWritesNeed_StaysInTheIsr) {
  follow({kSelf, kSecond});
  pass_check();
  EXPECT_TRUE(asked_.empty());
  EXPECT_THAT(problem_, testing::HasSubstr("when one more replica is in sync"));
}

TEST_F(LogRepairTest, EarlierDamage_CancelsTheCheck) {
  repair_->advance();
  repair_->add_damage({0, 1, "a short file"});
  EXPECT_EQ(cancelled_, Nodes{kSecond});
  repair_->advance();
  EXPECT_THAT(problem_, testing::HasSubstr("between offsets 0 and 1: a short file"));
}

}  // namespace
}  // namespace tributary::replica::test
