// The hold of a cluster that has started empty under an id that the archive knows (link/hold.h).
#pragma once
#include <string>

#include "tributary/ops/archives.h"

namespace tributary::ops {

// Returns why the cluster is held, or an empty text. A broker that has just started needs a moment to find
// that out; this waits for it, and fails if the store does not answer.
Result<std::string> read_hold(Session& session);
// Returns false if a broker has refused, which is reported then.
Result<bool> end_hold(Session& session, bool dry_run);

struct ArchiveResumeOptions {
  bool dry_run = false;
};
struct ResumedArchive {
  bool was_held = false;
};
Json to_json(const ResumedArchive& resumed);
// Starts anew: the records of the lost cluster stay in the archive as those of deleted topics.
Result<ResumedArchive> archive_resume(Session& session, const ArchiveResumeOptions& options);

}  // namespace tributary::ops
