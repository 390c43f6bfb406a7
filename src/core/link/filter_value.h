// The values that a filter compares. Numbers compare by value, whatever their type, and texts compare byte by
// byte.
#pragma once
#include <compare>
#include <cstdint>
#include <string_view>
#include <variant>

namespace tributary::link {

// A JSON object or array. It exists, but equals nothing.
struct Composite {
  bool operator==(const Composite&) const { return false; }
};

// monostate: the field is missing. A text does not own the memory to which it refers.
using FilterValue =
    std::variant<std::monostate, bool, int64_t, uint64_t, double, std::string_view, Composite>;

bool is_there(const FilterValue& value);
bool is_true(const FilterValue& value);
// Returns unordered for different types, booleans, missing values and NaN.
std::partial_ordering compare(const FilterValue& left, const FilterValue& right);
bool equal(const FilterValue& left, const FilterValue& right);

}  // namespace tributary::link
