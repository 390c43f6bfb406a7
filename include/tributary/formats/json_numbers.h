// Our JSON parser refuses integers beyond 64 bits, and rounds long fractions. These functions take such
// numbers past it. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

namespace tributary::formats {

inline constexpr size_t kDigitsOfDouble = 15;  // a double keeps every decimal with at most so many

// Returns whether the parser has refused a number. Later versions of simdjson have two codes for that.
template <typename ErrorCode>
bool is_number_error(ErrorCode error) {
  if constexpr (requires { ErrorCode::BIGINT_ERROR; }) {
    if (error == ErrorCode::BIGINT_ERROR) return true;
  }
  return error == ErrorCode::NUMBER_ERROR;
}

// Returns false if the parser keeps all numbers of `json` exactly.
bool may_have_long_numbers(std::string_view json);
// Returns `json` with each number that is not an integer of 64 bits replaced by its index in `numbers`,
// written as 0.0, 1.0 and so on. The result is valid JSON only if `json` is.
std::string set_numbers_aside(std::string_view json, std::vector<std::string_view>& numbers);
// Does the opposite for a part of that result, which the parser has printed.
std::string put_numbers_back(std::string_view json, const std::vector<std::string_view>& numbers);

}  // namespace tributary::formats
