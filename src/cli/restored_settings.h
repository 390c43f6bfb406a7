// Gives this cluster the settings that an archived one had for all its brokers.
#pragma once
#include <string>

#include "configs.h"

namespace tributary::cli {

// Settings that this cluster has already stay as they are. Remarks tell what was set, and what cannot be.
Status restore_settings(Session& session, const std::string& cluster, Commitment commitment);

}  // namespace tributary::cli
