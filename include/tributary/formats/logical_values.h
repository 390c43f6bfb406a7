// Avro's logical types, and their values as text.
#pragma once
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/formats/value_schema.h"

namespace tributary::formats {

// Gives `type` the logical type of this name, if it can have it with that precision and scale. Returns false
// if the name is known and the rest is invalid.
bool set_logical_type(std::string_view name, int32_t precision, int32_t scale, ValueSchema::Type& type);

inline constexpr int64_t kSecondsPerDay = 86'400;

constexpr int64_t units_per_second(int scale) { return scale == 0 ? 1 : 10 * units_per_second(scale - 1); }
constexpr int64_t units_per_day(int scale) { return kSecondsPerDay * units_per_second(scale); }

// The years 1 to 9999, as in SQL. For one time beyond them, readers fail a whole query.
inline constexpr int64_t kFirstDay = -719'162, kLastDay = 2'932'896;

constexpr int64_t nearest_in_calendar(int64_t time, int64_t units_of_day) {
  return std::clamp(time, kFirstDay * units_of_day, (kLastDay + 1) * units_of_day - 1);
}
// Changes only dates and timestamps. Those in nanoseconds cannot leave these years.
constexpr int64_t nearest_in_calendar(const ValueSchema::Type& type, int64_t value) {
  using enum ValueSchema::Logical;
  if (type.logical == kDate) return nearest_in_calendar(value, 1);
  if ((type.logical != kTimestamp && type.logical != kLocalTimestamp) || type.scale > 6) return value;
  return nearest_in_calendar(value, type.scale == 3 ? units_per_day(3) : units_per_day(6));
}

// Reads 2024-05-01, or 2024-05-01T10:00:00 with optional fraction and zone. Without a zone, the time is UTC.
// Returns the time since 1970 in units of 10^-scale seconds; further digits are cut off. With `is_local`,
// returns the time as it is written, whatever its zone.
std::optional<int64_t> read_timestamp(std::string_view text, int scale, bool is_local);
// Reads 10:00:00 with an optional fraction, in the same units.
std::optional<int64_t> read_time_of_day(std::string_view text, int scale);
// Reads a date, a time of day or a timestamp, as `logical` says.
std::optional<int64_t> read_time(std::string_view text, ValueSchema::Logical logical, int scale);

// Reads a number such as -12.5 or 1e-3, and returns it multiplied by 10^scale: in two's complement, the
// highest byte first, as short as possible. Returns null if that would lose a digit or exceed the precision.
std::optional<std::vector<uint8_t>> read_decimal(std::string_view text, int precision, int scale);
// `number` is in that form, but may be longer than necessary.
bool has_at_most_digits(ByteView number, int32_t digits);

// Reads 123e4567-e89b-12d3-a456-426614174000, and returns its 16 bytes.
std::optional<std::vector<uint8_t>> read_uuid(std::string_view text);

}  // namespace tributary::formats
