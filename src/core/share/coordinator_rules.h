// Which commands a share coordinator refuses. A pure function.
#pragma once
#include "tributary/share/state.h"

namespace tributary::share {

// `known` is null if the key has no state. Its batches do not count.
std::optional<Outcome> refusal_of(const Command& command, const State* known, bool partition_exists);

}  // namespace tributary::share
