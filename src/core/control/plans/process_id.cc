#include "tributary/control/process_id.h"

#include <algorithm>
#include <span>

namespace tributary::control {
namespace {

constexpr size_t kTimeBytes = 6, kVersionByte = 6;
constexpr uint8_t kVersionBits = 0xf0, kVersion = 0x70;

bool has_time(const Uuid& id) { return (id.bytes[kVersionByte] & kVersionBits) == kVersion; }

auto time_of(const Uuid& id) { return std::span(id.bytes).first<kTimeBytes>(); }

}  // namespace

Uuid make_process_id(Random& random, TimestampMs started) {
  Uuid id = Uuid::generate(random);
  for (size_t at = kTimeBytes; at-- > 0; started >>= 8) id.bytes[at] = static_cast<uint8_t>(started);
  id.bytes[kVersionByte] = static_cast<uint8_t>((id.bytes[kVersionByte] & ~kVersionBits) | kVersion);
  return id;
}

bool has_started_before(const Uuid& process, const Uuid& other) {
  return has_time(process) && has_time(other) &&
         std::ranges::lexicographical_compare(time_of(process), time_of(other));
}

}  // namespace tributary::control
