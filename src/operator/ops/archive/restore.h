// The steps of `restore` that a recovery takes, too.
#pragma once
#include "archive/restores.h"

namespace tributary::ops {

// By name, the id of the archived topic. Empty: the last one with records, or the one that is restored here.
using TopicChoice = std::vector<std::pair<std::string, std::string>>;

// With `options.all`, it also restores the settings. If the cluster `is_held`, it ends the hold.
Result<std::vector<RestoredTopic>> restore_chosen(Session& session, RestoreOptions options,
                                                  const ArchiveSource& source, const TopicChoice& topics,
                                                  bool is_held);
// Tells again what earlier restores of these topics have found. Changes nothing.
Result<std::vector<RestoredTopic>> recall_restores(Session& session, const ArchiveSource& source,
                                                   const TopicChoice& topics);

}  // namespace tributary::ops
