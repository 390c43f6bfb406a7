// `tributary apply`: compares the declarations in files with the cluster, and takes the safe steps.
#pragma once
#include "tributary/ops/session.h"

namespace tributary::ops {

struct ApplyOptions {
  std::vector<std::string> files;
  bool dry_run = false;
  bool passwords = false;
};
Status apply_files(Session& session, const ApplyOptions& options);

}  // namespace tributary::ops
