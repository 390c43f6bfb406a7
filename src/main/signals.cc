#include "signals.h"

#include <pthread.h>

#include <csignal>

namespace tributary {
namespace {

sigset_t handled() {
  sigset_t set;
  sigemptyset(&set);
  for (int signal : {SIGTERM, SIGINT, SIGHUP}) sigaddset(&set, signal);
  return set;
}

}  // namespace

void block_signals() {
  const sigset_t set = handled();
  pthread_sigmask(SIG_BLOCK, &set, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
}

Signals::Signals(std::function<void()> on_stop)
    : thread_([this, on_stop = std::move(on_stop)] { take(on_stop); }) {}

Signals::~Signals() {
  pthread_kill(thread_.native_handle(), SIGTERM);
  thread_.join();
}

void Signals::take(const std::function<void()>& on_stop) {
  const sigset_t set = handled();
  for (;;) {
    int signal = 0;
    if (sigwait(&set, &signal) != 0) continue;
    const bool stop = signal != SIGHUP;
    {
      const Lock lock(mutex_);
      (stop ? stop_ : reload_) = true;
    }
    came_.notify_one();
    if (stop) return on_stop();
  }
}

void Signals::wait_for_stop(const std::function<void()>& reload, const std::function<void()>& tidy) {
  constexpr std::chrono::seconds kTidyEvery{10};
  Lock lock(mutex_);
  for (;;) {
    const bool has_come =
        came_.wait_for(lock, kTidyEvery, [this]() REQUIRES(mutex_) { return stop_ || reload_; });
    if (stop_) return;
    reload_ = false;
    lock.unlock();
    has_come ? reload() : tidy();
    lock.lock();
  }
}

}  // namespace tributary
