// The values that a filter compares. Numbers compare by value, whatever their type, and texts compare byte by
// byte.
#pragma once
#include <compare>

#include "tributary/schema/seeker.h"

namespace tributary::link {

using FilterValue = schema::FieldValue;

bool is_there(const FilterValue& value);
bool is_true(const FilterValue& value);
// Returns unordered for different types, booleans, missing values and NaN.
std::partial_ordering compare(const FilterValue& left, const FilterValue& right);
bool equal(const FilterValue& left, const FilterValue& right);

}  // namespace tributary::link
