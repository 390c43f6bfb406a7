#include "records/wakeup.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "tributary/client/interrupt.h"

namespace tributary::cli {

Result<std::unique_ptr<Wakeup>> Wakeup::create() {
  std::unique_ptr<Wakeup> wakeup(new Wakeup);
  if (pipe2(wakeup->pipe_, O_NONBLOCK | O_CLOEXEC) != 0) return fail(Errc::kNoSpace, std::strerror(errno));
  return wakeup;
}

Wakeup::~Wakeup() {
  for (const int end : pipe_) {
    if (end >= 0) ::close(end);
  }
}

bool Wakeup::wait(int descriptor, Watch watch, std::chrono::milliseconds at_most) {
  const short wanted = watch == Watch::kReadable ? POLLIN : 0;  // errors are reported without being asked for
  std::array<pollfd, 2> polls = {{{pipe_[0], POLLIN, 0}, {descriptor, wanted, 0}}};
  const int ready = Interrupt::poll(polls, at_most, signals_seen_);
  signals_seen_ = Interrupt::count();
  if (ready <= 0) return false;
  std::array<char, 256> bytes{};
  while (read(pipe_[0], bytes.data(), bytes.size()) > 0) {
  }
  return polls[1].revents != 0;
}

}  // namespace tributary::cli
