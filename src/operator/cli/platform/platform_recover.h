// Declares `tributary platform recover`.
#pragma once
#include "platform/platform_verbs.h"

namespace tributary::cli {

struct PlatformRecoverOptions : PlatformOptions {
  std::string name;
  std::string cluster;  // the id that it had; empty: the same
  bool dry_run = false;
};
Status platform_recover(Session& session, const PlatformRecoverOptions& options);

}  // namespace tributary::cli
