// Reads and compares numbers of any length. Pure functions.
#pragma once
#include <compare>

#include "tributary/schema/seeker.h"

namespace tributary::schema {

// Returns an integer, a double or a LongNumber that points into `text`; or nothing if `text` is not a number.
// It accepts leading zeros.
FieldValue number_of_text(std::string_view text);
// These two take texts of numbers.
size_t significant_digits(std::string_view number);
std::strong_ordering compare_numbers(std::string_view left, std::string_view right);

}  // namespace tributary::schema
