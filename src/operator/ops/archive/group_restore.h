// Gives restored topics their consumer groups back.
#pragma once
#include <span>

#include "archive/restores.h"

namespace tributary::ops {

// For the topics that have their old names. Their restores must have ended.
Status restore_groups(Session& session, const ArchiveSource& source, std::span<const RestoreOrder> orders);

}  // namespace tributary::ops
