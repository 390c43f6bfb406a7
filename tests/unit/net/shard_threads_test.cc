// Loops that share threads and move between them.
#include "tributary/net/shard_threads.h"

#include <gmock/gmock.h>
#include <sys/socket.h>

#include <array>
#include <future>
#include <thread>

#include "tributary/base/clock.h"
#include "tributary/base/descriptor.h"

namespace tributary::net {
namespace {

// Sends back the bytes that arrive on its socket.
class EchoLoop final : public ShardLoop::Watcher, public ShardLoop::Owner {
 public:
  EchoLoop() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()), 0);
    near_ = Descriptor(ends[0]);
    far_ = Descriptor(ends[1]);
    EXPECT_TRUE(loop.watch(near_.get(), EPOLLIN, *this));
  }
  bool echoes() const {
    char byte = 'x';
    return ::write(far_.get(), &byte, 1) == 1 && ::read(far_.get(), &byte, 1) == 1;
  }
  template <typename Question>
  auto ask(Question question) {
    std::packaged_task<decltype(question())()> task(question);
    auto answer = task.get_future();
    loop.post(std::move(task));
    return answer.get();
  }
  std::thread::id thread() {
    return ask([] { return std::this_thread::get_id(); });
  }

  ShardLoop loop{*this};
  int departures = 0, arrivals = 0;

 private:
  void on_ready(uint32_t) override {
    loop.assert_owner();
    char byte = 0;
    EXPECT_TRUE(::read(near_.get(), &byte, 1) == 1 && ::write(near_.get(), &byte, 1) == 1);
  }
  void flush_connections() override {}
  void before_move() override { EXPECT_EQ(departures++, arrivals); }
  void after_move() override { EXPECT_EQ(++arrivals, departures); }

  Descriptor near_, far_;
};

class ShardThreadsTest : public testing::Test {
 protected:
  void start(Sharing sharing) {
    threads_.emplace(std::vector{&loops_[0].loop, &loops_[1].loop, &loops_[2].loop}, sharing);
    ASSERT_TRUE(threads_->open());
    threads_->start();
  }
  void TearDown() override {
    for (EchoLoop& one : loops_) one.loop.post([&one] { one.loop.stop(); });
    threads_->join();
    for (EchoLoop& one : loops_) one.loop.drop_handlers();
  }

  std::array<EchoLoop, 3> loops_;
  std::optional<ShardThreads> threads_;
};

TEST_F(ShardThreadsTest, WithoutLoad_OneThreadRunsAll) {
  start(Sharing::kAdaptive);
  for (EchoLoop& one : loops_) {
    EXPECT_TRUE(one.echoes());
    EXPECT_EQ(one.thread(), loops_[0].thread());
    EXPECT_EQ(one.ask([&] { return &one.loop.first_of_thread(); }), loops_.data());
  }
  EXPECT_EQ(threads_->active(), 1u);
}

TEST_F(ShardThreadsTest, LongTurns_BringASecondThreadUntilTheyEnd) {
  start(Sharing::kAdaptive);
  const auto long_turn = [] {
    const SystemClock clock;
    const int64_t end_ns = clock.monotonic_ns() + 20'000'000;
    while (clock.monotonic_ns() < end_ns) std::this_thread::yield();
  };
  while (threads_->active() == 1) loops_[0].ask(long_turn);
  for (EchoLoop& one : loops_) ASSERT_TRUE(one.echoes());
  while (threads_->active() > 1) std::this_thread::yield();
  for (EchoLoop& one : loops_) EXPECT_EQ(one.thread(), loops_[0].thread());
}

TEST_F(ShardThreadsTest, WithoutSharing_EachHasItsThread) {
  start(Sharing::kNever);
  EXPECT_NE(loops_[0].thread(), loops_[1].thread());
  EXPECT_FALSE(loops_[0].ask([&] { return loops_[1].loop.can_enter(); }));
  EXPECT_EQ(threads_->active(), 3u);
}

TEST_F(ShardThreadsTest, LoopOfTheSameThread_IsEnteredUnlessWorkWaitsThere) {
  start(Sharing::kAdaptive);
  ShardLoop& other = loops_[1].loop;
  EXPECT_FALSE(other.can_enter());
  EXPECT_TRUE(loops_[0].ask([&] { return other.can_enter(); }));
  EXPECT_FALSE(loops_[0].ask([&] {
    other.post([] {});
    return other.can_enter();
  }));
  EXPECT_FALSE(loops_[1].ask([&] { return other.can_enter(); })) << "more posted work may follow";
}

TEST_F(ShardThreadsTest, StoppedLoop_IsNotEnteredAndNotTheFirst) {
  start(Sharing::kAdaptive);
  loops_[0].ask([&] { loops_[0].loop.stop(); });
  EXPECT_FALSE(loops_[2].ask([&] { return loops_[0].loop.can_enter(); }));
  EXPECT_EQ(loops_[2].ask([&] { return &loops_[2].loop.first_of_thread(); }), &loops_[1]);
}

TEST_F(ShardThreadsTest, Moves_LoseNoEventOrTimerAndKeepTheOrderOfWork) {
  start(Sharing::kRandom);
  std::array<int, 3> done{};
  int posted = 0;
  for (; threads_->moves() < 8; ++posted) {
    for (size_t i = 0; i < loops_.size(); ++i) {
      EchoLoop& one = loops_[i];
      one.loop.post([&count = done[i], posted] { EXPECT_EQ(count++, posted); });
      ASSERT_TRUE(one.echoes());
      std::promise<void> fired;
      TimerQueue::Handle timer;
      one.ask([&] {
        timer = one.loop.timers().after(std::chrono::microseconds(200), [&] { fired.set_value(); });
      });
      fired.get_future().wait();
      one.ask([&] { timer.cancel(); });
    }
  }
  EXPECT_THAT(done, testing::Each(posted));
  int arrivals = 0;
  for (EchoLoop& one : loops_) arrivals += one.ask([&] { return one.arrivals; });
  EXPECT_GE(arrivals, 7);
}

}  // namespace
}  // namespace tributary::net
