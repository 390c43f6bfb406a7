#include "tributary/schema/numbers.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <optional>
#include <tuple>

#include "tributary/formats/json_numbers.h"

namespace tributary::schema {
namespace {

constexpr std::string_view kDecimalDigits = "0123456789";

// Its value is 0.DIGITS times ten to the power of `magnitude`. The digits neither begin nor end with a zero.
struct Numeral {
  bool is_negative = false;
  std::string digits;
  int64_t magnitude = 0;

  int sign() const { return digits.empty() ? 0 : (is_negative ? -1 : 1); }
};

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of(kDecimalDigits));
  text.remove_prefix(digits.size());
  return digits;
}

bool take_one_of(std::string_view& text, std::string_view characters) {
  const bool is_there = !text.empty() && characters.find(text.front()) != std::string_view::npos;
  text.remove_prefix(is_there ? 1 : 0);
  return is_there;
}

std::optional<int64_t> take_exponent(std::string_view& text) {
  constexpr int64_t kLargest = INT64_MAX / 100;
  if (!take_one_of(text, "eE")) return 0;
  const bool is_negative = text.starts_with('-');
  take_one_of(text, "+-");
  const std::string_view digits = take_digits(text);
  if (digits.empty()) return std::nullopt;
  int64_t exponent = 0;
  for (const char digit : digits) exponent = std::min(exponent * 10 + (digit - '0'), kLargest);
  return is_negative ? -exponent : exponent;
}

std::optional<Numeral> numeral_of(std::string_view text) {
  Numeral numeral{.is_negative = take_one_of(text, "-"), .digits = std::string(take_digits(text))};
  if (numeral.digits.empty()) return std::nullopt;
  numeral.magnitude = std::ssize(numeral.digits);
  if (take_one_of(text, ".")) numeral.digits += take_digits(text);
  const std::optional<int64_t> exponent = take_exponent(text);
  if (!exponent || !text.empty()) return std::nullopt;
  const size_t zeros = std::min(numeral.digits.find_first_not_of('0'), numeral.digits.size());
  numeral.magnitude += *exponent - static_cast<int64_t>(zeros);
  numeral.digits.erase(0, zeros);
  numeral.digits.erase(numeral.digits.find_last_not_of('0') + 1);
  return numeral;
}

template <typename Number>
bool read_whole_text(std::string_view text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size();
}

}  // namespace

FieldValue number_of_text(std::string_view text) {
  if (int64_t whole = 0; read_whole_text(text, whole)) return whole;
  if (uint64_t large = 0; read_whole_text(text, large)) return large;
  const std::optional<Numeral> numeral = numeral_of(text);
  if (!numeral) return {};
  double real = 0;
  const bool fits = numeral->digits.size() <= formats::kDigitsOfDouble && read_whole_text(text, real) &&
                    (numeral->digits.empty() || std::isnormal(real));
  return fits ? FieldValue(real) : FieldValue(LongNumber{text});
}

size_t significant_digits(std::string_view number) { return numeral_of(number).value().digits.size(); }

std::strong_ordering compare_numbers(std::string_view left, std::string_view right) {
  const Numeral a = numeral_of(left).value(), b = numeral_of(right).value();
  if (a.sign() != b.sign() || a.sign() == 0) return a.sign() <=> b.sign();
  const std::strong_ordering by_size = std::tie(a.magnitude, a.digits) <=> std::tie(b.magnitude, b.digits);
  return a.is_negative ? 0 <=> by_size : by_size;
}

}  // namespace tributary::schema
