#include "world/journal.h"

#include <spdlog/details/null_mutex.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>
#include <unistd.h>

#include "main/logging.h"

// Only in a build for coverage.
extern "C" [[gnu::weak]] int __llvm_profile_write_file();

namespace tributary {

// All daemons share one logger.
void set_up_logging(const config::Values&) {}

namespace sim::daemon {
namespace {

Verdict* own_verdict = nullptr;
bool prints_lines = false;

class JournalSink final : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
  void sink_it_(const spdlog::details::log_msg& message) override {
    say("{} {}", spdlog::level::to_string_view(message.level), message.payload);
  }
  void flush_() override {}
};

[[noreturn]] void end_run() {
  own_verdict->trace_hash = os::trace_hash();
  own_verdict->turns = os::turns();
  own_verdict->time = os::now();
  if (__llvm_profile_write_file != nullptr) __llvm_profile_write_file();
  _exit(0);
}

}  // namespace

void open_journal(Verdict& verdict, bool prints) {
  own_verdict = &verdict;
  prints_lines = prints;
  spdlog::set_default_logger(std::make_shared<spdlog::logger>("journal", std::make_shared<JournalSink>()));
}

void say_line(std::string_view text) {
  os::trace(text);
  if (!prints_lines) return;
  while (text.ends_with('\n')) text.remove_suffix(1);
  const std::string line = fmt::format("{:9.3f} {:<10} {}\n", static_cast<double>(os::now()) / kSecond,
                                       os::current_process().name, text);
  if (write(STDOUT_FILENO, line.data(), line.size()) < 0) prints_lines = false;
}

void pass() {
  own_verdict->has_passed = true;
  end_run();
}

void end_with(std::string_view kind, std::string_view text) {
  say("FINDING {}: {}", kind, text);
  fmt::format_to_n(own_verdict->finding.data(), own_verdict->finding.size() - 1, "{}: {}", kind, text);
  end_run();
}

}  // namespace sim::daemon
}  // namespace tributary
