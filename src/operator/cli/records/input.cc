#include "records/input.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "tributary/client/interrupt.h"

namespace tributary::cli {

Input::int_type Input::underflow() {
  constexpr std::chrono::minutes kLong{1};
  while (Interrupt::count() == 0 && status_) {
    status_ = idle_();
    if (!status_) break;
    if (!wakeup_.wait(descriptor_, Wakeup::Watch::kReadable, kLong)) continue;
    const ssize_t size = read(descriptor_, buffer_.data(), buffer_.size());
    if (size == 0) break;
    if (size < 0) {
      status_ = fail(Errc::kCorruption, fmt::format("standard input: {}", std::strerror(errno)));
      break;
    }
    setg(buffer_.data(), buffer_.data(), buffer_.data() + size);
    return traits_type::to_int_type(buffer_[0]);
  }
  return traits_type::eof();
}

}  // namespace tributary::cli
