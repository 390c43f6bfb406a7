#include "tributary/net/login_workers.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <future>

namespace tributary::net {
namespace {

TEST(LoginWorkers, MoreThanTwentyInASecond_AreACrowd) {
  LoginWorkers workers(1);
  for (int login = 0; login < 20; ++login) EXPECT_FALSE(workers.is_of_crowd(login));
  EXPECT_TRUE(workers.is_of_crowd(999'999'999));
  EXPECT_FALSE(workers.is_of_crowd(1'000'000'000));
}

TEST(LoginWorkers, OtherLogins_KeepTheirPriority_AndDoNotWaitForACrowd) {
  std::promise<int> niceness;
  std::promise<void> end_of_crowd;
  LoginWorkers workers(1);
  workers.post(true, [end = end_of_crowd.get_future()] { end.wait(); });
  auto seen = niceness.get_future();
  workers.post(false, [&] { niceness.set_value(::getpriority(PRIO_PROCESS, 0)); });
  EXPECT_EQ(seen.get(), ::getpriority(PRIO_PROCESS, 0));
  end_of_crowd.set_value();
}

}  // namespace
}  // namespace tributary::net
