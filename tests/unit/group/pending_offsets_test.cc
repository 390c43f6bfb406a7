#include "group_fixture.h"

namespace tributary::group {

namespace {

class PendingOffsetsTest : public GroupFixture {
 protected:
  Committed commit_in(int64_t producer, int64_t offset, CommitSpec spec = {}) {
    spec.version = 4;
    spec.transaction = {ProducerId{producer}, 0};
    return commit("g", "t", 0, offset, std::move(spec));
  }
  void end(int64_t producer, bool commits) {
    wire::EndTxnMarker marker{};
    marker.producer_id = ProducerId{producer};
    marker.commit = commits;
    coordinator->end_transaction(marker, [](ErrorCode) {});
    environment.run();
  }
  bool is_unstable() {
    return fetch("g", {{"t", 0}}, true)->topics.at(0).partitions.at(0).error_code ==
           ErrorCode::kUnstableOffsetCommit;
  }
};

TEST_F(PendingOffsetsTest, Offset_CountsOnlyAfterItsOwnCommitMarker) {
  commit_in(1, 10);
  commit_in(2, 20);
  end(2, false);
  environment.append_results = {ErrorCode::kNotEnoughReplicas};
  end(1, true);
  EXPECT_TRUE(is_unstable());
  EXPECT_EQ(committed("g"), -1);
  end(1, true);
  EXPECT_FALSE(is_unstable());
  EXPECT_EQ(committed("g"), 10);
}

TEST_F(PendingOffsetsTest, LaterRecord_WinsWheneverTheTransactionsEnd) {
  commit_in(1, 10);
  commit("g", "t", 0, 15);
  restart();
  commit_in(2, 20);
  commit_in(3, 30);
  end(1, true);
  EXPECT_EQ(committed("g"), 15);
  end(3, true);
  end(2, true);
  EXPECT_EQ(committed("g"), 30);
}

TEST_F(PendingOffsetsTest, MarkerDuringALoad_IsNotMissed_AndEndsACommitThatWaited) {
  commit_in(1, 10);
  restart();
  environment.hold_loads = true;
  const Committed late = commit_in(1, 11);
  end(1, true);
  environment.hold_loads = false;
  environment.run();
  EXPECT_EQ(commit_error(late), ErrorCode::kCoordinatorLoadInProgress);
  EXPECT_FALSE(is_unstable());
  EXPECT_EQ(committed("g"), 10);
}

TEST_F(PendingOffsetsTest, CommitBehindAMarkerThatIsNotVisibleYet_DoesNotReplaceWhatItCommits) {
  commit_in(1, 10);
  environment.hold_appends = true;
  end(1, true);
  commit_in(1, 20);
  environment.hold_appends = false;
  environment.run();
  end(1, false);
  EXPECT_EQ(committed("g"), 10);
}

TEST_F(PendingOffsetsTest, FailedAppend_LeavesNothingPending) {
  environment.append_results = {ErrorCode::kNotEnoughReplicas};
  EXPECT_EQ(commit_error(commit_in(1, 10)), ErrorCode::kCoordinatorNotAvailable);
  EXPECT_FALSE(is_unstable());
}

TEST_F(PendingOffsetsTest, ZombieOfAClassicGroup_IsFenced) {
  const Members members = stable_group("g", 1);
  EXPECT_EQ(commit_error(commit_in(1, 10, {members.ids[0], members.generation - 1})),
            ErrorCode::kIllegalGeneration);
  EXPECT_EQ(commit_error(commit_in(1, 10, {"gone", members.generation})), ErrorCode::kUnknownMemberId);
  EXPECT_EQ(commit_error(commit_in(1, 10)), ErrorCode::kNone);
}

}  // namespace

}  // namespace tributary::group
