#pragma once

namespace tributary::sim::os {

// From now on `new` is faster, and gives other addresses. AddressSanitizer keeps its own.
void use_shared_heap();

}  // namespace tributary::sim::os
