// Percent-encoding as Signature Version 4 of the S3 API defines it; every server understands it. It leaves
// letters, digits, '-', '_', '.' and '~' as they are.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::http {

using Parameters = std::vector<std::pair<std::string, std::string>>;  // name, value

std::string encode_component(std::string_view text);
// Leaves '/' as well.
std::string encode_path(std::string_view path);
// Sorts the parameters, as that signature needs them.
std::string encode_query(const Parameters& parameters);
// Decodes what a server has encoded; some write '+' for a space. Returns nothing if a '%' has no two digits
// behind it.
std::optional<std::string> decode_uri(std::string_view text, char for_plus = ' ');

struct Origin {
  std::string scheme;  // http or https
  std::string host;    // with the port if there is one
  std::string origin() const { return scheme + "://" + host; }
};
struct Url : Origin {
  std::string path, query;  // not decoded; the path begins with '/'
};
// Reads http(s)://host[:port][/path][?query]. Returns nothing also if it has a user name.
std::optional<Url> parse_url(const std::string& text);
// Reads http(s)://host[:port], with or without a '/' behind it.
Result<Origin> parse_origin(const std::string& address);

// Reads name=value&name=value, and decodes both. A name without '=' has an empty value.
std::optional<Parameters> parse_query(std::string_view query, char for_plus = ' ');

}  // namespace tributary::http
