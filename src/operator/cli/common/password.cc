#include "common/password.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <termios.h>

#include "tributary/base/descriptor.h"
#include "tributary/base/text.h"
#include "tributary/client/interrupt.h"
#include "tributary/ops/text_file.h"

namespace tributary::cli {
namespace {

constexpr size_t kLongestPassword = 64 * 1024;

// Reads byte by byte, so that what follows the line is left for others.
Result<std::string> read_one_line(int descriptor) {
  std::string line;
  while (line.size() < kLongestPassword) {
    pollfd readable{descriptor, POLLIN, 0};
    const int ready = Interrupt::poll({&readable, 1}, std::chrono::hours(1));
    if (Interrupt::count() > 0) return fail(Errc::kCancelled, "interrupted");
    if (ready <= 0) continue;
    char next = 0;
    if (::read(descriptor, &next, 1) != 1 || next == '\n') return line;
    line += next;
  }
  return fail(Errc::kInvalidArgument, "the password is too long");
}

Result<std::string> password_in(std::string text, std::string_view where) {
  text.resize(std::min(text.find_first_of("\r\n"), text.size()));
  if (text.empty()) return fail(Errc::kInvalidArgument, fmt::format("the password {} is empty", where));
  if (!is_utf8(text))
    return fail(Errc::kInvalidArgument, fmt::format("the password {} is not valid UTF-8", where));
  return text;
}

}  // namespace

Result<std::string> read_password(const std::string& path) {
  auto text = path == "-" ? read_one_line(STDIN_FILENO) : ops::read_text_file(path);
  if (text) return password_in(std::move(*text), path == "-" ? "on standard input" : "in " + path);
  if (text.error().message.ends_with("UTF-8"))
    text.error().message += ". If that changes the password, also set it with 'tributary user passwd'";
  return text;
}

Result<std::string> prompt_password(std::string_view prompt, std::string_view advice) {
  const Descriptor terminal(::open("/dev/tty", O_RDWR | O_CLOEXEC));
  termios before{};
  if (!terminal || tcgetattr(terminal.get(), &before) != 0)
    return fail(Errc::kInvalidArgument,
                fmt::format("there is no terminal to ask for a password; {}", advice));
  termios quiet = before;
  quiet.c_lflag = (quiet.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
  if (tcsetattr(terminal.get(), TCSAFLUSH, &quiet) != 0)
    return fail(Errc::kInvalidArgument, fmt::format("cannot hide the password on this terminal; {}", advice));
  static_cast<void>(::write(terminal.get(), prompt.data(), prompt.size()));
  auto typed = read_one_line(terminal.get());
  tcsetattr(terminal.get(), TCSANOW, &before);
  TRIBUTARY_TRY(typed);
  return password_in(std::move(*typed), "that was typed");
}

}  // namespace tributary::cli
