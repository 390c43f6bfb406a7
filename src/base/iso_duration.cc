#include "tributary/base/iso_duration.h"

#include <re2/re2.h>

#include <string>

#include "tributary/base/parse_number.h"

namespace tributary {
namespace {

// Returns false if the sum does not fit.
bool add_units(int64_t& ms, std::string_view number, int64_t unit_ms) {
  if (number.empty()) return true;
  const auto count = parse_number<int64_t>(number.substr(number.starts_with('+') ? 1 : 0));
  int64_t product = 0;
  return count && !__builtin_mul_overflow(*count, unit_ms, &product) &&
         !__builtin_add_overflow(ms, product, &ms);
}

}  // namespace

std::optional<int64_t> parse_iso_duration(std::string_view text) {
  static const RE2 kForm(
      R"((?i)([-+]?)P(?:([-+]?\d+)D)?(?:T(?:([-+]?\d+)H)?(?:([-+]?\d+)M)?(?:([-+]?\d+)(?:[.,](\d{0,9}))?S)?)?)",
      RE2::Latin1);
  std::string sign, days, hours, minutes, seconds, fraction;
  if (!RE2::FullMatch(std::string(text), kForm, &sign, &days, &hours, &minutes, &seconds, &fraction))
    return std::nullopt;
  if (std::string_view("PpTt").find(text.back()) != std::string_view::npos) return std::nullopt;
  fraction.resize(3, '0');
  int64_t ms = 0;
  const bool fits = add_units(ms, days, 86'400'000) && add_units(ms, hours, 3'600'000) &&
                    add_units(ms, minutes, 60'000) && add_units(ms, seconds, 1'000) &&
                    add_units(ms, fraction, seconds.starts_with('-') ? -1 : 1);
  if (!fits || ms == INT64_MIN) return std::nullopt;
  return sign == "-" ? -ms : ms;
}

}  // namespace tributary
