// Reads and writes JSON with nlohmann's classes. Their parser and printer are slow to compile: use the
// functions here instead of the members parse() and dump().
#pragma once
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "tributary/base/result.h"

namespace tributary {

// Parses what a user wrote in a file, a request or a setting. `bytes` may have a byte order mark or be
// UTF-16. The error names line and column. Json may also be nlohmann::ordered_json.
template <typename Json = nlohmann::json>
Result<Json> parse_json(std::string_view bytes);

// Parses what a program wrote. If `text` is not JSON, is_discarded() of the result is true.
template <typename Json = nlohmann::json>
Json read_json(std::string_view text);

// Returns a member that is a string, or "".
std::string text_member(const nlohmann::json& object, const std::string& name);
// The same, but a whole number counts too.
std::string text_or_number(const nlohmann::json& object, const std::string& name);

// Prints on one line, or indented by `indent` spaces. Bytes that are not UTF-8 become U+FFFD.
std::string json_text(const nlohmann::json& json, int indent = -1);
std::string json_text(const nlohmann::ordered_json& json, int indent = -1);

}  // namespace tributary
