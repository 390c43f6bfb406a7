// Declares the verbs of `tributary feature`.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct FeatureListOptions {};
Status feature_list(Session& session, const FeatureListOptions& options);

struct FeatureChangeOptions {
  std::vector<std::string> levels;  // NAME=LEVEL; none: what a new cluster offers to clients
  bool downgrade = false;
  bool force = false;
  bool dry_run = false;
};
// Changes all levels or none, and returns when all running brokers have them.
Status feature_change(Session& session, const FeatureChangeOptions& options);

}  // namespace tributary::ops
