#include "tributary/formats/json_numbers.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include "tributary/base/parse_number.h"

namespace tributary::formats {
namespace {

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

bool is_beyond_integers(std::string_view token) {
  static const re2::RE2 kNumber(R"(-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d+)?)");
  return !parse_number<int64_t>(token) && !parse_number<uint64_t>(token) &&
         re2::RE2::FullMatch({token.data(), token.size()}, kNumber);
}

// `json` begins with a quote.
size_t length_of_string(std::string_view json) {
  size_t at = 1;
  while (at < json.size() && json[at] != '"') at += json[at] == '\\' ? 2 : 1;
  return at + 1;
}

// Calls `replace` for each number that is not an integer of 64 bits.
template <typename Replace>
std::string replace_numbers(std::string_view json, Replace replace) {
  std::string out;
  out.reserve(json.size());
  while (!json.empty()) {
    const bool is_number = json.front() == '-' || is_decimal_digit(json.front());
    const size_t length = json.front() == '"' ? length_of_string(json)
                          : is_number         ? json.find_first_not_of("0123456789+-.eE")
                                              : 1;
    const std::string_view token = json.substr(0, length);
    json.remove_prefix(token.size());
    if (is_number && is_beyond_integers(token)) {
      out += replace(token);
    } else {
      out += token;
    }
  }
  return out;
}

}  // namespace

bool may_have_long_numbers(std::string_view json) {
  constexpr size_t kDigitsOfExponent = 2;
  size_t digits = 0, most = kDigitsOfDouble;
  for (const char c : json) {
    if (is_decimal_digit(c)) {
      if (++digits > most) return true;
    } else if (c != '.' && c != '-' && c != '+') {
      most = digits > 0 && (c == 'e' || c == 'E') ? kDigitsOfExponent : kDigitsOfDouble;
      digits = 0;
    }
  }
  return false;
}

std::string set_numbers_aside(std::string_view json, std::vector<std::string_view>& numbers) {
  numbers.clear();
  return replace_numbers(json, [&](std::string_view number) {
    numbers.push_back(number);
    return fmt::format("{}.0", numbers.size() - 1);
  });
}

std::string put_numbers_back(std::string_view json, const std::vector<std::string_view>& numbers) {
  return replace_numbers(json, [&](std::string_view index) {
    return numbers.at(static_cast<size_t>(std::stod(std::string(index))));
  });
}

}  // namespace tributary::formats
