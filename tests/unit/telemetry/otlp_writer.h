// Writes the parts of OTLP's MetricsData.
#pragma once
#include <bit>
#include <string>

#include "tributary/base/varint.h"

namespace tributary::telemetry::otlp {

inline std::string varint(uint64_t number) {
  uint8_t bytes[kMaxVarint64];
  return std::string(as_text({bytes, write_varint(bytes, number)}));
}
inline std::string field(uint64_t number, const std::string& bytes) {
  return varint(number << 3 | 2) + varint(bytes.size()) + bytes;
}
inline std::string fixed(uint64_t number, uint64_t bits) {
  std::string text = varint(number << 3 | 1);
  for (int i = 0; i < 8; ++i) text += static_cast<char>(bits >> (8 * i));
  return text;
}

inline std::string attribute(const std::string& key, const std::string& value, uint64_t number = 7) {
  return field(number, field(1, key) + field(2, field(1, value)));
}
inline std::string point(double value, const std::string& attributes = "") {
  return field(1, fixed(4, std::bit_cast<uint64_t>(value)) + attributes);
}
inline std::string gauge(const std::string& name, const std::string& points) {
  return field(2, field(1, name) + field(5, points));
}
inline std::string counter(const std::string& name, const std::string& points, bool is_delta = true) {
  const std::string kind = varint(2 << 3) + varint(is_delta ? 1 : 2) + varint(3 << 3) + varint(1);
  return field(2, field(1, name) + field(7, points + kind));
}
inline std::string data(const std::string& metrics, const std::string& group = "") {
  return field(1, field(1, attribute("group_id", group, 1)) + field(2, metrics));
}

}  // namespace tributary::telemetry::otlp
