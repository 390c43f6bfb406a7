// `tributary platform failover` and `tributary platform failback`.
#pragma once
#include "platform/platform_verbs.h"

namespace tributary::cli {

struct PlatformMoveOptions : PlatformOptions {
  std::string region;
  std::string central;  // the cluster with the mirrors; may be empty if only one has any
  bool dry_run = false;
  bool handover = false;  // of a failover
  bool force = false;     // of a failback; see LinkFailbackOptions
};
Status platform_failover(Session& session, const PlatformMoveOptions& options);
Status platform_failback(Session& session, const PlatformMoveOptions& options);

}  // namespace tributary::cli
