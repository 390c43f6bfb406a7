#include "tributary/admin/url.h"

#include "tributary/http/uri.h"

namespace tributary::admin {

constexpr const char* kBrokenEscape = "the URL has a % without two hex digits; write %25 for a percent sign";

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
  return fail(Errc::kInvalidArgument, kBrokenEscape);
}

Result<Query> parse_query(std::string_view query) {
  if (auto parameters = tributary::http::parse_query(query)) return *std::move(parameters);
  return fail(Errc::kInvalidArgument, kBrokenEscape);
}

}  // namespace tributary::admin
