#include "tributary/replica/follower_reach.h"

#include <gmock/gmock.h>

namespace tributary::replica {
namespace {

class FollowerReachTest : public testing::Test {
 protected:
  using Nodes = std::vector<NodeId>;
  static constexpr NodeId kTwo{2}, kThree{3};
  void SetUp() override {
    reach_.expect(kTwo, 0);
    reach_.expect(kThree, 0);
  }
  FollowerReach reach_;
};

TEST_F(FollowerReachTest, SilentFollower_IsCheckedOnceAtATime) {
  EXPECT_EQ(reach_.begin_checks(1999), Nodes{});
  reach_.note_reached(kThree, 1999);
  EXPECT_EQ(reach_.begin_checks(2000), Nodes{kTwo});
  EXPECT_EQ(reach_.begin_checks(3000), Nodes{});
  EXPECT_FALSE(reach_.end_check(kTwo, true, 3000)) << "the silence is too short";
  EXPECT_EQ(reach_.begin_checks(3000), Nodes{kTwo});
}

TEST_F(FollowerReachTest, FetchDuringTheCheck_OutweighsItsFailure) {
  reach_.begin_checks(2000);
  reach_.note_reached(kTwo, 4000);
  EXPECT_FALSE(reach_.end_check(kTwo, true, 5500));
}

TEST_F(FollowerReachTest, FollowersThatAreCutOff_LeaveTogether) {
  reach_.begin_checks(2000);
  EXPECT_TRUE(reach_.end_check(kTwo, true, 5500));
  EXPECT_EQ(reach_.cut_off(5500), Nodes{});
  EXPECT_TRUE(reach_.end_check(kThree, true, 5600));
  EXPECT_EQ(reach_.cut_off(5600), (Nodes{kTwo, kThree}));
  EXPECT_TRUE(reach_.note_reached(kTwo, 6000));
  EXPECT_EQ(reach_.cut_off(6000), Nodes{kThree});
}

}  // namespace
}  // namespace tributary::replica
