#include "tributary/client/interrupt.h"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>

namespace tributary::client {
namespace {

constexpr int kMostSignals = 2;  // the next one has its default effect

std::atomic<int> signals_seen = 0;
std::atomic<int> signals_acknowledged = 0;
std::atomic<int> last_signal = 0;

void on_signal(int number) {
  last_signal = number;
  if (++signals_seen < kMostSignals) return;
  std::signal(SIGINT, SIG_DFL);
  std::signal(SIGTERM, SIG_DFL);
}

}  // namespace

void Interrupt::install() {
  struct sigaction action{};
  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;  // output that is being written is not cut off
  sigaction(SIGINT, &action, nullptr);
  sigaction(SIGTERM, &action, nullptr);
  std::signal(SIGPIPE, SIG_IGN);  // a write fails if the reader has left
}

int Interrupt::count() { return signals_seen; }
int Interrupt::signal() { return last_signal; }
void Interrupt::acknowledge() { signals_acknowledged = count(); }

// Signals are held back between the look at the count and the wait, so that none is missed.
int Interrupt::poll(std::span<pollfd> polls, std::chrono::milliseconds at_most, int seen) {
  sigset_t held, before;
  sigemptyset(&held);
  sigaddset(&held, SIGINT);
  sigaddset(&held, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &held, &before);
  int ready = -1;
  int error = EINTR;
  if (count() <= std::max(seen, signals_acknowledged.load())) {
    const auto left = std::max<int64_t>(0, at_most.count());
    const timespec timeout{left / 1000, left % 1000 * 1'000'000};
    ready = ::ppoll(polls.data(), polls.size(), &timeout, &before);
    error = errno;
  }
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = error;
  return ready;
}

}  // namespace tributary::client
