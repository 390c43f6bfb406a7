#include "access/quota_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>

namespace tributary::cli {
namespace {

void print_quota_rows(Output& out, const std::vector<ListedQuota>& quotas) {
  const auto cell = [](const std::optional<std::string>& name) {
    return !name ? "-" : name->empty() ? "(each)" : *name;
  };
  Table table({"USER", "CLIENT-ID", "IP", "QUOTA", "VALUE"});
  for (const ListedQuota& one : quotas)
    table.add({cell(one.user), cell(one.client_id), cell(one.ip), one.quota, fmt::format("{}", one.value)});
  print_rows(out, table);
}

}  // namespace

void print_quota_list(Output& out, const std::vector<ListedQuota>& quotas, const QuotaListOptions&) {
  print_quota_rows(out, quotas);
}

void print_client_quotas(Output& out, const std::vector<ListedQuota>& quotas, const QuotaShowOptions&) {
  print_quota_rows(out, quotas);
}

void print_quota_changes(Output& out, const std::vector<QuotaOutcome>& outcomes,
                         const QuotaChangeOptions& options) {
  Table table({"QUOTA", "STATUS"});
  for (const QuotaOutcome& outcome : outcomes) {
    if (outcome.error == wire::ErrorCode::kNone) table.add({outcome.quota, options.dry_run ? "VALID" : "OK"});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
