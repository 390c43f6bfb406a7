// Finds settings of access control that would lock the nodes out, or let everybody in.
#pragma once
#include "tributary/config/load.h"

namespace tributary::broker {

void check_access_control(config::LoadResult& loaded);

}  // namespace tributary::broker
