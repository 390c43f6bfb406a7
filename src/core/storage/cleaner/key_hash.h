// SipHash-2-4 with a 128-bit result (Aumasson and Bernstein). The hash replaces a record's key where keys
// would need too much memory. It has a secret, so that no client can choose keys that collide.
#pragma once
#include <array>

#include "tributary/base/bytes.h"

namespace tributary::storage {

using HashSecret = std::array<uint64_t, 2>;

struct KeyHash {
  uint64_t low = 0;
  uint64_t high = 0;
  bool operator==(const KeyHash&) const = default;
};

KeyHash hash_key(ByteView key, const HashSecret& secret);

}  // namespace tributary::storage
