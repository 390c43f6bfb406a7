// Small pure functions for text.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace tributary {

// Returns a view of `text` without the blanks at both ends.
std::string_view trim(std::string_view text, std::string_view blanks = " \t\r\n\f\v");

// Returns the pieces between separators, without empty ones.
std::vector<std::string> split(std::string_view text, char separator);

std::string join(const std::vector<int32_t>& numbers, std::string_view separator);

size_t edit_distance(std::string_view a, std::string_view b);  // Levenshtein's
// Returns the most similar name, if it is similar enough to be what was meant.
std::optional<std::string> nearest(std::string_view name, const std::vector<std::string>& names);

// Replaces control characters by '?', so that a name cannot control the terminal.
std::string printable(std::string text);

// These change only ASCII letters.
std::string to_upper(std::string_view text);
std::string to_lower(std::string_view text);

bool is_utf8(std::string_view text);

std::string to_base64(std::string_view bytes);
// Ignores the spare bits of the last digit.
std::optional<std::string> from_base64(std::string_view text);
// Returns null unless `text` is exactly what to_base64() makes of some bytes.
std::optional<std::string> from_exact_base64(std::string_view text);
// With - and _ in place of + and /, and without padding.
std::string to_base64url(std::string_view bytes);
std::optional<std::string> from_base64url(std::string_view text);

}  // namespace tributary
