// The topic that `tributary group restore` works with.
#pragma once

namespace tributary::archive {

// The archived offsets are restored into this temporary topic, and read from there. It is never archived.
inline constexpr const char* kOffsetsCopy = "tributary.restored-offsets";

}  // namespace tributary::archive
