// Numbers and lists in sentences. Pure functions.
#pragma once
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <span>
#include <string>
#include <vector>

#include "tributary/ops/report.h"

namespace tributary::ops {

// 1 record, 2 records
inline std::string number_of(int64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

// a, b and c. A long list ends with a count.
inline std::string in_words(std::vector<std::string> items) {
  constexpr size_t kMostNamed = 12;
  if (items.size() > kMostNamed) {
    const size_t more = items.size() - (kMostNamed - 1);
    items.resize(kMostNamed - 1);
    items.push_back(fmt::format("{} more", more));
  }
  if (items.size() < 2) return items.empty() ? "" : items.front();
  return fmt::format("{} and {}", fmt::join(std::span(items).first(items.size() - 1), ", "), items.back());
}

// Makes footnotes of the first lines, and counts the others.
inline void add_footnotes(Report& report, const std::vector<std::string>& lines, bool are_warnings = false) {
  const auto add = are_warnings ? &Report::warn_last : &Report::footnote;
  constexpr size_t kMostLines = 20;
  for (const std::string& line : std::span(lines).first(std::min(lines.size(), kMostLines)))
    (report.*add)(line);
  if (lines.size() > kMostLines)
    (report.*add)(fmt::format("and {} more like these", lines.size() - kMostLines));
}

inline void add_warnings(Report& report, const std::vector<std::string>& lines) {
  add_footnotes(report, lines, true);
}

}  // namespace tributary::ops
