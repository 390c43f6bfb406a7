// The hold of a cluster (link/hold.h).
#pragma once
#include <string>

#include "tributary/ops/archives.h"

namespace tributary::ops {

// Returns why the cluster is held, or an empty text. A broker that has just started needs a moment to find
// that out; this waits for it, and fails if the store does not answer.
Result<std::string> read_hold(Session& session);
// Returns whether the cluster is held. Fails if that is because another cluster has replaced it.
Result<bool> awaits_restore(Session& session);
// Both return false if a broker has refused, which is reported then. `lost` is the id of the lost cluster.
Result<bool> begin_hold(Session& session, const std::string& lost);
// The cluster becomes the newest incarnation of its id, if the store tells which ones there are.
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
