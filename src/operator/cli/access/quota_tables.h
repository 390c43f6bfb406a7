// Prints the results of `tributary quota` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/quota_verbs.h"

namespace tributary::cli {

void print_quota_list(Output& out, const std::vector<ListedQuota>& quotas, const QuotaListOptions&);
void print_client_quotas(Output& out, const std::vector<ListedQuota>& quotas, const QuotaShowOptions&);
void print_quota_changes(Output& out, const std::vector<QuotaOutcome>& outcomes,
                         const QuotaChangeOptions& options);

}  // namespace tributary::cli
