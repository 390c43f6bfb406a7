#include "cluster/feature_tables.h"

#include "common/table_cells.h"

#include <fmt/format.h>

namespace tributary::cli {

void print_feature_list(Output& out, const std::vector<ListedFeature>& features, const FeatureListOptions&) {
  Table table({"FEATURE", "LEVEL", "SUPPORTED", "FOR"});
  for (const auto& [one, purpose] : features)
    table.add({one.name, std::to_string(one.finalized),
               fmt::format("{}-{}", one.supported_min, one.supported_max), purpose});
  print_rows(out, table);
}

void print_feature_change(Output& out, const FeatureChange& change, const FeatureChangeOptions&) {
  Table table({"FEATURE", "FROM", "TO"});
  for (const auto& [name, previous, level] : change.levels)
    table.add({name, std::to_string(previous), std::to_string(level)});
  print_rows(out, table);
}

}  // namespace tributary::cli
