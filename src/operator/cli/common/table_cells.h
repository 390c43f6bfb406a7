// Tables show what is missing as a dash.
#pragma once
#include <concepts>
#include <optional>
#include <string>

#include "common/session.h"

namespace tributary::cli {

template <std::integral T>
std::string cell_of(const std::optional<T>& number) {
  return number ? std::to_string(*number) : "-";
}

inline std::string cell_of(const std::string& text) { return text.empty() ? "-" : text; }

// Leaves out a table that has no rows.
inline void print_rows(Output& out, const Table& table) {
  if (!table.empty()) out.print(table);
}

}  // namespace tributary::cli
