#include "tributary/net/timer.h"

#include <gtest/gtest.h>

#include "tributary/net/executors.h"

namespace tributary::net {
namespace {

using namespace std::chrono_literals;

class TimerTest : public ::testing::Test {
 protected:
  Work note(char letter) {
    return [this, letter] { ran_ += letter; };
  }

  EventLoop loop_;
  std::string ran_;
};

TEST_F(TimerTest, After_SetAgain_OnlyTheNewWorkRuns) {
  Timer timer(loop_);
  timer.after(0s, note('a'));
  timer.after(0s, note('b'));
  loop_.run();
  EXPECT_EQ(ran_, "b");
}

TEST_F(TimerTest, DestroyedOrCancelled_WhenAlreadyDue_DoesNotRun) {
  Timer first(loop_), cancelled(loop_);
  auto destroyed = std::make_unique<Timer>(loop_);
  first.after(-1s, [&] {
    ran_ += 'a';
    cancelled.cancel();
    destroyed.reset();
  });
  cancelled.after(0s, note('b'));
  destroyed->after(0s, note('c'));
  loop_.run();
  EXPECT_EQ(ran_, "a");
}

TEST_F(TimerTest, Hurry_RunsTheWorkOnce) {
  Timer timer(loop_);
  timer.after(24h, note('a'));
  EXPECT_GT(timer.time_left(), 23h);
  timer.hurry();
  timer.hurry();
  loop_.run();
  EXPECT_EQ(ran_, "a");
}

TEST_F(TimerTest, Every_EndsWhenItsWorkCancelsOrDestroysIt) {
  for (const bool destroys : {false, true}) {
    auto timer = std::make_unique<Timer>(loop_);
    int runs = 0;
    timer->every(0s, [&] {
      if (++runs == 3) destroys ? timer.reset() : timer->cancel();
    });
    loop_.restart();
    loop_.run();
    EXPECT_EQ(runs, 3);
  }
}

TEST_F(TimerTest, PostAfter_RunsInTheOrderOfTheDelays) {
  post_after(loop_, 0s, note('b'));
  post_after(loop_, -1h, note('a'));
  loop_.run();
  EXPECT_EQ(ran_, "ab");
}

}  // namespace
}  // namespace tributary::net
