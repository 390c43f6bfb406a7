// The values that a filter compares. Numbers compare by value, whatever their type, and texts compare byte by
// byte.
#pragma once
#include <compare>
#include <optional>

#include "tributary/schema/seeker.h"

namespace tributary::link {

using FilterValue = schema::FieldValue;

bool is_there(const FilterValue& value);
bool is_true(const FilterValue& value);
// Returns unordered for different types, booleans, missing values and NaN.
std::partial_ordering compare(const FilterValue& left, const FilterValue& right);
bool equal(const FilterValue& left, const FilterValue& right);
// Returns whether `rounded` is a double so close to `other` that the digits which it has lost would decide.
bool is_too_close(const FilterValue& rounded, const FilterValue& other);
// Returns the digits of a number, or nothing.
std::optional<std::string> digits_of(const FilterValue& value);

}  // namespace tributary::link
