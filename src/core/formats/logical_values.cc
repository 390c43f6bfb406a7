#include "tributary/formats/logical_values.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cmath>
#include <string>

#include "tributary/base/parse_number.h"

namespace tributary::formats {
namespace {

constexpr int64_t kMostDigits =
    1000;  // of a decimal, whatever its precision; the work grows with their square

bool skip(std::string_view& text, char c) {
  if (!text.starts_with(c)) return false;
  text.remove_prefix(1);
  return true;
}

std::string_view take_digits(std::string_view& text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  text.remove_prefix(digits.size());
  return digits;
}

// Takes a number of exactly `count` digits, up to `most`. Returns -1 if there is none.
int64_t take_part(std::string_view& text, size_t count, int64_t most) {
  if (text.size() < count) return -1;
  const auto number = parse_number<uint16_t>(text.substr(0, count));
  text.remove_prefix(count);
  return number && *number <= most ? *number : -1;
}

std::optional<int64_t> take_days(std::string_view& text) {
  const int64_t year = take_part(text, 4, 9999);
  const int64_t month = skip(text, '-') ? take_part(text, 2, 12) : -1;
  const int64_t day = skip(text, '-') ? take_part(text, 2, 31) : -1;
  if (year < 0 || month < 0 || day < 0) return std::nullopt;
  const auto date =
      std::chrono::year(static_cast<int>(year)) / static_cast<int>(month) / static_cast<int>(day);
  if (!date.ok()) return std::nullopt;
  return std::chrono::sys_days(date).time_since_epoch().count();
}

std::optional<int64_t> take_clock(std::string_view& text, int scale) {
  const int64_t hour = take_part(text, 2, 23);
  const int64_t minute = skip(text, ':') ? take_part(text, 2, 59) : -1;
  const int64_t second = skip(text, ':') ? take_part(text, 2, 60) : -1;
  const std::string_view fraction = skip(text, '.') ? take_digits(text) : "0";
  if (hour < 0 || minute < 0 || second < 0 || fraction.empty()) return std::nullopt;
  int64_t units = (hour * 60 + minute) * 60 + second;
  for (size_t i = 0; i < static_cast<size_t>(scale); ++i)
    units = units * 10 + (i < fraction.size() ? fraction[i] - '0' : 0);
  return units;
}

// Returns by how many seconds the zone is ahead of UTC.
std::optional<int64_t> take_zone(std::string_view& text) {
  if (text.empty() || skip(text, 'Z')) return 0;
  const bool is_behind = skip(text, '-');
  if (!is_behind && !skip(text, '+')) return std::nullopt;
  const int64_t hours = take_part(text, 2, 23);
  skip(text, ':');
  const int64_t minutes = take_part(text, 2, 59);
  if (hours < 0 || minutes < 0) return std::nullopt;
  return (is_behind ? -60 : 60) * (hours * 60 + minutes);
}

// Returns the digits of the number multiplied by 10^scale, without leading zeros.
std::optional<std::string> scaled_digits(std::string_view text, int scale) {
  std::string digits(take_digits(text));
  const std::string_view fraction = skip(text, '.') ? take_digits(text) : "";
  digits += fraction;
  std::optional<int32_t> exponent = 0;
  if (skip(text, 'e') || skip(text, 'E')) {
    skip(text, '+');
    exponent = parse_number<int32_t>(std::exchange(text, {}));
  }
  if (digits.empty() || !text.empty() || !exponent) return std::nullopt;
  digits.erase(0, digits.find_first_not_of('0'));
  if (digits.empty()) return digits;
  const int64_t size = std::ssize(digits) + scale + *exponent - std::ssize(fraction);
  if (size <= static_cast<int64_t>(digits.find_last_not_of('0')) || size > kMostDigits) return std::nullopt;
  digits.resize(static_cast<size_t>(size), '0');
  return digits;
}

}  // namespace

std::optional<int64_t> read_timestamp(std::string_view text, int scale, bool is_local) {
  const auto days = take_days(text);
  if (!days) return std::nullopt;
  std::optional<int64_t> clock = 0, zone = 0;
  if (skip(text, 'T') || skip(text, ' ')) {
    clock = take_clock(text, scale);
    zone = take_zone(text);
  }
  if (!clock || !zone || !text.empty()) return std::nullopt;
  int64_t units = 0;
  const int64_t seconds = *days * kSecondsPerDay - (is_local ? 0 : *zone);
  if (__builtin_mul_overflow(seconds, units_per_second(scale), &units) ||
      __builtin_add_overflow(units, *clock, &units))
    return std::nullopt;
  return units;
}

std::optional<int64_t> read_time_of_day(std::string_view text, int scale) {
  const auto clock = take_clock(text, scale);
  return text.empty() ? clock : std::nullopt;
}

std::optional<int64_t> read_time(std::string_view text, ValueSchema::Logical logical, int scale) {
  using enum ValueSchema::Logical;
  if (logical == kTimeOfDay) {
    const auto time = read_time_of_day(text, scale);
    return time < units_per_day(scale) ? time : std::nullopt;
  }
  if (logical != kDate) return read_timestamp(text, scale, logical == kLocalTimestamp);
  const auto ms = read_timestamp(text, 3, false);
  return ms && *ms % units_per_day(3) == 0 ? std::optional(*ms / units_per_day(3)) : std::nullopt;
}

std::optional<std::vector<uint8_t>> read_decimal(std::string_view text, int precision, int scale) {
  const bool is_negative = skip(text, '-');
  const auto digits = scaled_digits(text, scale);
  if (!digits || std::ssize(*digits) > precision) return std::nullopt;
  std::vector<uint8_t> bytes(digits->size() / 2 + 1);  // the lowest first, with room for the sign
  for (const char digit : *digits) {
    int carry = is_negative ? '0' - digit : digit - '0';
    for (uint8_t& byte : bytes) {
      carry += byte * 10;
      byte = static_cast<uint8_t>(carry);
      carry >>= 8;
    }
  }
  while (bytes.size() > 1 && bytes.back() == (bytes[bytes.size() - 2] < 0x80 ? 0 : 0xff)) bytes.pop_back();
  std::ranges::reverse(bytes);
  return bytes;
}

bool has_at_most_digits(ByteView number, int32_t digits) {
  constexpr int32_t kDigitsOf128Bits = 38;
  if (number.empty()) return false;
  const uint8_t sign = number[0] < 0x80 ? 0 : 0xff;
  while (!number.empty() && number[0] == sign) number = number.subspan(1);
  if (digits > kDigitsOf128Bits) return static_cast<double>(number.size()) < digits / std::log10(256.0) + 1;
  if (number.size() > sizeof(__uint128_t)) return false;
  __uint128_t size = 0, limit = 1;  // of a negative number, the size is 1 too small
  for (const uint8_t byte : number) size = size << 8 | static_cast<uint8_t>(byte ^ sign);
  for (int32_t i = 0; i < digits; ++i) limit *= 10;
  return size < limit - (sign & 1);
}

std::optional<std::vector<uint8_t>> read_uuid(std::string_view text) {
  constexpr size_t kSize = 36;
  if (text.size() != kSize) return std::nullopt;
  std::vector<uint8_t> bytes(16);
  for (size_t i = 0; i < bytes.size(); ++i) {
    if ((i == 4 || i == 6 || i == 8 || i == 10) && !skip(text, '-')) return std::nullopt;
    const char* end = text.data() + 2;
    if (std::from_chars(text.data(), end, bytes[i], 16).ptr != end) return std::nullopt;
    text.remove_prefix(2);
  }
  return bytes;
}

}  // namespace tributary::formats
