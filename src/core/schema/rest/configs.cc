#include "rest/configs.h"

#include "tributary/base/text.h"

namespace tributary::schema::rest {
namespace {

constexpr size_t kLongestConfig = 64 << 10;
constexpr std::string_view kAnnotations[] = {"defaultMetadata", "overrideMetadata", "defaultRuleSet",
                                             "overrideRuleSet"};
constexpr std::string_view kSwitches[] = {"validateFields", "validateNewSchemas", "validateRules"};
constexpr const char* kRuleLists[] = {"migrationRules", "domainRules", "encodingRules"};

Json object_from(const std::string& text) { return text.empty() ? Json::object() : read_json<Json>(text); }
std::string text_from(const Json& object) { return object.empty() ? "" : json_text(object); }

// Returns why a member of Config::others cannot be applied, or an empty text.
std::string fault_of_member(std::string_view name, const Json& value) {
  if (std::ranges::count(kAnnotations, name) > 0) {
    if (!value.is_object()) return "must be an object";
    const auto has_only_rules = [&](const char* list) {
      const Json* rules = member_of(value, list);
      return rules == nullptr || (rules->is_array() && std::ranges::all_of(*rules, &Json::is_object));
    };
    return std::ranges::all_of(kRuleLists, has_only_rules) ? "" : "must have its rules in lists of objects";
  }
  if (std::ranges::count(kSwitches, name) > 0) return value.is_boolean() ? "" : "must be true or false";
  if (name != "compatibilityPolicy") return "is not supported";
  const std::string policy = value.is_string() ? to_upper(value.get<std::string>()) : "";
  return policy == "STRICT" || policy == "LENIENT" ? "" : "must be STRICT or LENIENT";
}

Answer<void> change_typed_member(const Json& body, const std::string& name, Config& config) {
  if (name == "normalize") {
    const Json& value = body[name];
    if (!value.is_boolean() && !value.is_null())
      return refuse(kBadRequest, "'normalize' must be true or false");
    config.normalize = value.is_null() ? std::nullopt : std::optional(value.get<bool>());
    return {};
  }
  REST_ASSIGN(const auto text,
              text_member_of(body, name.c_str(), name == "alias" ? kInvalidSubject : kInvalidLevel));
  if (name == "alias" || name == "compatibilityGroup") {
    if (text.value_or("").size() > kLongestSetting)
      return refuse(kTooLarge, "'{}' has at most {} bytes", name, kLongestSetting);
    (name == "alias" ? config.alias : config.group) = text;
    return {};
  }
  if (name != "compatibility" && (!text || member_of(body, "compatibility") != nullptr)) return {};
  config.level = level_named(text.value_or(""));
  return text && !config.level ? invalid_level() : Answer<void>();
}

// Properties and tags are replaced by name, and the sensitive names add up.
Json merged_metadata(Json below, const Json& above) {
  for (const auto& [name, value] : above.items()) {
    Json& merged = below[name];
    if (merged.is_object() && value.is_object()) {
      merged.update(value);
    } else if (merged.is_array() && value.is_array()) {
      for (const Json& item : value)
        if (std::find(merged.begin(), merged.end(), item) == merged.end()) merged.push_back(item);
    } else if (!value.is_null()) {
      merged = value;
    }
  }
  return below;
}

Json name_of_rule(const Json& rule) { return rule.contains("name") ? rule["name"] : rule; }

// A rule replaces the one with its name.
Json merged_rules(Json below, const Json& above) {
  for (const auto& [name, value] : above.items()) {
    if (value.is_null()) continue;
    Json& merged = below[name];
    if (!merged.is_array() || !value.is_array()) {
      merged = value;
      continue;
    }
    std::set<Json> replaced;
    for (const Json& rule : value) replaced.insert(name_of_rule(rule));
    std::erase_if(merged.get_ref<Json::array_t&>(),
                  [&](const Json& rule) { return replaced.contains(name_of_rule(rule)); });
    merged.insert(merged.end(), value.begin(), value.end());
  }
  return below;
}

}  // namespace

std::array<std::string, 3> scopes_of(const std::string& scope, std::string_view link) {
  return {scope, qualified(context_of(scope), ""), linked_subject(link, ":.__GLOBAL:")};
}

// As in Confluent's registry, default and overriding annotations come only from the nearest config.
Config config_in_force(const Store& store, const std::string& scope, std::string_view link) {
  Config config;
  Json others = Json::object();
  bool is_nearest = true;
  for (const std::string& wider : scopes_of(scope, link)) {
    const std::optional<Config> own = store.config(wider);
    if (!own) continue;
    if (!config.level) config.level = own->level;
    if (!config.normalize) config.normalize = own->normalize;
    if (!config.group) config.group = own->group;
    if (wider == scope) config.alias = own->alias;
    const Json members = object_from(own->others);
    for (const auto& [name, value] : members.items())
      if ((is_nearest || std::ranges::count(kAnnotations, name) == 0) && !others.contains(name))
        others[name] = value;
    is_nearest = false;
  }
  if (!config.level) config.level = Level::kBackward;
  config.others = text_from(others);
  return config;
}

Json members_of(const Config& config, std::string_view name_of_level) {
  Json json = Json::object();
  add_members(config, name_of_level, json);
  return json;
}

Json other_member(const Config& config, const char* name) {
  return object_from(config.others).value(name, Json());
}

Answer<void> change_config(const Json& body, Config& config) {
  constexpr std::string_view kTyped[] = {"compatibility", "compatibilityLevel", "normalize", "alias",
                                         "compatibilityGroup"};
  if (body.empty()) return invalid_level();
  Json others = object_from(config.others);
  for (const auto& [name, value] : body.items()) {
    if (std::ranges::count(kTyped, name) > 0) {
      REST_TRY(change_typed_member(body, name, config));
    } else if (value.is_null()) {
      others.erase(name);
    } else if (const std::string fault = fault_of_member(name, value); !fault.empty()) {
      return refuse(name == "compatibilityPolicy" ? kInvalidLevel : kNotPermitted,
                    "The config member '{:.100}' {}", name, fault);
    } else {
      others[name] = value;
    }
  }
  config.others = text_from(others);
  if (config.others.size() <= kLongestConfig) return {};
  return refuse(kTooLarge, "A config has at most {} bytes", kLongestConfig);
}

// aliasForDeks concerns only keys, which this registry does not serve.
Answer<void> check_applicable(const Config& config, const std::string& subject) {
  const Json others = object_from(config.others);
  for (const auto& [name, value] : others.items()) {
    const std::string fault = fault_of_member(name, value);
    if (fault.empty() || name == "aliasForDeks" || value == false || value.empty()) continue;
    return refuse(
        kNotPermitted,
        "Another registry has stored the config member '{0:.100}' for '{1}', which {2} here. To "
        "register new versions without it, set '{0:.100}' to null in the subject's or the global config",
        name, subject, fault);
  }
  return {};
}

bool has_defaults_or_overrides(const Config& config) {
  const Json others = object_from(config.others);
  return std::ranges::any_of(kAnnotations, [&](std::string_view name) { return others.contains(name); });
}

void merge_annotations(const Config& config, Definition& definition) {
  const Json others = object_from(config.others);
  const auto merge = [&](auto merged, const char* below, std::string& own, const char* above) {
    if (!others.contains(below) && !others.contains(above)) return;
    const Json none = Json::object();
    own = text_from(merged(merged(others.value(below, none), object_from(own)), others.value(above, none)));
  };
  merge(merged_metadata, "defaultMetadata", definition.metadata, "overrideMetadata");
  merge(merged_rules, "defaultRuleSet", definition.rules, "overrideRuleSet");
}

Answer<void> check_rules(const std::string& rules) {
  constexpr int kInvalidRules = 42210;
  const nlohmann::json lists = read_json(rules);
  std::set<std::string> names;
  for (const std::string list : kRuleLists) {
    if (!lists.contains(list)) continue;
    for (const nlohmann::json& rule : lists[list]) {
      const std::string name = text_member(rule, "name"), mode = text_member(rule, "mode");
      if (name.empty() || text_member(rule, "type").empty() || !names.insert(name).second)
        return refuse(kInvalidRules, "Each rule in '{}' needs a type, and a name of its own", list);
      if ((mode.starts_with("UP") || mode == "DOWNGRADE") != (list == "migrationRules"))
        return refuse(kInvalidRules, "The rule '{:.100}' cannot be among the {} with its mode", name, list);
    }
  }
  return {};
}

}  // namespace tributary::schema::rest
