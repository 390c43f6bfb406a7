#include "access/acl_tables.h"

#include "common/table_cells.h"

namespace tributary::cli {

void print_rules(Output& out, const std::vector<ListedRule>& rules, const AclOptions&) {
  Table table({"PRINCIPAL", "HOST", "PERMISSION", "OPERATION", "RESOURCE-TYPE", "PATTERN", "NAME"});
  for (const ListedRule& rule : rules) {
    table.add({rule.principal, rule.host, std::string(name_of(rule.permission)),
               std::string(name_of(rule.operation)), std::string(name_of(rule.resource_type)),
               std::string(name_of(rule.pattern)), rule.resource_name});
  }
  print_rows(out, table);
}

void print_acl_verdicts(Output& out, const std::vector<AclVerdict>& verdicts, const AclOptions&) {
  Table table({"RESOURCE-TYPE", "NAME", "HOST", "OPERATION", "RESULT", "BECAUSE"});
  for (const AclVerdict& verdict : verdicts) {
    const security::Rule& right = verdict.right;
    const std::string name =
        right.resource_name + (right.pattern == security::AclPattern::kPrefixed ? "..." : "");
    const char* result = verdict.allowed ? "ALLOWED" : "DENIED";
    table.add({std::string(name_of(right.resource_type)), name, right.host,
               std::string(name_of(right.operation)), verdict.brokers_disagree ? "DIFFERS" : result,
               verdict.reason});
  }
  print_rows(out, table);
}

}  // namespace tributary::cli
