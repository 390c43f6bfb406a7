#include "text.h"

#include <fmt/format.h>

#include <array>
#include <charconv>
#include <cmath>

#include "tributary/base/parse_number.h"

namespace tributary::config {
namespace {

constexpr size_t kLongestGuess = 100;

}  // namespace

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> elements;
  if (trim(text).empty()) return elements;
  for (size_t start = 0; start <= text.size();) {
    const size_t comma = std::min(text.find(',', start), text.size());
    elements.emplace_back(trim(text.substr(start, comma - start)));
    start = comma + 1;
  }
  return elements;
}

std::string join_list(const std::vector<std::string>& elements) {
  std::string joined;
  for (const std::string& element : elements) joined.append(joined.empty() ? "" : ",").append(element);
  return joined;
}

std::optional<double> parse_double(std::string_view text) {
  const auto number = parse_number<double>(text.substr(text.starts_with('+') ? 1 : 0));
  return number && std::isfinite(*number) ? number : std::nullopt;
}

std::string java_text(double number) {
  const double size = std::abs(number);
  const bool plain = size == 0 || (size >= 1e-3 && size < 1e7);
  std::array<char, 32> buffer;
  const auto end = std::to_chars(buffer.data(), buffer.data() + buffer.size(), number,
                                 plain ? std::chars_format::fixed : std::chars_format::scientific);
  *end.ptr = '\0';
  const std::string_view text(buffer.data(), end.ptr);  // 0.5, 5e-04, 1.5e+07
  const size_t exponent = std::min(text.find('e'), text.size());
  std::string digits(text.substr(0, exponent));
  if (digits.find('.') == std::string::npos) digits += ".0";
  if (plain) return digits;
  return fmt::format("{}E{}", digits, std::atoi(text.data() + exponent + 1));
}

std::optional<std::string_view> nearest(std::string_view name,
                                        const std::vector<std::string_view>& candidates) {
  if (name.empty() || name.size() > kLongestGuess) return std::nullopt;
  std::optional<std::string_view> best;
  size_t best_distance = std::max<size_t>(2, name.size() / 4) + 1;
  for (const std::string_view candidate : candidates) {
    const size_t length_difference =
        std::max(name.size(), candidate.size()) - std::min(name.size(), candidate.size());
    if (length_difference >= best_distance) continue;
    const size_t distance = edit_distance(name, candidate);
    if (distance >= best_distance) continue;
    best_distance = distance;
    best = candidate;
  }
  return best;
}

}  // namespace tributary::config
