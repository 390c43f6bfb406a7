// SIGINT and SIGTERM let the program end in good order: it stops waiting, and the verb says how far it got.
// A signal ends the wait of one thread. Others notice it at their next wait.
#pragma once
#include <poll.h>

#include <chrono>
#include <span>

namespace tributary::client {

class Interrupt {
 public:
  // Counts signals from now on. The third one ends the process at once.
  static void install();

  static int count();
  // Returns the last signal that came, or 0.
  static int signal();
  // The signals that have come so far no longer end waits, so that a verb can send its last requests.
  static void acknowledge();

  // Works like poll(2), but also fails with EINTR once more than `seen` signals have come, even before the
  // call.
  static int poll(std::span<pollfd> polls, std::chrono::milliseconds at_most, int seen = 0);
};

}  // namespace tributary::client
