// Gives this cluster the settings that an archived one had for all its brokers.
#pragma once
#include <string>

#include "configs.h"

namespace tributary::cli {

// Changes nothing if this cluster has topics, and no setting for which it has a value of its own. Remarks
// tell what was set, and what was not.
Status restore_settings(Session& session, const std::string& cluster, Commitment commitment);

}  // namespace tributary::cli
