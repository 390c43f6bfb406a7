// Declares the verbs of `tributary feature`.
#pragma once
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct FeatureListOptions {};
struct ListedFeature {
  Feature feature;
  std::string purpose;
};
Json to_json(const ListedFeature& listed);
Result<std::vector<ListedFeature>> feature_list(Session& session, const FeatureListOptions& options);

struct FeatureChangeOptions {
  std::vector<std::string> levels;  // NAME=LEVEL; none: what a new cluster offers to clients
  bool downgrade = false;
  bool force = false;
  bool dry_run = false;
};
struct ChangedLevel {
  std::string name;
  int16_t previous = 0, level = 0;
};
struct FeatureChange {
  std::vector<ChangedLevel> levels;  // none if there was nothing to change, or the report has a failure
  std::vector<int32_t> brokers;      // those that have yet to confirm the levels
};
Json to_json(const ChangedLevel& changed);
Json to_json(const FeatureChange& change);
// Changes all levels or none.
Result<FeatureChange> feature_change(Session& session, const FeatureChangeOptions& options);
// Returns when the brokers have the levels, and reports those that do not get them in time.
void await_feature_change(Session& session, const FeatureChange& change);

struct ClusterFeatureOptions {
  std::string name;
  int16_t level = 0;
  bool downgrade = false;
};
struct FeatureSetting {
  std::string name;
  int16_t level = 0;
  wire::ErrorCode error{};
  std::string message;
};
Json to_json(const FeatureSetting& setting);
Result<std::vector<FeatureSetting>> cluster_set_feature(Session& session,
                                                        const ClusterFeatureOptions& options);

}  // namespace tributary::ops
