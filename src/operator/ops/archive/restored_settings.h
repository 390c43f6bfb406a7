// Gives this cluster the settings that an archived one had for all its brokers, and its users and quotas.
#pragma once
#include <string>

#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

// Changes no setting if this cluster has topics and is not held, and none for which it has a value of its
// own; in a recovery, a value from its files does not count. Remarks tell what was set, and what was not.
Status restore_settings(Session& session, const RestoreOptions& options, const std::string& cluster,
                        bool is_held);
// For a restore of some topics of another cluster: takes over what it knew of copies (erasure/copies.h).
Status restore_notes_for_some(Session& session, const std::string& cluster);

}  // namespace tributary::ops
