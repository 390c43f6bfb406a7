#include "logical_types.h"

#include <algorithm>
#include <cmath>

#include "tributary/formats/logical_values.h"

namespace tributary::formats {
namespace {

struct LogicalType {
  using Kind = ValueSchema::Kind;
  using Logical = ValueSchema::Logical;

  std::string_view name;
  Kind kind;
  Logical logical;
  int32_t scale = 0;
  int32_t size = 0;  // of a fixed; 0: any
};

std::span<const LogicalType> logical_types() {
  using enum ValueSchema::Kind;
  using enum ValueSchema::Logical;
  static constexpr LogicalType kTypes[] = {
      {"decimal", kBytes, kDecimal},
      {"decimal", kFixed, kDecimal},
      {"uuid", kString, kUuid},
      {"uuid", kFixed, kUuid, 0, 16},
      {"date", kInt, kDate},
      {"time-millis", kInt, kTimeOfDay, 3},
      {"time-micros", kLong, kTimeOfDay, 6},
      {"timestamp-millis", kLong, kTimestamp, 3},
      {"timestamp-micros", kLong, kTimestamp, 6},
      {"timestamp-nanos", kLong, kTimestamp, 9},
      {"local-timestamp-millis", kLong, kLocalTimestamp, 3},
      {"local-timestamp-micros", kLong, kLocalTimestamp, 6},
      {"local-timestamp-nanos", kLong, kLocalTimestamp, 9},
      {"duration", kFixed, kNone, 0, 12},  // any 12 bytes are one
  };
  return kTypes;
}

bool set_decimal(int32_t precision, int32_t scale, ValueSchema::Type& type) {
  if (precision < 1 || scale < 0 || scale > precision) return false;
  if (type.kind == ValueSchema::Kind::kFixed && precision > (8.0 * type.size - 1) * std::log10(2.0))
    return false;
  type.precision = precision;
  type.scale = scale;
  return true;
}

}  // namespace

bool set_logical_type(std::string_view name, int32_t precision, int32_t scale, ValueSchema::Type& type) {
  bool is_known = false;
  for (const LogicalType& known : logical_types()) {
    if (known.name != name) continue;
    is_known = true;
    if (known.kind != type.kind || (known.size > 0 && known.size != type.size)) continue;
    type.scale = known.scale;
    if (known.logical == ValueSchema::Logical::kDecimal && !set_decimal(precision, scale, type)) break;
    type.logical = known.logical;
    return true;
  }
  return !is_known;
}

std::string_view logical_name(const ValueSchema::Type& type) {
  const auto found = std::ranges::find_if(logical_types(), [&](const LogicalType& known) {
    return known.logical == type.logical &&
           (known.scale == type.scale || known.logical == ValueSchema::Logical::kDecimal);
  });
  return found->name;
}

}  // namespace tributary::formats
