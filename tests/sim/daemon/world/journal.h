// The steps, the commands and the logs of all nodes on one clock; and the finding that ends a run.
#pragma once
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <functional>
#include <string>

#include "os/scheduler.h"

namespace tributary::sim::daemon {

using os::kHour, os::kMillisecond, os::kMinute, os::kSecond, os::Nanos;

// What a run tells the program that has started it, in memory that both share.
struct Verdict {
  std::array<char, 4000> finding{};  // "KIND: TEXT"
  bool has_passed = false;
  uint64_t trace_hash = 0, turns = 0;
  Nanos time = 0;
};

// With `prints`, the lines go to the real standard output. The daemons log into the journal from now on.
void open_journal(Verdict& verdict, bool prints);

void say_line(std::string_view text);
template <typename... Values>
void say(fmt::format_string<Values...> text, Values&&... values) {
  say_line(fmt::format(text, std::forward<Values>(values)...));
}

[[noreturn]] void pass();
[[noreturn]] void end_with(std::string_view kind, std::string_view text);
template <typename... Values>
[[noreturn]] void found(std::string_view kind, fmt::format_string<Values...> text, Values&&... values) {
  end_with(kind, fmt::format(text, std::forward<Values>(values)...));
}

// Says what is still wrong. Empty: nothing.
using Complaint = std::string;
using Look = std::function<Complaint()>;

}  // namespace tributary::sim::daemon
