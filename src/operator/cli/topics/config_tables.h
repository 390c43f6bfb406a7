// Prints the results of `tributary config` for people.
#pragma once
#include "common/session.h"
#include "tributary/ops/config_verbs.h"

namespace tributary::cli {

std::string shown_value(const ConfigEntry& entry);

void print_config_list(Output& out, const std::vector<ResourceConfigs>& listed, const ConfigListOptions&);
void print_config_values(Output& out, const std::vector<ResourceConfigs>& listed, const ConfigListOptions&);
void print_config_outcomes(Output& out, const std::vector<ConfigOutcome>& outcomes, bool dry_run);
void print_config_changes(Output& out, const std::vector<ConfigOutcome>& outcomes,
                          const ConfigChangeOptions& options);

}  // namespace tributary::cli
