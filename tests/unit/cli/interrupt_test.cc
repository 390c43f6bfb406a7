#include "tributary/client/interrupt.h"

#include <csignal>

#include "operator/cli/records/wakeup.h"
#include "tributary/client/cluster.h"
#include "unit/ops/fake_broker.h"

namespace tributary::cli {
namespace {

using namespace client;

// Signals are counted for the whole process, so each test has one of its own.
template <typename Body>
void expect_in_a_process(Body body) {
  EXPECT_EXIT(
      {
        Interrupt::install();
        std::_Exit(body() ? 0 : 1);
      },
      testing::ExitedWithCode(0), "");
}

TEST(Interrupt, SignalBeforeTheWait_EndsIt) {
  expect_in_a_process([] {
    std::raise(SIGTERM);
    const int ready = Interrupt::poll({}, std::chrono::hours(1));
    return ready == -1 && errno == EINTR && Interrupt::count() == 1 && Interrupt::signal() == SIGTERM;
  });
}

TEST(Interrupt, ThirdSignal_EndsTheProcess) {
  EXPECT_EXIT(
      {
        Interrupt::install();
        for (int i = 0; i < 3; ++i) std::raise(SIGINT);
      },
      testing::KilledBySignal(SIGINT), "");
}

TEST(Interrupt, EachSignal_EndsOneWaitOfAWakeup) {
  expect_in_a_process([] {
    const auto wakeup = Wakeup::create().value();
    for (int i = 1; i <= 2; ++i) {
      std::raise(SIGINT);
      wakeup->wait(std::chrono::hours(1));
      if (Interrupt::count() != i) return false;
    }
    return Interrupt::poll({}, std::chrono::milliseconds(1), 2) == 0;
  });
}

TEST(Interrupt, RequestThatWaits_IsCancelled) {
  expect_in_a_process([] {
    ops::test::FakeBroker broker;
    broker.start();
    std::raise(SIGINT);
    Cluster cluster({{broker.address()}, std::chrono::hours(1), false});
    const auto metadata = cluster.metadata(std::nullopt);
    return !metadata && metadata.error().code == Errc::kCancelled;
  });
}

TEST(Interrupt, RequestAfterACancelledOne_GetsANewConnection) {
  expect_in_a_process([] {
    ops::test::FakeBroker broker;
    broker.start();
    Cluster cluster({{broker.address()}, std::chrono::hours(1), false});
    if (!cluster.metadata(std::nullopt)) return false;
    std::raise(SIGINT);
    for (int i = 0; i < 2; ++i)
      if (cluster.metadata(std::nullopt)) return false;
    Interrupt::acknowledge();
    return cluster.metadata(std::nullopt).has_value();
  });
}

}  // namespace
}  // namespace tributary::cli
