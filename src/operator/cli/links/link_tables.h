// Prints the results of `tributary link` and `tributary replay` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/link_verbs.h"

namespace tributary::cli {

void print_links(Output& out, const LinkList& list, const LinkListOptions& options);
void print_link(Output& out, const LinkStatus& link, const LinkDescribeOptions& options);
void print_link_outcomes(Output& out, const LinkChanges& changes, bool dry_run);
template <typename Options>
void print_link_changes(Output& out, const LinkChanges& changes, const Options& options) {
  print_link_outcomes(out, changes, options.dry_run);
}
void print_failback(Output& out, const std::vector<FailbackCut>& cuts, const LinkFailbackOptions& options);
void print_rewind(Output& out, const RewoundFlow& rewound, const LinkRewindOptions& options);
void print_replay(Output& out, const ReplayPlan& plan, const ReplayOptions& options);

}  // namespace tributary::cli
