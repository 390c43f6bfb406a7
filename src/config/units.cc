#include "tributary/config/units.h"

#include <fmt/format.h>

#include "text.h"
#include "tributary/base/parse_number.h"

namespace tributary::config {
namespace {

struct Suffix {
  std::string_view text;
  int64_t factor;
};

constexpr int64_t kKibi = 1024;
constexpr int64_t kKilo = 1000;
constexpr Suffix kSizes[] = {{"B", 1},
                             {"KiB", kKibi},
                             {"MiB", kKibi * kKibi},
                             {"GiB", kKibi * kKibi * kKibi},
                             {"TiB", kKibi * kKibi * kKibi * kKibi},
                             {"kB", kKilo},
                             {"KB", kKilo},
                             {"MB", kKilo * kKilo},
                             {"GB", kKilo * kKilo * kKilo},
                             {"TB", kKilo * kKilo * kKilo * kKilo}};
constexpr int64_t kSecond = 1000;
constexpr int64_t kMinute = 60 * kSecond;
constexpr int64_t kHour = 60 * kMinute;
constexpr Suffix kTimes[] = {{"ms", 1},    {"s", kSecond},    {"m", kMinute},       {"min", kMinute},
                             {"h", kHour}, {"d", 24 * kHour}, {"w", 7 * 24 * kHour}};

bool is_time(Unit unit) { return unit >= Unit::kMilliseconds; }

int64_t milliseconds_of(Unit unit) {
  switch (unit) {
    case Unit::kSeconds:
      return kSecond;
    case Unit::kMinutes:
      return kMinute;
    case Unit::kHours:
      return kHour;
    default:
      return 1;
  }
}

std::optional<int64_t> factor_of(std::string_view suffix, Unit unit) {
  if (unit == Unit::kNone) return std::nullopt;
  if (unit == Unit::kBytesPerSecond && suffix.ends_with("/s")) suffix.remove_suffix(2);
  const std::span<const Suffix> known = is_time(unit) ? std::span<const Suffix>(kTimes) : kSizes;
  const auto found = std::ranges::find(known, suffix, &Suffix::text);
  if (found == known.end()) return std::nullopt;
  return found->factor;
}

std::string size_with_unit(int64_t bytes) {
  const Suffix* unit = kSizes;
  for (const Suffix& larger : std::span(kSizes).first(5)) {
    if (bytes >= larger.factor) unit = &larger;
  }
  if (bytes % unit->factor == 0) return fmt::format("{}{}", bytes / unit->factor, unit->text);
  return fmt::format("{:.1f}{}", static_cast<double>(bytes) / static_cast<double>(unit->factor), unit->text);
}

std::string duration_with_unit(int64_t ms) {
  constexpr Suffix kShown[] = {{"d", 24 * kHour}, {"h", kHour}, {"min", kMinute}, {"s", kSecond}, {"ms", 1}};
  for (size_t i = 0; i + 1 < std::size(kShown); ++i) {
    const Suffix &large = kShown[i], &small = kShown[i + 1];
    if (ms < large.factor) continue;
    const int64_t rest = ms % large.factor / small.factor;
    return fmt::format("{}{}{}", ms / large.factor, large.text,
                       rest == 0 ? "" : fmt::format(" {}{}", rest, small.text));
  }
  return fmt::format("{}ms", ms);
}

}  // namespace

std::optional<int64_t> parse_integer(std::string_view text) {
  if (text.size() > 1 && text[0] == '+' && text[1] != '-') text.remove_prefix(1);
  return parse_number<int64_t>(text);
}

std::optional<int64_t> parse_with_unit(std::string_view text, Unit unit) {
  const size_t digits_end = text.find_first_not_of("+-0123456789");
  const std::string_view digits = text.substr(0, digits_end);
  const auto number = parse_integer(digits);
  const bool octal_looking = digits.size() > 1 && digits[0] == '0';
  if (!number || octal_looking) return std::nullopt;
  if (digits_end == std::string_view::npos) return number;
  const auto factor = factor_of(trim(text.substr(digits_end)), unit);
  int64_t scaled = 0;
  if (!factor || __builtin_mul_overflow(*number, *factor, &scaled)) return std::nullopt;
  const int64_t divisor = milliseconds_of(unit);
  if (scaled % divisor != 0) return std::nullopt;
  return scaled / divisor;
}

std::optional<int64_t> parse_field_with_unit(std::string_view field, std::string_view text) {
  if (field.ends_with("_bytes_per_second")) return parse_with_unit(text, Unit::kBytesPerSecond);
  if (field.ends_with("_bytes")) return parse_with_unit(text, Unit::kBytes);
  return field.ends_with("_ms") ? parse_with_unit(text, Unit::kMilliseconds) : std::nullopt;
}

Unit unit_of_setting(std::string_view name) {
  if (const TopicSetting* of_topic = find_topic_setting(name)) return of_topic->unit;
  const std::string_view base = listener_override_base(name);
  const Setting* setting = find_setting(base.empty() ? name : base);
  if (setting == nullptr) setting = find_setting(fmt::format("group.{}", name));
  return setting == nullptr ? Unit::kNone : setting->unit;
}

std::string with_unit(int64_t number, Unit unit) {
  int64_t ms = 0;
  if (unit == Unit::kNone || __builtin_mul_overflow(number, milliseconds_of(unit), &ms))
    return std::to_string(number);
  if (is_time(unit)) return duration_with_unit(ms);
  return size_with_unit(number) + (unit == Unit::kBytesPerSecond ? "/s" : "");
}

std::string_view unit_example(Unit unit) {
  switch (unit) {
    case Unit::kNone:
      return "";
    case Unit::kBytes:
      return "a size like 64MiB";
    case Unit::kBytesPerSecond:
      return "a rate like 64MiB/s";
    case Unit::kMilliseconds:
      return "a duration like 250ms or 7d";
    case Unit::kSeconds:
      return "a duration in whole seconds like 30s";
    case Unit::kMinutes:
      return "a duration in whole minutes like 10m";
    case Unit::kHours:
      return "a duration in whole hours like 12h";
  }
  return "";
}

}  // namespace tributary::config
