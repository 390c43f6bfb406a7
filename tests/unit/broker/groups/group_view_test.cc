// Who may work on the view of a partition of __consumer_offsets.
#include "broker/coordinators/shared_view.h"

#include "broker/api/api_table.h"
#include "broker/api/services.h"
#include "broker/controller/controller_apis.h"
#include "broker/shard/shard.h"
#include "running_broker.h"

namespace tributary::broker::test {
namespace {

class GroupViewTest : public ::testing::Test {
 protected:
  bool runs(decltype(&SharedView::claim) way, int32_t partition, SharedView::Claimant by) {
    bool has_run = false;
    (view_.*way)(partition, by, [&] { has_run = true; });
    return has_run;
  }

  const config::Values values_;
  SystemClock clock_;
  Services services_{{.values = &values_, .clock = &clock_, .machine = {}}};
  SharedView& view_ = services_.groups.view;
  const SharedView::Claimant old_ = view_.next_claimant();
  const SharedView::Claimant fresh_ = view_.next_claimant();
};

TEST_F(GroupViewTest, Enter_AfterALaterOneClaimed_IsRefused) {
  EXPECT_TRUE(runs(&SharedView::claim, 0, old_));
  EXPECT_TRUE(runs(&SharedView::enter, 0, old_));
  EXPECT_TRUE(runs(&SharedView::claim, 0, fresh_));
  EXPECT_FALSE(runs(&SharedView::enter, 0, old_));
  EXPECT_TRUE(runs(&SharedView::enter, 0, fresh_));
  EXPECT_FALSE(runs(&SharedView::enter, 1, fresh_)) << "of another partition nothing was claimed";
}

// A load that the pool comes to only when its topic is deleted and made anew must not put the new one out.
TEST_F(GroupViewTest, Claim_LaterThanByASuccessor_ChangesNothing) {
  EXPECT_TRUE(runs(&SharedView::claim, 0, fresh_));
  EXPECT_FALSE(runs(&SharedView::claim, 0, old_));
  EXPECT_TRUE(runs(&SharedView::enter, 0, fresh_));
}

}  // namespace
}  // namespace tributary::broker::test
