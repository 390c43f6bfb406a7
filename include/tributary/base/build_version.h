// Identifies the source tree from which a program was built.
//
// The definition is in the library tributary_build_version and not in base, because it changes with every
// commit.
#pragma once

namespace tributary {

// Returns "0.3.0" for a release, and a text such as "0.3.0+dev.06bde328" for a development build.
const char* build_version();

}  // namespace tributary
