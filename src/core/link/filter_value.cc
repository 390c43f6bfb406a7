#include "filter_value.h"

#include <fmt/format.h>

#include <charconv>
#include <cmath>
#include <utility>

#include "tributary/schema/numbers.h"

namespace tributary::link {
namespace {

template <typename T>
constexpr bool kIsWhole = std::is_same_v<T, int64_t> || std::is_same_v<T, uint64_t>;
template <typename T>
constexpr bool kIsNumber = kIsWhole<T> || std::is_same_v<T, double>;

// 64 bits of mantissa hold every number of the three types exactly.
static_assert(std::numeric_limits<long double>::digits >= 64);

using schema::LongNumber;

std::optional<double> nearest_double(const LongNumber& number) {
  double real = 0;
  const auto read = std::from_chars(number.text.data(), number.text.data() + number.text.size(), real);
  return read.ec == std::errc() ? std::optional(real) : std::nullopt;
}

// Some programs print the double 4.9 as 4.9000000000000004.
std::partial_ordering compare_with_double(const LongNumber& number, double real) {
  constexpr size_t kDigitsOfPrintedDouble = 17;
  if (!std::isfinite(real)) return 0.0 <=> real;
  const std::optional<double> nearest = nearest_double(number);
  if (nearest && schema::significant_digits(number.text) <= kDigitsOfPrintedDouble) return *nearest <=> real;
  return schema::compare_numbers(number.text, fmt::to_string(real));
}

struct Comparison {
  template <typename A, typename B>
  std::partial_ordering operator()(const A& a, const B& b) const {
    if constexpr (kIsWhole<A> && kIsWhole<B>) {
      return std::cmp_less(a, b)    ? std::partial_ordering::less
             : std::cmp_equal(a, b) ? std::partial_ordering::equivalent
                                    : std::partial_ordering::greater;
    } else if constexpr (kIsNumber<A> && kIsNumber<B>) {
      return static_cast<long double>(a) <=> static_cast<long double>(b);
    } else if constexpr (std::is_same_v<A, std::string_view> && std::is_same_v<B, std::string_view>) {
      return a <=> b;
    } else if constexpr (std::is_same_v<A, LongNumber> && std::is_same_v<B, LongNumber>) {
      return schema::compare_numbers(a.text, b.text);
    } else if constexpr (std::is_same_v<A, LongNumber> && kIsWhole<B>) {
      return schema::compare_numbers(a.text, fmt::to_string(b));
    } else if constexpr (std::is_same_v<A, LongNumber> && std::is_same_v<B, double>) {
      return compare_with_double(a, b);
    } else if constexpr (kIsNumber<A> && std::is_same_v<B, LongNumber>) {
      return 0 <=> (*this)(b, a);
    } else {
      return std::partial_ordering::unordered;
    }
  }
};

}  // namespace

bool is_there(const FilterValue& value) { return !std::holds_alternative<std::monostate>(value); }

bool is_true(const FilterValue& value) {
  const bool* truth = std::get_if<bool>(&value);
  return truth != nullptr && *truth;
}

std::partial_ordering compare(const FilterValue& left, const FilterValue& right) {
  // These are the usual cases, and a visit of two variants is slow.
  if (left.index() == right.index()) {
    if (const auto* text = std::get_if<std::string_view>(&left))
      return *text <=> std::get<std::string_view>(right);
    if (const auto* whole = std::get_if<int64_t>(&left)) return *whole <=> std::get<int64_t>(right);
    if (const auto* real = std::get_if<double>(&left)) return *real <=> std::get<double>(right);
  }
  return std::visit(Comparison{}, left, right);
}

bool equal(const FilterValue& left, const FilterValue& right) {
  const auto* text = std::get_if<std::string_view>(&left);
  if (text != nullptr && right.index() == left.index()) return *text == std::get<std::string_view>(right);
  const bool* a = std::get_if<bool>(&left);
  const bool* b = std::get_if<bool>(&right);
  if (a != nullptr && b != nullptr) return *a == *b;
  return compare(left, right) == 0;
}

bool is_too_close(const FilterValue& rounded, const FilterValue& other) {
  const double* real = std::get_if<double>(&rounded);
  const auto is_same = [real]<typename T>(const T& value) {
    if constexpr (kIsNumber<T>) return static_cast<double>(value) == *real;
    if constexpr (std::is_same_v<T, LongNumber>) return nearest_double(value).value_or(*real) == *real;
    return false;
  };
  return real != nullptr && std::visit(is_same, other);
}

std::optional<std::string> digits_of(const FilterValue& value) {
  return std::visit(
      []<typename T>(const T& number) -> std::optional<std::string> {
        if constexpr (kIsNumber<T>) return fmt::to_string(number);
        if constexpr (std::is_same_v<T, LongNumber>) return std::string(number.text);
        return std::nullopt;
      },
      value);
}

}  // namespace tributary::link
