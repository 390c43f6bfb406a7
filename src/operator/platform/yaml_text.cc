#include "yaml_text.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/base/json.h"

namespace tributary::platform {
namespace {

using Kind = config::YamlNode::Kind;

constexpr size_t kWidestLine = 140;

bool is_simple(std::string_view text) {
  static const RE2 form(R"(\w([\w./*:-]*[\w./*-])?)");
  return RE2::FullMatch(std::string(text), form);
}

// A number or a truth value stays one.
std::string scalar_text(const config::YamlNode& node) {
  static const RE2 typed(R"([-+]?\d[\w.]*|(?i:true|false))");
  return node.plain && RE2::FullMatch(node.text, typed) ? node.text : yaml_string(node.text);
}

// JSON's strings are YAML's, but YAML also needs escapes for these characters.
std::string double_quoted(std::string_view text) {
  std::string quoted = json_text(nlohmann::json(text));
  static const RE2 special(R"(([\x{7f}-\x{9f}\x{2028}\x{2029}\x{feff}\x{fffe}\x{ffff}]))");
  std::string escaped;
  re2::StringPiece rest(quoted), found;
  while (RE2::PartialMatch(rest, special, &found)) {
    uint32_t code = static_cast<uint8_t>(found[0]) & (0xffU >> found.size());
    for (const char c : std::string_view(found.data(), found.size()).substr(1))
      code = (code << 6) | (static_cast<uint8_t>(c) & 0x3fU);
    escaped.append(rest.data(), found.data()).append(fmt::format("\\u{:04x}", code));
    rest.remove_prefix(static_cast<size_t>(found.end() - rest.begin()));
  }
  return escaped.append(rest.begin(), rest.end());
}

}  // namespace

std::string yaml_string(std::string_view text) {
  static const RE2 other_type(R"(\d.*|(?i:y|n|yes|no|on|off|true|false|null))");
  if (is_simple(text) && !RE2::FullMatch(std::string(text), other_type)) return std::string(text);
  if (std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~' && c != '\''; }))
    return fmt::format("'{}'", text);
  return double_quoted(text);
}

std::string yaml_line(const config::YamlNode& node) {
  if (node.kind == Kind::kNull) return "null";
  if (node.kind == Kind::kScalar) return scalar_text(node);
  const bool is_map = node.kind == Kind::kMap;
  std::string line = is_map ? "{" : "[";
  for (size_t i = 0; i < node.items.size(); ++i) {
    if (i > 0) line += ", ";
    if (is_map) line += yaml_string(node.keys[i].first) + ": ";
    line += yaml_line(node.items[i]);
  }
  return line + (is_map ? "}" : "]");
}

std::string yaml_entry(std::string_view key, const config::YamlNode& value, size_t indent) {
  std::string lines = fmt::format("{:{}}{}:", "", indent, yaml_string(key));
  const std::string line = yaml_line(value);
  if (value.items.empty() || lines.size() + line.size() < kWidestLine) return lines + " " + line + "\n";
  lines += "\n";
  for (size_t i = 0; i < value.items.size(); ++i) {
    lines += value.kind == Kind::kMap ? yaml_entry(value.keys[i].first, value.items[i], indent + 2)
                                      : fmt::format("{:{}}- {}\n", "", indent + 2, yaml_line(value.items[i]));
  }
  return lines;
}

}  // namespace tributary::platform
