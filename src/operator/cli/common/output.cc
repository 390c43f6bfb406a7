#include "common/output.h"

#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <utility>

#include "tributary/base/streams.h"

namespace tributary::cli {

int exit_code_of(const Error& error) {
  if (error.code == Errc::kInvalidArgument) return kExitUsage;
  return error.code == Errc::kIo ? kExitUnreachable : kExitFailed;
}

void Output::print(std::string_view text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size()) flush();
}

void Output::print_json(const ops::Json& json) {
  print(json_text(json, 2));
  print("\n");
}

void Output::show(const Table& table, const ops::Json& json) {
  if (this->json()) {
    print_json(json);
  } else if (!table.empty()) {
    print(table);
  }
}

void Output::section(std::string_view title) {
  if (std::exchange(in_sections_, true)) print("\n");
  print(fmt::format("{}\n{}\n", title, std::string(title.size(), '=')));
}

// A reader that has left knows that, and needs no message.
void Output::flush() {
  std::fflush(stdout);
  if (std::ferror(stdout) == 0 || !writable()) return;
  error_ = errno != 0 ? errno : EIO;
  if (error_ != EPIPE) print_error(fmt::format("tributary: standard output: {}\n", std::strerror(error_)));
}

int Output::exit_code() const {
  if (error_ == EPIPE) return is_stream_ ? kExitOk : kExitSignal + SIGPIPE;
  return writable() ? kExitOk : kExitFailed;
}

}  // namespace tributary::cli
