#include <algorithm>

#include "tributary/base/json.h"
#include "tributary/base/text.h"
#include "tributary/schema/entries.h"
#include "tributary/schema/names.h"

namespace tributary::schema {
namespace {

using Members = nlohmann::ordered_json;

constexpr std::string_view kLevelNames[] = {
    "NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL", "FULL_TRANSITIVE"};
constexpr std::string_view kModeNames[] = {"READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"};

template <typename Choice>
std::optional<Choice> choice_named(std::span<const std::string_view> names, std::string_view name) {
  const auto found = std::ranges::find(names, to_upper(name));
  return found == names.end() ? std::nullopt : std::optional(static_cast<Choice>(found - names.begin()));
}

Members subject_member(const std::string& scope) {
  return scope.empty() ? Members::object() : Members{{"subject", scope}};
}

}  // namespace

std::string_view name_of(Level level) { return kLevelNames[static_cast<size_t>(level)]; }
std::string_view name_of(Mode mode) { return kModeNames[static_cast<size_t>(mode)]; }
std::optional<Level> level_named(std::string_view name) { return choice_named<Level>(kLevelNames, name); }
std::optional<Mode> mode_named(std::string_view name) { return choice_named<Mode>(kModeNames, name); }

void add_members(const Definition& definition, Members& to) {
  if (definition.type != Type::kAvro) to["schemaType"] = name_of(definition.type);
  for (const auto& [name, subject, version] : definition.references)
    to["references"].push_back({{"name", name}, {"subject", subject}, {"version", version}});
  if (!definition.metadata.empty()) to["metadata"] = read_json<Members>(definition.metadata);
  if (!definition.rules.empty()) to["ruleSet"] = read_json<Members>(definition.rules);
  to["schema"] = definition.text;
}

void add_members(const Config& config, std::string_view name_of_level, Members& to) {
  if (config.alias) to["alias"] = *config.alias;
  if (config.normalize) to["normalize"] = *config.normalize;
  if (config.level) to[std::string(name_of_level)] = name_of(*config.level);
  if (config.group) to["compatibilityGroup"] = *config.group;
  if (!config.others.empty()) to.update(read_json<Members>(config.others));
}

Record record_of(const Version& version) {
  Members value{{"subject", version.subject}, {"version", version.number}, {"id", version.id}};
  add_members(*version.definition, value);
  value["deleted"] = version.is_deleted;
  if (version.guid != version.definition->guid()) value["guid"] = to_text(version.guid);
  if (version.is_normalized) value["normalized"] = true;
  return {Key{Key::Kind::kSchema, version.subject, version.number}.text(), json_text(value)};
}

Record config_record(const std::string& scope, const Config& config) {
  Members value = subject_member(scope);
  add_members(config, "compatibilityLevel", value);
  return {Key{Key::Kind::kConfig, scope}.text(), json_text(value)};
}

Record mode_record(const std::string& scope, Mode mode) {
  Members value = subject_member(scope);
  value["mode"] = name_of(mode);
  return {Key{Key::Kind::kMode, scope}.text(), json_text(value)};
}

Record deleted_subject_record(const std::string& subject, int32_t last_version) {
  return {Key{Key::Kind::kDeleteSubject, subject}.text(),
          json_text(Members{{"subject", subject}, {"version", last_version}})};
}

Record highest_id_record(int32_t id, std::string_view topic_id) {
  return {Key{Key::Kind::kHighestId, "", (id - 1) / kIdsInRange}.text(),
          json_text(Members{{"id", id}, {"topicId", topic_id}})};
}

Record adoption_record(const std::string& promotion, std::string_view token) {
  return {Key{Key::Kind::kAdoption, promotion}.text(), json_text(Members{{"token", token}})};
}

}  // namespace tributary::schema
