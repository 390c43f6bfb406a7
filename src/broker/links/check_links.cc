#include "tributary/broker/check_links.h"

#include <fmt/format.h>

#include "tributary/config/setting.h"
#include "tributary/link/definition.h"

namespace tributary::broker {

static_assert(link::kLinkConfigPrefix == config::kLinkPrefix);

namespace {

// A topic that exists cannot become a mirror. Of a pattern nobody knows yet which topics it selects.
void refuse_declared_mirrors(const link::LinkDefinition& link, const config::Declarations& declarations,
                             std::vector<config::ConfigError>& errors) {
  for (const link::FlowDefinition& flow : link.flows) {
    if (flow.mode != link::FlowMode::kMirror) continue;
    for (std::string topic : flow.topics) {
      std::erase(topic, '\\');
      const auto found = declarations.topics.find(destination_of(link, flow, topic));
      if (found == declarations.topics.end()) continue;
      errors.push_back(
          {found->second.where, fmt::format("link {} creates {} as a mirror of its source; do not declare it",
                                            link.name, found->first)});
    }
  }
}

}  // namespace

std::vector<config::ConfigError> check_links(const config::Values& values,
                                             const config::Declarations& declarations) {
  std::vector<config::ConfigError> errors;
  const auto& all = values.explicit_values();
  for (auto at = all.lower_bound(link::kLinkConfigPrefix); at != all.end(); ++at) {
    const auto& [name, entry] = *at;
    if (!name.starts_with(link::kLinkConfigPrefix)) break;
    const auto parsed = link::parse_link(name.substr(link::kLinkConfigPrefix.size()), entry.value);
    if (!parsed) errors.push_back({entry.origin.where, parsed.error().message});
    if (parsed) refuse_declared_mirrors(*parsed, declarations, errors);
  }
  return errors;
}

}  // namespace tributary::broker
