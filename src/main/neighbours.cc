#include "neighbours.h"

#include <fmt/format.h>

#include "tributary/config/load.h"
#include "tributary/http/pauses.h"
#include "tributary/http/policy.h"

namespace tributary {
namespace {

constexpr std::chrono::seconds kAnswerTimeout{1};

// Azure's service answers 410 for up to 70 s while it is updated, and the last pause may take 20 s.
constexpr std::chrono::seconds kRetryFaultsFor{3}, kRetryUpdatesFor{90};

Result<std::string> ask(const config::HttpQuestion& question) {
  const auto now = std::chrono::steady_clock::now();
  http::Pauses of_faults(now + kRetryFaultsFor, nullptr), of_updates(now + kRetryUpdatesFor, nullptr);
  for (bool has_told = false;;) {
    TRIBUTARY_ASSIGN(const auto answer,
                     http::ask_nearby(question.method, question.url, question.header, kAnswerTimeout));
    if (answer.status == 200) return std::string(as_text(answer.body));
    const Error refusal{Errc::kNotFound, fmt::format("{} answered {}", question.url, answer.status)};
    const bool is_updated = answer.status == 410;
    if (is_updated && !std::exchange(has_told, true))
      std::fputs(
          fmt::format("{}; waiting for the metadata service to finish updating\n", refusal.message).c_str(),
          stderr);
    const bool passes = is_updated || http::is_passing_status(answer.status);
    if (!passes || !(is_updated ? of_updates : of_faults).wait_after(refusal)) return tl::unexpected(refusal);
  }
}

}  // namespace

config::Neighbours real_neighbours() {
  return {config::real_surroundings().environment, config::run_program, ask};
}

}  // namespace tributary
