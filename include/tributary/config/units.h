// Parses numbers with units: "64MiB", "7d", "250ms".
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/config/setting.h"

namespace tributary::config {

// Parses a whole decimal number with an optional sign. Returns null if the text is something else or does not
// fit.
std::optional<int64_t> parse_integer(std::string_view text);

// Returns the number in the setting's unit. A number without a unit is taken as it is. Returns null if the
// text is not a number, has a unit of another kind, does not fit, or is not a whole number of the setting's
// unit ("90m" in hours).
std::optional<int64_t> parse_with_unit(std::string_view text, Unit unit);

// The same for a field of a link, whose name tells its unit: retention_ms, fetch_max_bytes. Returns null for
// other fields.
std::optional<int64_t> parse_field_with_unit(std::string_view field, std::string_view text);

// Returns the unit of the setting of topics, brokers or groups that has this name.
Unit unit_of_setting(std::string_view name);

// Returns 7d, 10min 4s or 10GiB: the one or two largest units. A size that is rounded has a decimal.
std::string with_unit(int64_t number, Unit unit);

// Returns an example for error texts, `a size like 64MiB`, or an empty text for a plain number.
std::string_view unit_example(Unit unit);

}  // namespace tributary::config
