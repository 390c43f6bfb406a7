// Reads the path and the query of a request. Pure functions.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::admin {

// Returns what `path` has in place of the * of `pattern`, still encoded, or an empty text if the pattern has
// none. Returns null if they do not match. A slash at the end of the path does not count.
std::optional<std::string_view> match_path(std::string_view pattern, std::string_view path);

Result<std::string> percent_decoded(std::string_view text);

// Returns the names and values in their order. A plus stands for a blank.
using Query = std::vector<std::pair<std::string, std::string>>;
Result<Query> parse_query(std::string_view query);

}  // namespace tributary::admin
