// While two clusters both have a writable copy of a topic, each registry checks new schemas only against its
// own versions. A failback and the promotion after it join these versions in one subject.
#pragma once
#include <map>

#include "tributary/ops/links.h"

namespace tributary::ops {

using SourceTopics = std::map<std::string, std::string>;  // by the names of their mirrors

// Warns of each subject in which the latest version of the link's source will follow one that the source
// lacks, and of versions that stay in this cluster although the source has deleted them or never had them.
void note_diverged_subjects(Session& session, const LinkStatus& link, const SourceTopics& topics);

}  // namespace tributary::ops
