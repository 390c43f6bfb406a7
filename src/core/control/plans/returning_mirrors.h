// A failback truncates the logs of a topic on their leaders (link::MirrorTopicState::kReturning), and other
// records then take the same offsets. These need a new leader epoch: followers, consumers and the archive
// take two records with the same offset and epoch for the same record.
#pragma once
#include "plans/config_checks.h"
#include "plans/operation.h"

namespace tributary::control {

// `present` and `next` are the cluster-wide settings. Returns a new leader epoch for each partition of the
// topics whose failback ends with this change.
RecordList epochs_after_failback(const Image& image, const ConfigMap& present, const ConfigMap& next);

}  // namespace tributary::control
