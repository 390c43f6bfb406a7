// What brokers and `tributary group restore` agree on.
#pragma once
#include <chrono>

namespace tributary::archive {

// The archived offsets are restored into this temporary topic, and read from there. It is never archived.
inline constexpr const char* kOffsetsCopy = "tributary.restored-offsets";

// Brokers with an archive write all states of share groups again at least this often. So a restore needs only
// the end of their log, which has a record for each acknowledgement.
inline constexpr std::chrono::hours kShareStateRefresh{1};

}  // namespace tributary::archive
