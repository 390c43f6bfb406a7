// Prints the results of `tributary group` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/group_verbs.h"

namespace tributary::cli {

void print_group_list(Output& out, const std::vector<ListedGroup>& groups, const GroupListOptions&);
void print_described_groups(Output& out, const std::vector<DescribedGroup>& groups,
                            const GroupDescribeOptions& options);
void print_deleted_groups(Output& out, const std::vector<DeletedGroup>& groups,
                          const GroupDeleteOptions& options);
void print_deleted_offsets(Output& out, const std::vector<DeletedOffset>& offsets,
                           const GroupOffsetDeleteOptions&);
void print_moved_offsets(Output& out, const std::vector<MovedOffset>& moves, const GroupSeekOptions&);

}  // namespace tributary::cli
