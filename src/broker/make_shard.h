// Creates the shards with the parts of all folders, and their threads.
#pragma once
#include "api/services.h"

namespace tributary::broker {

void make_shards(Services& services);

}  // namespace tributary::broker
