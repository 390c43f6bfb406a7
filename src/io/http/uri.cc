#include "tributary/http/uri.h"

#include <fmt/format.h>

#include <algorithm>

#include "tributary/base/percent_decoding.h"

namespace tributary::http {
namespace {

constexpr std::string_view kUnreserved = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.~";

std::string encode(std::string_view text, std::string_view also_kept = "") {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string encoded;
  encoded.reserve(text.size());
  const auto is_kept = [&](char c) {
    return kUnreserved.find(c) != std::string_view::npos || also_kept.find(c) != std::string_view::npos;
  };
  for (const char c : text) {
    if (is_kept(c)) {
      encoded += c;
    } else {
      const auto byte = static_cast<uint8_t>(c);
      encoded += {'%', kDigits[byte >> 4], kDigits[byte & 15]};
    }
  }
  return encoded;
}

}  // namespace

std::string encode_component(std::string_view text) { return encode(text); }
std::string encode_path(std::string_view path) { return encode(path, "/"); }

std::string encode_query(const Parameters& parameters) {
  std::vector<std::string> encoded;
  encoded.reserve(parameters.size());
  for (const auto& [name, value] : parameters) encoded.push_back(encode(name) + '=' + encode(value));
  std::ranges::sort(encoded);
  return fmt::format("{}", fmt::join(encoded, "&"));
}

std::optional<std::string> decode_uri(std::string_view text, char for_plus) {
  PercentDecoded decoded = decode_percents(text, for_plus);
  return decoded.is_well_formed ? std::optional(std::move(decoded.text)) : std::nullopt;
}

Result<Origin> parse_origin(const std::string& address) {
  const size_t colon = std::min(address.find("://"), address.size());
  Origin origin{address.substr(0, colon), address.substr(std::min(colon + 3, address.size()))};
  if (origin.host.ends_with('/')) origin.host.pop_back();
  const bool is_known = origin.scheme == "http" || origin.scheme == "https";
  if (is_known && !origin.host.empty() && origin.host.find_first_of("/?#@ ") == std::string::npos)
    return origin;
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
