// The state of the archive on this broker, for operators and metrics.
#pragma once
#include <functional>
#include <vector>

#include "archive/archive_place.h"
#include "tributary/base/metrics.h"
#include "tributary/reports/archive.h"

namespace tributary::broker {

class ArchiveService;

// Waits for the shards, so it is only for threads that end before them.
std::vector<ArchiveLag> archive_lags(ArchiveService& service);
// Does not wait. Calls `take` in the disk pool, or never if the shards stop first.
using TakeLags = std::function<void(const std::vector<ArchiveLag>&)>;
void gather_archive_lags(ArchiveService& service, TakeLags take);

reports::Parts archive_status(ArchiveService& service, const std::vector<ArchiveLag>& lags);

// Returns whether records have waited for longer than the manual promises.
bool is_late(const ArchiveService& service, const ArchiveLag& lag);

// `lags` are those of all shards.
void collect_archive(MetricSink& sink, const ArchiveService& service, const std::vector<ArchiveLag>& lags);

}  // namespace tributary::broker
