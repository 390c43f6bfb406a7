#include "platform/described_links.h"

#include <fmt/format.h>

#include "links/link_store.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {
namespace {

using Weight = Deviation::Weight;
using Fields = std::map<std::string, Json>;

Fields fields_in(const Json& object) {
  Fields fields;
  for (const auto& item : object.items()) fields[item.key()] = item.value();
  return fields;
}

// Flows go by their names. The name of the credentials comes from the brokers' variables.
Fields fields_of(const link::LinkDefinition& link) {
  Fields fields = fields_in(read_json<Json>(link::to_json(link)));
  for (const Json& flow : fields.at("flows")) fields[fmt::format("flow {}", text_in(flow, "name"))] = flow;
  fields.erase("flows");
  fields.erase("credentials");
  return fields;
}

std::string shown(const Json& value) {
  if (value.is_null()) return {};
  if (value.is_object()) return "defined";
  return value.is_string() ? value.get<std::string>() : json_text(value);
}

// The fields that say what is copied are faults. The others say how.
void add_differences(const std::string& link, const std::string& prefix, Fields actual, Fields wanted,
                     std::vector<Deviation>& found) {
  for (const auto& [name, value] : actual) wanted.try_emplace(name);
  for (const auto& [name, value] : wanted) {
    const Json& present = actual[name];
    if (present == value) continue;
    if (present.is_object() && value.is_object()) {
      add_differences(link, prefix + name + ": ", fields_in(present), fields_in(value), found);
      continue;
    }
    const bool selects = !prefix.empty() || value.is_object() || name.ends_with("groups");
    found.push_back({selects ? Weight::kFault : Weight::kDiffers, "link", link, prefix + name, shown(present),
                     shown(value), ""});
  }
}

// `text` is null if there is no definition.
std::vector<Deviation> differences(const std::string* text, const link::LinkDefinition& wanted) {
  if (text == nullptr) return {{Weight::kFault, "link", wanted.name, "", "", "defined", ""}};
  const auto actual = link::parse_link(wanted.name, *text);
  if (!actual) return {{Weight::kFault, "link", wanted.name, "", "invalid", "defined", ""}};
  std::vector<Deviation> found;
  add_differences(wanted.name, "", fields_of(*actual), fields_of(wanted), found);
  return found;
}

std::optional<link::LinkDefinition> first_in_files(const std::vector<BrokerFacts>& brokers,
                                                   const std::string& name) {
  for (const BrokerFacts& broker : brokers) {
    const auto link = link::parse_link(name, link_texts_in(broker.settings, name).in_file.value_or(""));
    if (link) return *link;
  }
  return std::nullopt;
}

}  // namespace

LinkComparison compare_link(const std::vector<BrokerFacts>& brokers, const platform::ExpectedLink& described,
                            bool needs_login) {
  const std::string& name = described.definition.name;
  const auto filed = first_in_files(brokers, name);
  LinkComparison result{filed && described.has_variables ? *filed : described.definition};
  if (filed) result.wanted.credentials = filed->credentials;
  // Its login and its variables reach the brokers only with their files.
  const bool can_apply = filed || !(needs_login || described.has_variables);
  BrokerDeviations found(brokers.size());
  bool files_match = true, is_stored = false;
  for (const BrokerFacts& broker : brokers) {
    const LinkTexts texts = link_texts_in(broker.settings, name);
    files_match = files_match && texts.in_file && differences(&*texts.in_file, result.wanted).empty();
    is_stored = is_stored || texts.stored;
    for (Deviation& one : differences(texts.in_effect(), result.wanted)) {
      one.remedy = can_apply && texts.stored ? kRunApply : kDeployFiles;
      found.add(broker.id, std::move(one));
    }
  }
  result.deviations = found.merged();
  if (result.deviations.empty() && is_stored)
    result.deviations.push_back(
        {files_match ? Weight::kDiffers : Weight::kRemark, "link", name, "definition", "set at run time",
         "taken from the configuration files",
         fmt::format("later changes to the configuration files will not affect it; {}{}",
                     files_match ? "" : "deploy the rendered files, then ", kRunApply)});
  if (can_apply)
    result.to_store.emplace(files_match ? Json() : read_json<Json>(link::to_json(result.wanted)));
  return result;
}

}  // namespace tributary::ops
