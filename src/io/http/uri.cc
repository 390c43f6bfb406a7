#include "tributary/http/uri.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>

#include "curl_url.h"
#include "tributary/base/assert.h"
#include "tributary/base/percent_decoding.h"

namespace tributary::http {

std::string encode_component(std::string_view text) {
  constexpr size_t kPiece = 1 << 20;  // libcurl refuses more than 8 MB
  std::string encoded;
  for (size_t at = 0; at < text.size(); at += kPiece) {
    char* const piece =
        curl_easy_escape(nullptr, &text[at], static_cast<int>(std::min(kPiece, text.size() - at)));
    TRIBUTARY_ASSERT(piece != nullptr);
    encoded += piece;
    curl_free(piece);
  }
  return encoded;
}

std::string encode_path(std::string_view path) {
  return boost::replace_all_copy(encode_component(path), "%2F", "/");
}

std::string encode_query(const Parameters& parameters) {
  std::vector<std::string> encoded;
  encoded.reserve(parameters.size());
  for (const auto& [name, value] : parameters)
    encoded.push_back(encode_component(name) + '=' + encode_component(value));
  std::ranges::sort(encoded);
  return fmt::format("{}", fmt::join(encoded, "&"));
}

std::optional<std::string> decode_uri(std::string_view text, char for_plus) {
  std::string spaced(text);
  std::ranges::replace(spaced, '+', for_plus);
  std::string decoded = decode_percents(spaced);
  const auto escapes = static_cast<size_t>(std::ranges::count(text, '%'));
  if (decoded.size() + 2 * escapes != text.size()) return std::nullopt;  // each shrinks from 3 bytes to 1
  return decoded;
}

std::optional<Url> parse_url(const std::string& text) {
  CurlUrl parts;
  if (!parts.go_to(text)) return std::nullopt;
  Url url{{parts.part(CURLUPART_SCHEME), ""}, parts.part(CURLUPART_PATH), parts.part(CURLUPART_QUERY)};
  if (url.scheme != "http" && url.scheme != "https") return std::nullopt;
  for (const CURLUPart part : {CURLUPART_PATH, CURLUPART_QUERY, CURLUPART_FRAGMENT}) parts.remove(part);
  url.host = parts.part(CURLUPART_URL).substr(url.origin().size());
  url.host.pop_back();  // the '/' of the empty path
  return url.host.find('@') == std::string::npos ? std::optional(url) : std::nullopt;
}

Result<Origin> parse_origin(const std::string& address) {
  if (const auto url = parse_url(address); url && url->path == "/" && url->query.empty()) return Origin(*url);
  return fail(Errc::kInvalidArgument, fmt::format("'{}' is not of the form http(s)://host[:port]", address));
}

std::optional<Parameters> parse_query(std::string_view query, char for_plus) {
  Parameters parameters;
  for (const auto part : std::views::split(query, '&')) {
    const std::string_view pair(part.begin(), part.end());
    if (pair.empty()) continue;
    const size_t equals = std::min(pair.find('='), pair.size());
    auto name = decode_uri(pair.substr(0, equals), for_plus);
    auto value = decode_uri(pair.substr(std::min(equals + 1, pair.size())), for_plus);
    if (!name || !value) return std::nullopt;
    parameters.emplace_back(std::move(*name), std::move(*value));
  }
  return parameters;
}

}  // namespace tributary::http
