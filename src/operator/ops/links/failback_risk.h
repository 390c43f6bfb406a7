// A failback that cannot rule out a loss continues only with --force.
#pragma once
#include <fmt/format.h>

#include "tributary/ops/link_verbs.h"

namespace tributary::ops {

// With --force, and in a dry run, `risk` is a warning. Otherwise the command fails with it and with `remedy`.
inline Status require_force(Session& session, const LinkFailbackOptions& options, const std::string& risk,
                            std::string_view remedy,
                            std::string_view with_force = "if you have stopped the producers") {
  if (options.force || options.dry_run) {
    session.report.warn_last(risk);
    return {};
  }
  session.report.offer_force();
  return fail(Errc::kDenied,
              fmt::format("{}. No topic was changed. {}, or use --force {}", risk, remedy, with_force));
}

}  // namespace tributary::ops
