#include "tributary/http/pauses.h"

#include <poll.h>

#include "tributary/base/backoff.h"

namespace tributary::http {

bool Pauses::wait_after(const Error& failure, std::chrono::milliseconds at_least) {
  using std::chrono::milliseconds;
  constexpr milliseconds kSlice{50};
  if (cause_.message.empty() || std::chrono::steady_clock::now() < deadline_) cause_ = failure;
  longest_ = next_pause(longest_, milliseconds(100), milliseconds(20'000));
  milliseconds time =
      std::max(at_least, milliseconds(random_.below(static_cast<uint64_t>(longest_.count()))));
  if (std::chrono::steady_clock::now() + time >= deadline_) return false;
  for (; time > milliseconds(0) && !(cancelled_ && *cancelled_); time -= kSlice)
    ::poll(nullptr, 0, static_cast<int>(std::min(time, kSlice).count()));
  return true;
}

}  // namespace tributary::http
