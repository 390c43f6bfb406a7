// Compares a running cluster with the platform's description, and brings it there.
#pragma once
#include <string>
#include <vector>

#include "tributary/link/mirror_topic.h"
#include "tributary/ops/apply.h"
#include "tributary/ops/links.h"
#include "tributary/platform/expected.h"

namespace tributary::ops {

struct Deviation {
  enum class Weight {
    kRemark,   // `platform apply` has nothing to do with it
    kDiffers,  // it applies it, or ends with 1
    kFault,    // the same, and the cluster does not copy what it should
  };
  Weight weight = Weight::kDiffers;
  std::string type, name, field;  // link eu, flow wins: filter
  std::string actual, described;  // empty: there is none
  std::string remedy;

  std::string text() const;
  bool operator==(const Deviation&) const = default;
};
Json to_json(const Deviation& deviation);

struct Comparison {
  std::vector<Deviation> deviations;
  std::vector<link::LinkDefinition> links;  // as described, with the values of the brokers' variables
  std::shared_ptr<const link::MirrorTopics> mirrors;
};
// Compares versions, settings, link definitions, topics, users, rules, quotas and schemas. Changes nothing.
Result<Comparison> compare_cluster(Session& session, const platform::Expected& expected);

// Fails with kExists if the cluster that has answered is another one.
Status check_cluster_id(const Metadata& metadata, const platform::Cluster& described);

// Does what apply_declarations() does, registers schemas, and sets the definitions of links. Reports each
// difference that is left.
Result<std::vector<AppliedDifference>> apply_description(Session& session, const platform::Expected& expected,
                                                         bool dry_run);

// One side of a link.
struct LinkEnd {
  const platform::Cluster& described;
  const Metadata& metadata;
  const link::MirrorTopics& mirrors;
};
// Returns a text with the cause for each topic of which `running` does not copy all that `described` selects.
// The function is pure.
std::vector<std::string> missing_copies(const link::LinkDefinition& described, const LinkStatus& running,
                                        const LinkEnd& source, const LinkEnd& target);

}  // namespace tributary::ops
