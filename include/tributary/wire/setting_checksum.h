// The value of kOnlyIfTag (own_tags.h).
#pragma once
#include <string>

#include "tributary/base/crc32c.h"

namespace tributary::wire {

// `value` is null if the setting is not set.
inline std::string checksum_of_setting(const std::string* value) {
  if (value == nullptr) return "unset";
  return std::to_string(value->size()) + "-" + std::to_string(crc32c(as_bytes(*value)));
}

}  // namespace tributary::wire
