// Durations of ISO 8601 in the form that Java reads, such as P2DT3H or PT0.5S. Pure function.
#pragma once
#include <cstdint>
#include <optional>
#include <string_view>

namespace tributary {

// Returns whole milliseconds, or null if the text is no such duration or the number does not fit.
std::optional<int64_t> parse_iso_duration(std::string_view text);

}  // namespace tributary
