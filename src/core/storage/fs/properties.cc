#include "fs/properties.h"

#include <fmt/format.h>

#include <iterator>

#include "tributary/base/properties.h"
#include "tributary/base/text_input.h"

namespace tributary::storage {

namespace {

std::string escape(std::string_view text, bool is_key) {
  std::string escaped;
  for (const char c : text) {
    const bool special = c == '\\' || c == '=' || c == ':' || c == '#' || c == '!' || (is_key && c == ' ');
    if (special) escaped.push_back('\\');
    escaped.push_back(c);
  }
  return escaped;
}

}  // namespace

Result<Properties> parse_properties(std::string_view bytes) {
  TRIBUTARY_ASSIGN(const std::string decoded, decode_commented_text(as_bytes(bytes)));
  Properties properties;
  for (Property& one : tributary::parse_properties(decoded)) properties[one.key] = std::move(one.value);
  return properties;
}

std::string format_properties(const Properties& properties) {
  std::string text = "#\n";
  for (const auto& [key, value] : properties) {
    fmt::format_to(std::back_inserter(text), "{}={}\n", escape(key, true), escape(value, false));
  }
  return text;
}

}  // namespace tributary::storage
