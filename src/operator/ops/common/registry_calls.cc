#include "common/registry_calls.h"

#include "tributary/http/uri.h"

namespace tributary::ops {

Result<SchemaVersion> read_schema_version(const nlohmann::json& object) {
  TRIBUTARY_ASSIGN(schema::Definition definition, registry::read_definition(object));
  SchemaVersion found{text_member(object, "subject"), number_member(object, "version"),
                      number_member(object, "id"), definition.type, std::move(definition.text)};
  for (const schema::Reference& one : definition.references)
    found.references.push_back({one.name, one.subject, one.version});
  return found;
}

Result<SchemaVersion> ask_schema_version(schema::Service& registry, const std::string& target) {
  TRIBUTARY_ASSIGN(const nlohmann::json object, ask_registry(registry, {"GET", target}));
  return read_schema_version(object);
}

Result<std::vector<int32_t>> ask_numbers(schema::Service& registry, const std::string& target) {
  TRIBUTARY_ASSIGN(const nlohmann::json list, ask_registry(registry, {"GET", target}));
  std::vector<int32_t> numbers(list.size());
  std::transform(list.begin(), list.end(), numbers.begin(), registry::number_in);
  if (!list.is_array() || std::ranges::count(numbers, -1) > 0) return odd_answer();
  std::ranges::sort(numbers);
  return numbers;
}

Result<std::set<std::string>> ask_subjects(schema::Service& registry, const std::string& prefix,
                                           bool deleted) {
  http::Parameters query = {{"deleted", deleted ? "true" : "false"}};
  if (!prefix.empty()) query.emplace_back("subjectPrefix", prefix);
  TRIBUTARY_ASSIGN(const nlohmann::json list,
                   ask_registry(registry, {"GET", "/subjects?" + http::encode_query(query)}));
  if (!list.is_array()) return odd_answer();
  std::set<std::string> names;
  for (const nlohmann::json& name : list) {
    if (!name.is_string()) return odd_answer();
    // Not every registry knows the parameter.
    if (prefix.starts_with(':') || name.get_ref<const std::string&>().starts_with(prefix))
      names.insert(name.get<std::string>());
  }
  return names;
}

}  // namespace tributary::ops
