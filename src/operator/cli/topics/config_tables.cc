#include "topics/config_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>

namespace tributary::cli {
namespace {

std::string shown_synonyms(const ConfigEntry& entry) {
  std::string text;
  for (const ConfigSynonym& synonym : entry.synonyms) {
    const std::string value = entry.sensitive ? "(sensitive)" : synonym.value.value_or("(null)");
    text +=
        fmt::format("{}{}:{}={}", text.empty() ? "" : ", ", source_name(synonym.source), synonym.name, value);
  }
  return text;
}

void print_config_rows(Output& out, const std::vector<ResourceConfigs>& listed, bool with_synonyms) {
  std::vector<std::string> header = {"RESOURCE", "KEY", "VALUE", "SOURCE"};
  if (with_synonyms) header.emplace_back("SYNONYMS");
  Table table(std::move(header));
  for (const auto& [resource, configs] : listed) {
    for (const ConfigEntry& entry : configs) {
      std::vector<std::string> row = {resource.to_string(), entry.name, shown_value(entry),
                                      std::string(source_name(entry.source))};
      if (with_synonyms) row.push_back(shown_synonyms(entry));
      table.add(std::move(row));
    }
  }
  print_rows(out, table);
}

}  // namespace

std::string shown_value(const ConfigEntry& entry) {
  if (entry.sensitive) return "(sensitive)";
  return entry.value.value_or("(null)");
}

void print_config_list(Output& out, const std::vector<ResourceConfigs>& listed, const ConfigListOptions&) {
  print_config_rows(out, listed, false);
}

void print_config_values(Output& out, const std::vector<ResourceConfigs>& listed, const ConfigListOptions&) {
  print_config_rows(out, listed, true);
}

void print_config_outcomes(Output& out, const std::vector<ConfigOutcome>& outcomes, bool dry_run) {
  Table table({"RESOURCE", "STATUS"});
  for (const ConfigOutcome& outcome : outcomes) {
    if (outcome.error == wire::ErrorCode::kNone)
      table.add({outcome.resource.to_string(), dry_run ? "VALID" : "OK"});
  }
  print_rows(out, table);
}

void print_config_changes(Output& out, const std::vector<ConfigOutcome>& outcomes,
                          const ConfigChangeOptions& options) {
  print_config_outcomes(out, outcomes, options.dry_run);
}

}  // namespace tributary::cli
