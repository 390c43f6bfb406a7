// The voters are 1, 2 and 3. Node 1 asks who runs at their addresses.
#include "controller/majority.h"

#include <gmock/gmock.h>

namespace tributary::broker {
namespace {

class MajorityTest : public testing::Test {
 protected:
  static quorum::Voter voter(int32_t id) {
    quorum::Voter made{NodeId{id}, {}, {{"CONTROLLER", "node-" + std::to_string(id), 9093}}};
    made.directory_id.bytes.fill(static_cast<uint8_t>(id));
    return made;
  }
  static PeerAnswer running(int32_t id) { return {voter(id).endpoints[0], voter(id), false, ""}; }
  static PeerAnswer wiped(int32_t id, NodeId now) {
    PeerAnswer answer = running(id);
    answer.node.id = now;
    answer.node.directory_id.bytes[0] = 99;
    return answer;
  }
  static MajorityVerdict judge(const std::vector<PeerAnswer>& answers) {
    return judge_majority({voter(1), voter(2), voter(3)}, answers);
  }
};

TEST_F(MajorityTest, SilentVoter_MayReturn) {
  const MajorityVerdict verdict = judge({running(1), wiped(2, NodeId{2})});
  EXPECT_FALSE(verdict.is_lost);
  EXPECT_THAT(verdict.text, testing::HasSubstr("voter 3 is unresponsive at node-3:9093"));
}

TEST_F(MajorityTest, TwoCopies_OnlyNeedTheThirdVoter) {
  std::vector<PeerAnswer> answers{running(1), running(2)};
  for (PeerAnswer& answer : answers) answer.has_short_log = true;
  EXPECT_FALSE(judge(answers).is_lost);
  EXPECT_THAT(judge(answers).text, testing::HasSubstr("Start the unresponsive voters"));
}

TEST_F(MajorityTest, TwoEmptyDisks_WithOrWithoutIds_LoseIt) {
  const MajorityVerdict verdict = judge({running(1), wiped(2, NodeId{2}), wiped(3, kNoNode)});
  EXPECT_TRUE(verdict.is_lost);
  EXPECT_THAT(verdict.text, testing::HasSubstr("--rebuild-quorum"));
}

TEST_F(MajorityTest, OriginalThatStillRuns_IsNotLostToANamesake) {
  EXPECT_FALSE(judge({running(1), wiped(2, NodeId{2}), running(2), wiped(3, NodeId{3})}).is_lost);
}

TEST_F(MajorityTest, EmptyNode_RepeatsWhatAVoterHasFound) {
  PeerAnswer survivor = running(1);
  survivor.lost_majority = "the cause";
  EXPECT_EQ(judge_majority({}, {survivor}).text, "the cause");
}

}  // namespace
}  // namespace tributary::broker
