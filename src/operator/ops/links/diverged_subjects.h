// While two clusters both have a writable copy of a topic, each registry checks new schemas only against its
// own versions. A failback joins these versions in one subject.
#pragma once
#include "tributary/ops/links.h"

namespace tributary::ops {

// Warns of each subject in which both clusters have a latest version that the other one lacks.
void note_diverged_subjects(Session& session, const LinkStatus& link, const std::vector<LinkReturn>& returns);

}  // namespace tributary::ops
