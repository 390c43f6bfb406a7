// Which log wins, and when the reports are enough.
#include "core/control/plans/log_election.h"

#include <deque>

#include "tributary/base/random.h"

namespace tributary::control {
namespace {

using Basis = Verdict::Basis;
using Loss = storage::LogLoss::Kind;

class LogElectionTest : public ::testing::Test {
 protected:
  struct Reported {
    int32_t epoch = 0;
    Offset end = 0;
    std::optional<Loss> loss = {};
    Offset high_watermark = 0;
    Offset start = 0;
  };
  // Brokers get the ids 1, 2 and so on.
  ReplicaEvidence& away() {
    const NodeId id{static_cast<int32_t>(replicas_.size()) + 1};
    return replicas_.emplace_back(ReplicaEvidence{.id = id, .is_candidate = true, .reports = true});
  }
  ReplicaEvidence& reports(const Reported& log) {
    ReplicaEvidence& replica = away();
    replica.is_running = replica.may_lead = true;
    replica.log = &logs_.emplace_back(LogEnd{.last_epoch = log.epoch,
                                             .start_offset = log.start,
                                             .end_offset = log.end,
                                             .high_watermark = log.high_watermark,
                                             .loss = log.loss ? static_cast<int8_t>(*log.loss) : int8_t{0}});
    return replica;
  }
  void expect_winner(int32_t id, Basis basis, Unclean unclean = Unclean::kForbidden) {
    const Verdict verdict = elect_by_logs(replicas_, min_insync_, unclean);
    EXPECT_EQ(raw(verdict.winner), id);
    EXPECT_EQ(verdict.basis, basis);
  }
  void expect_wait(const std::vector<NodeId>& brokers, Unclean unclean = Unclean::kForbidden) {
    const Verdict verdict = elect_by_logs(replicas_, min_insync_, unclean);
    EXPECT_EQ(verdict.winner, kNoNode);
    EXPECT_EQ(verdict.waits_for, brokers);
  }

  std::vector<ReplicaEvidence> replicas_;
  std::deque<LogEnd> logs_;
  size_t min_insync_ = 2;
};

TEST_F(LogElectionTest, OneCandidateOfThree_ProvesNothing) {
  reports({.end = 1000}), away(), away();
  expect_wait({NodeId{2}, NodeId{3}});
}

TEST_F(LogElectionTest, TwoCandidates_ElectTheLongerLog) {
  reports({.end = 500}), reports({.end = 1000}), away();
  expect_winner(2, Basis::kProven);
}

TEST_F(LogElectionTest, LaterEpoch_BeatsMoreRecords) {
  reports({.epoch = 3, .end = 1000}), reports({.epoch = 4, .end = 900});
  expect_winner(2, Basis::kProven);
}

TEST_F(LogElectionTest, LossThatWasMadeUpFor_BeatsALogThatWasRolledBack) {
  reports({.epoch = 7, .end = 47}), reports({.epoch = 9, .end = 51, .loss = Loss::kEnd}), away();
  expect_winner(2, Basis::kProven);
}

TEST_F(LogElectionTest, LogsThatDiverge_WaitForTheThirdCandidate) {
  reports({.epoch = 0, .end = 24}), reports({.epoch = 3, .end = 25}), away();
  logs_.back().last_epoch_start = 24;
  expect_winner(2, Basis::kProven);
  logs_.back().last_epoch_start = 7;
  expect_wait({NodeId{3}});
}

TEST_F(LogElectionTest, ReplicaThatLeftTheIsrEarlier_IsNoWitness) {
  reports({.end = 500});
  reports({.end = 400}).is_candidate = false;
  away();
  expect_wait({NodeId{3}});
}

TEST_F(LogElectionTest, OneNewDisk_ShowsThatTheOtherIsComplete) {
  reports({.epoch = -1, .loss = Loss::kDisk}), reports({.end = 600}), away();
  expect_winner(2, Basis::kProven);
}

TEST_F(LogElectionTest, TwoNewDisks_WaitForTheThird) {
  reports({.epoch = -1, .loss = Loss::kDisk}), reports({.epoch = -1, .loss = Loss::kDisk}), away();
  expect_wait({NodeId{3}});
}

TEST_F(LogElectionTest, LogWithoutItsFirstSegments_LosesToAShorterWholeOne) {
  reports({.end = 1005, .loss = Loss::kGap, .start = 700}), reports({.end = 1000});
  expect_winner(2, Basis::kProven);
}

TEST_F(LogElectionTest, HighWatermarkAboveBothLogs_ShowsTwoLosses) {
  reports({.end = 500, .loss = Loss::kEnd, .high_watermark = 1000}), reports({.end = 600}), away();
  expect_wait({NodeId{3}});
}

TEST_F(LogElectionTest, PowerCutOfAll_ElectsTheLongestOnceAllAreBack) {
  for (const Offset end : {500, 700, 600}) reports({.end = end, .loss = Loss::kEnd, .high_watermark = 1000});
  expect_winner(2, Basis::kUnclean);
}

TEST_F(LogElectionTest, OnlyCandidate_DoesNotWaitForDeadReplicas) {
  reports({.end = 500});
  away().is_candidate = false;
  expect_winner(1, Basis::kUnproven);
  replicas_.back().is_running = true;
  expect_wait({NodeId{2}});
}

TEST_F(LogElectionTest, OnlyCandidateThatWasRolledBack_LosesToALongerCopy) {
  reports({.end = 500});
  reports({.end = 800}).is_candidate = false;
  expect_winner(2, Basis::kUnproven);
}

TEST_F(LogElectionTest, OnlyCandidateWithANewDisk_NeedsAnOperator) {
  min_insync_ = 1;
  reports({.epoch = -1, .loss = Loss::kDisk});
  reports({.end = 400}).is_candidate = false;
  reports({.end = 600}).is_candidate = false;
  expect_wait({});
  expect_winner(3, Basis::kUnclean, Unclean::kAsked);
  expect_winner(3, Basis::kUnclean, Unclean::kAllowed);
}

TEST_F(LogElectionTest, OnlyCandidateWithANewDisk_IsNotNeededIfWritesTookTwo) {
  reports({.epoch = -1, .loss = Loss::kDisk});
  reports({.end = 400}).is_candidate = false;
  away().is_candidate = false;
  expect_wait({NodeId{3}});
  replicas_.pop_back();
  reports({.end = 600}).is_candidate = false;
  expect_winner(3, Basis::kUnclean);
}

TEST_F(LogElectionTest, BothCandidatesWithNewDisks_NeedAnOperator) {
  reports({.epoch = -1, .loss = Loss::kDisk}), reports({.epoch = -1, .loss = Loss::kDisk});
  reports({.end = 600}).is_candidate = false;
  expect_wait({});
}

TEST_F(LogElectionTest, UncleanElection_WaitsForABrokerThatIsStarting) {
  reports({.epoch = -1, .loss = Loss::kDisk});
  away().is_running = true;
  expect_wait({NodeId{2}}, Unclean::kAllowed);
}

TEST_F(LogElectionTest, ReplicaBeingAdded_WinsOnlyIfAnOperatorAsks) {
  away();
  ReplicaEvidence& added = reports({.end = 100});
  added.is_candidate = false;
  added.is_being_added = true;
  expect_wait({NodeId{1}}, Unclean::kAllowed);
  expect_winner(2, Basis::kUnclean, Unclean::kAsked);
}

TEST_F(LogElectionTest, BrokerOfApacheKafka_LeadsAgainIfItLedLast) {
  reports({.end = 500});
  ReplicaEvidence& kafka = away();
  kafka.reports = false;
  kafka.was_last_leader = true;
  expect_wait({NodeId{2}});
  kafka.is_running = kafka.may_lead = true;
  expect_winner(2, Basis::kUnproven);
}

// Of three to five candidates with 1000 acknowledged records, any one has lost some, and any are away.
TEST_F(LogElectionTest, WhateverOneMachineHasLost_TheWinnerIsComplete) {
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    Random random(seed);
    replicas_.clear();
    const uint64_t count = 3 + random.below(3), lossy = random.below(count);
    size_t answers = 0;
    for (uint64_t i = 0; i < count; ++i) {
      Reported log{.epoch = 5, .end = 1000 + static_cast<Offset>(random.below(3))};
      if (i == lossy) {
        log = {.epoch = 4 + static_cast<int32_t>(random.below(2)),
               .end = static_cast<Offset>(random.below(1000))};
        if (random.one_in(2)) log.loss = Loss::kEnd;
      }
      log.high_watermark =
          static_cast<Offset>(random.below(log.loss ? 1000 : static_cast<uint64_t>(log.end) + 1));
      if (!log.loss) log.high_watermark = std::min<Offset>(log.high_watermark, 1000);
      const bool is_away = random.one_in(3);
      is_away ? away() : reports(log);
      answers += !is_away;
    }
    const Verdict verdict = elect_by_logs(replicas_, min_insync_, Unclean::kForbidden);
    ASSERT_EQ(verdict.winner != kNoNode, answers >= 2) << "seed " << seed;
    ASSERT_NE(raw(verdict.winner), static_cast<int32_t>(lossy) + 1) << "seed " << seed;
  }
}

}  // namespace
}  // namespace tributary::control
