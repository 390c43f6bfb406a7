#include "yaml_json.h"

#include <fmt/format.h>

#include "substitute.h"
#include "text.h"
#include "tributary/base/json.h"
#include "tributary/config/units.h"

namespace tributary::config {
namespace {

using Json = nlohmann::json;

class Converter {
 public:
  Converter(const Surroundings& surroundings, std::vector<YamlError>& errors)
      : surroundings_(surroundings), errors_(errors) {}

  Json convert(const YamlNode& node) {
    switch (node.kind) {
      case YamlNode::Kind::kNull:
        return nullptr;
      case YamlNode::Kind::kScalar:
        return scalar(node);
      case YamlNode::Kind::kSequence:
        return list(node);
      case YamlNode::Kind::kMap:
        return map(node);
    }
    return nullptr;
  }

 private:
  Json scalar(const YamlNode& node) {
    auto text = substitute(node.text, surroundings_);
    if (!text) {
      errors_.push_back({node.position, text.error().message});
      return nullptr;
    }
    if (!node.plain) return *text;
    if (to_lower(*text) == "true" || to_lower(*text) == "false") return to_lower(*text) == "true";
    if (const auto number = parse_integer(*text)) return *number;
    return *text;
  }

  Json list(const YamlNode& node) {
    Json items = Json::array();
    for (const YamlNode& item : node.items) items.push_back(convert(item));
    return items;
  }

  Json map(const YamlNode& node) {
    Json fields = Json::object();
    for (size_t i = 0; i < node.items.size(); ++i) {
      const auto& [key, position] = node.keys[i];
      if (key.empty()) continue;  // already reported as an error
      if (fields.contains(key)) errors_.push_back({position, fmt::format("duplicate key \"{}\"", key)});
      Json& field = fields[key] = convert(node.items[i]);
      if (!field.is_string()) continue;
      if (const auto number = parse_field_with_unit(key, field.get_ref<const std::string&>()))
        field = *number;
    }
    return fields;
  }

  const Surroundings& surroundings_;
  std::vector<YamlError>& errors_;
};

}  // namespace

std::string to_json(const YamlNode& node, const Surroundings& surroundings, std::vector<YamlError>& errors) {
  // A variable may contain bytes that are not UTF-8. json_text() replaces them.
  return json_text(Converter(surroundings, errors).convert(node));
}

}  // namespace tributary::config
