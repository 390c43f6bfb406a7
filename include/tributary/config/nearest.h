// Guesses what a misspelt name should be.
#pragma once
#include <optional>
#include <string_view>
#include <vector>

namespace tributary::config {

// Returns the candidate with the smallest edit distance, or null if none is close enough to be a typo.
std::optional<std::string_view> nearest(std::string_view name,
                                        const std::vector<std::string_view>& candidates);

}  // namespace tributary::config
