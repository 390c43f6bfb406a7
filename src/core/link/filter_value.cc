#include "filter_value.h"

#include <utility>

namespace tributary::link {
namespace {

template <typename T>
constexpr bool kIsWhole = std::is_same_v<T, int64_t> || std::is_same_v<T, uint64_t>;
template <typename T>
constexpr bool kIsNumber = kIsWhole<T> || std::is_same_v<T, double>;

// 64 bits of mantissa hold every number of the three types exactly.
static_assert(std::numeric_limits<long double>::digits >= 64);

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
  return std::visit(Comparison{}, left, right);
}

bool equal(const FilterValue& left, const FilterValue& right) {
  const bool* a = std::get_if<bool>(&left);
  const bool* b = std::get_if<bool>(&right);
  if (a != nullptr && b != nullptr) return *a == *b;
  return compare(left, right) == 0;
}

}  // namespace tributary::link
