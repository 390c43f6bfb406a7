// Declares the verbs of `tributary platform`.
#pragma once
#include <string>

#include "common/session.h"
#include "tributary/platform/description.h"

namespace tributary::cli {

struct PlatformOptions {
  std::string file;     // the description
  std::string secrets;  // their folder; empty if it was not given
};
// Reports each error of the description.
Result<platform::Description> read_description(Session& session, const PlatformOptions& options);

struct PlatformRenderOptions : PlatformOptions {
  std::string directory;
  bool check = false;
  bool force = false;
};
Status platform_render(Session& session, const PlatformRenderOptions& options);

struct PlatformSecretsOptions : PlatformOptions {
  bool renew = false;
};
Status platform_secrets(Session& session, const PlatformSecretsOptions& options);

struct PlatformApplyOptions : PlatformOptions {
  bool dry_run = false;
};
Status platform_apply(Session& session, const PlatformApplyOptions& options);

// Fails the run unless all clusters are healthy and all their links run.
struct PlatformStatusOptions : PlatformOptions {
  std::string wait;
  bool strict = false;  // each difference from the description is a fault
};
Status platform_status(Session& session, const PlatformStatusOptions& options);

// Fails the run if records are missing or doubled, or cannot be checked.
struct PlatformVerifyOptions : PlatformOptions {
  std::string from, to;
  bool deep = false;
};
Status platform_verify(Session& session, const PlatformVerifyOptions& options);

struct PlatformLeftoversOptions : PlatformOptions {
  std::string name;  // of the cluster that was recovered
};
Status platform_leftovers(Session& session, const PlatformLeftoversOptions& options);

}  // namespace tributary::cli
