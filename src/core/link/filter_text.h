// Searches text as people see it, which is without the escapes of JSON. Pure functions.
#pragma once
#include "filter_program.h"

namespace tributary::link {

// Returns `text` with the escapes of JSON strings replaced by their characters. Invalid escapes stay.
std::string without_escapes(std::string_view text);
// `wanted` is a condition with `contains`.
bool is_in_text(const Condition& wanted, std::string_view text);

}  // namespace tributary::link
