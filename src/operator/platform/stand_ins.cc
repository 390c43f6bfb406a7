#include "stand_ins.h"

#include <re2/re2.h>

#include "tributary/link/definition.h"

namespace tributary::platform {
namespace {

std::string text_of_field(const YamlNode& map, std::string_view key) {
  const YamlNode* field = field_of(map, key);
  return field == nullptr ? "" : field->text;
}

bool any_expression_matches(const YamlNode* list, const std::string& topic) {
  return std::ranges::any_of(Reader::items(list), [&](const YamlNode& expression) {
    return RE2::FullMatch(topic, RE2(expression.text, RE2::Quiet));
  });
}

bool rule_covers(const YamlNode& rule, const std::string& topic) {
  const bool is_prefix = RE2::FullMatch(text_of_field(rule, "pattern"), "(?i)prefixed");
  return std::ranges::any_of(Reader::items(field_of(rule, "topic")), [&](const YamlNode& name) {
    return is_prefix ? topic.starts_with(name.text) : name.text == topic || name.text == "*";
  });
}

std::vector<std::string> covered_mirrors(const YamlNode& rule, const Cluster& source, const YamlNode& link) {
  std::vector<std::string> names;
  for (const YamlNode& flow : Reader::items(field_of(link, "flows"))) {
    if (const std::string mode = text_of_field(flow, "mode"); !mode.empty() && mode != "mirror") continue;
    const YamlNode* into = field_of(flow, "into");
    const std::string form = replaced(into ? into->text : link::kTopicMark, "{link}", source.name);
    for (const Declaration& topic : source.topics) {
      if (!any_expression_matches(field_of(flow, "topics"), topic.name) ||
          any_expression_matches(field_of(flow, "exclude"), topic.name))
        continue;
      const std::string mirror = replaced(form, link::kTopicMark, topic.name);
      if (rule_covers(rule, topic.name)) names.push_back(mirror);
      for (const char* part : {"-key", "-value"})
        if (rule_covers(rule, "@schema:" + topic.name + part)) names.push_back("@schema:" + mirror + part);
    }
  }
  return names;
}

}  // namespace

std::vector<YamlNode> guest_rules(const std::string& user, const Cluster& source, const YamlNode& link) {
  std::vector<YamlNode> rules;
  for (const YamlNode& rule : source.acls) {
    const std::string principal = text_of_field(rule, "principal");
    const bool is_for_topics = field_of(rule, "topic") != nullptr;
    const std::vector<std::string> mirrors = covered_mirrors(rule, source, link);
    if ((principal != "User:" + user && principal != "User:*") || field_of(rule, "cluster") != nullptr ||
        (is_for_topics && mirrors.empty()))
      continue;
    std::vector<Declaration> fields = {{"principal", text_node("User:" + guest_name(user, source))}};
    if (is_for_topics) fields.push_back({"topic", list_node(mirrors)});
    for (size_t i = 0; i < rule.keys.size(); ++i) {
      const std::string& key = rule.keys[i].first;
      if (key != "principal" && key != "topic" && (key != "pattern" || !is_for_topics))
        fields.push_back({key, rule.items[i]});
    }
    rules.push_back(map_node(std::move(fields), rule.position));
  }
  return rules;
}

}  // namespace tributary::platform
