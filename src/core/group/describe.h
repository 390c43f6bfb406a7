// Answers DescribeGroups, except for the authorized operations, which the caller adds. Pure function.
#pragma once
#include "group.h"
#include "tributary/group/answers.h"

namespace tributary::group {

void describe(const Group& group, const RequestInfo& info, std::string_view id,
              const Reply<DescribedGroup>& reply);

}  // namespace tributary::group
