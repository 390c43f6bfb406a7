#include "reader.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/config/nearest.h"
#include "tributary/config/units.h"

namespace tributary::platform {
namespace {

constexpr size_t kMostErrors = 100;

}  // namespace

const YamlNode* field_of(const YamlNode& map, std::string_view key) {
  for (size_t i = 0; i < map.keys.size(); ++i) {
    if (map.keys[i].first == key) return &map.items[i];
  }
  return nullptr;
}

YamlNode text_node(std::string text, Position position) {
  return {.kind = YamlNode::Kind::kScalar, .position = position, .text = std::move(text)};
}

YamlNode list_node(const std::vector<std::string>& texts, Position position) {
  YamlNode list{.kind = YamlNode::Kind::kSequence, .position = position};
  for (const std::string& text : texts) list.items.push_back(text_node(text, position));
  return list;
}

YamlNode map_node(std::vector<Declaration> entries, Position position) {
  YamlNode map{.kind = YamlNode::Kind::kMap, .position = position};
  for (Declaration& entry : entries) {
    map.keys.emplace_back(std::move(entry.name), entry.fields.position);
    map.items.push_back(std::move(entry.fields));
  }
  return map;
}

std::string replaced(std::string_view text, std::string_view mark, std::string_view value) {
  std::string result;
  for (size_t at = text.find(mark); at != std::string_view::npos; at = text.find(mark)) {
    result.append(text.substr(0, at)).append(value);
    text.remove_prefix(at + mark.size());
  }
  return result.append(text);
}

void put_cluster_name(YamlNode& node, std::string_view name) {
  node.text = replaced(node.text, "{cluster}", name);
  for (YamlNode& item : node.items) put_cluster_name(item, name);
}

std::string suggestion(std::string_view name, const std::vector<std::string_view>& names) {
  const auto near = config::nearest(name, names);
  return near ? fmt::format("; did you mean {:?}?", *near) : "";
}

void Reader::error(Position position, std::string text) {
  if (errors_.size() < kMostErrors) errors_.emplace(position.line, position.column, std::move(text));
}

std::vector<config::ConfigError> Reader::errors(std::string_view file) const {
  std::vector<config::ConfigError> all;
  all.reserve(errors_.size());
  for (const auto& [line, column, text] : errors_)
    all.push_back({fmt::format("{}:{}:{}", file, line, column), text});
  return all;
}

void Reader::warn_unless(bool is_right, Position position, const std::string& subject,
                         const std::string& text) {
  const auto entry = warnings_.emplace(std::tuple(position.line, position.column, subject), text).first;
  if (is_right) entry->second.clear();
}

std::vector<config::ConfigError> Reader::warnings(std::string_view file) const {
  std::vector<config::ConfigError> all;
  for (const auto& [place, text] : warnings_) {
    const auto& [line, column, subject] = place;
    if (!text.empty() && all.size() < kMostErrors)
      all.push_back({fmt::format("{}:{}:{}", file, line, column), fmt::format("{} {}", subject, text)});
  }
  return all;
}

std::vector<Declaration> Reader::entries(const YamlNode* map) {
  if (map == nullptr || map->kind == YamlNode::Kind::kNull) return {};
  if (map->kind != YamlNode::Kind::kMap) error(map->position, "expected entries such as \"name: value\"");
  std::vector<Declaration> found;
  std::map<std::string_view, int> lines;
  for (size_t i = 0; i < map->keys.size(); ++i) {
    const auto& [key, position] = map->keys[i];
    if (const auto [first, fresh] = lines.emplace(key, position.line); !fresh)
      error(position, fmt::format("duplicate key {:?}, first at line {}", key, first->second));
    found.push_back({key, map->items[i]});
    found.back().fields.position = position;
  }
  return found;
}

std::vector<YamlNode> Reader::items(const YamlNode* list) {
  if (list == nullptr || list->kind == YamlNode::Kind::kNull) return {};
  return list->kind == YamlNode::Kind::kSequence ? list->items : std::vector{*list};
}

void Reader::allow_only(const YamlNode& map, const std::vector<std::string_view>& keys) {
  for (const auto& [key, value] : entries(&map)) {
    if (std::ranges::count(keys, key) != 0) continue;
    std::string advice = suggestion(key, keys);
    if (advice.empty()) advice = fmt::format("; use {}", fmt::join(keys, ", "));
    error(value.position, fmt::format("unknown field {:?}{}", key, advice));
  }
}

const YamlNode* Reader::required(const YamlNode& map, std::string_view key) {
  const YamlNode* value = field_of(map, key);
  if (value != nullptr && (value->kind == YamlNode::Kind::kScalar || !value->items.empty())) return value;
  error(map.position, fmt::format("the field {:?} is {}", key, value == nullptr ? "missing" : "empty"));
  return nullptr;
}

bool Reader::check(std::string_view text, const Form& form, Position position) {
  if (RE2::FullMatch(std::string(text), RE2(std::string(form.pattern)))) return true;
  error(position, fmt::format("{:?} is not allowed here; {}", text, form.advice));
  return false;
}

std::string Reader::text(const YamlNode* node, const Form& form) {
  if (node == nullptr) return {};
  if (node->kind == YamlNode::Kind::kScalar) return check(node->text, form, node->position) ? node->text : "";
  error(node->position, "expected one value; put a string that begins with { or [ in quotes");
  return {};
}

std::vector<std::string> Reader::distinct_texts(const YamlNode* list, const Form& form) {
  std::vector<std::string> texts;
  std::set<std::string> seen;
  for (const YamlNode& item : items(list)) {
    texts.push_back(text(&item, form));
    if (!seen.insert(item.text).second) error(item.position, fmt::format("{:?} is given twice", item.text));
  }
  return texts;
}

std::optional<int64_t> Reader::number(const YamlNode* node, int64_t least, int64_t most) {
  if (node == nullptr) return std::nullopt;
  const auto value = config::parse_integer(node->text);
  if (value && *value >= least && *value <= most) return value;
  error(node->position, fmt::format("expected a whole number from {} to {}", least, most));
  return std::nullopt;
}

std::optional<int64_t> Reader::mebibytes(const YamlNode* node, int64_t least) {
  if (node == nullptr) return std::nullopt;
  const auto bytes = config::parse_with_unit(node->text, config::Unit::kBytes);
  if (bytes && (*bytes >> 20) >= least) return *bytes >> 20;
  error(node->position, fmt::format("expected a size such as 8GiB, of at least {}MiB", least));
  return std::nullopt;
}

}  // namespace tributary::platform
