#include "output.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <utility>

#include "tributary/base/text.h"
#include "tributary/client/kafka_error.h"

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

// A reader that has read enough is not an error.
void Output::flush() {
  std::fflush(stdout);
  if (std::ferror(stdout) == 0 || !std::exchange(writable_, false) || errno == EPIPE) return;
  failed_ = true;
  fmt::print(stderr, "tributary: standard output: {}\n", std::strerror(errno));
}

}  // namespace tributary::cli
