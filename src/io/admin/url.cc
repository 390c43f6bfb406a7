#include "tributary/admin/url.h"

#include <algorithm>

#include "tributary/base/text.h"
#include "tributary/http/uri.h"

namespace tributary::admin {

std::optional<std::string_view> match_path(std::string_view pattern, std::string_view path) {
  if (path.ends_with('/')) path.remove_suffix(1);
  const size_t star = pattern.find('*');
  if (star == std::string_view::npos) return path == pattern ? std::optional("") : std::nullopt;
  const std::string_view before = pattern.substr(0, star), after = pattern.substr(star + 1);
  if (path.size() < pattern.size() || !path.starts_with(before) || !path.ends_with(after)) return {};
  const std::string_view name = path.substr(star, path.size() - before.size() - after.size());
  return name.find('/') == std::string_view::npos ? std::optional(name) : std::nullopt;
}

Result<std::string> percent_decoded(std::string_view text) {
  if (auto decoded = tributary::http::decode_uri(text, '+')) return *std::move(decoded);
  return fail(Errc::kInvalidArgument, "the URL has a % without two hex digits; write %25 for a percent sign");
}

Result<Query> parse_query(std::string_view query) {
  Query parameters;
  for (std::string& part : split(query, '&')) {
    std::ranges::replace(part, '+', ' ');
    const size_t equals = std::min(part.find('='), part.size());
    TRIBUTARY_ASSIGN(std::string name, percent_decoded(part.substr(0, equals)));
    TRIBUTARY_ASSIGN(std::string value, percent_decoded(part.substr(std::min(equals + 1, part.size()))));
    parameters.emplace_back(std::move(name), std::move(value));
  }
  return parameters;
}

}  // namespace tributary::admin
