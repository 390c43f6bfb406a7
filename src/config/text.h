// Text functions for the other files here.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/text.h"
#include "tributary/config/nearest.h"

namespace tributary::config {

// Returns the trimmed elements between commas, and none for an empty text.
std::vector<std::string> split_list(std::string_view text);

std::string join_list(const std::vector<std::string>& elements);

// Parses decimal notation with an optional exponent. The whole text must match; hex and infinities do not.
std::optional<double> parse_double(std::string_view text);

// Formats like Java's Double.toString, as Kafka does: 0.5, 1.0, 1.0E7.
std::string java_text(double number);

}  // namespace tributary::config
