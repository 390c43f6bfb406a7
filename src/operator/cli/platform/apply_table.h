// How `apply` and `platform apply` show a difference.
#pragma once
#include "tributary/ops/apply.h"

namespace tributary::cli {

// Returns type, name, field, actual and declared value, and status.
inline std::vector<std::string> applied_cells(const ops::AppliedDifference& one) {
  const auto cell = [](const std::string& text) { return text.empty() ? "-" : text; };
  return {one.type,           one.name,  cell(one.field), one.was_deleted ? "(deleted)" : cell(one.actual),
          cell(one.declared), one.status};
}

}  // namespace tributary::cli
