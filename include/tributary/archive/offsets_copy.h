#pragma once

namespace tributary::archive {

// `tributary group restore` reads the archived offsets from this temporary topic, which is never archived.
inline constexpr const char* kOffsetsCopy = "tributary.restored-offsets";

}  // namespace tributary::archive
