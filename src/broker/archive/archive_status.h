// The state of the archive on this broker, for operators and metrics.
#pragma once
#include <vector>

#include "archive/archive_place.h"
#include "archive/report_parts.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

struct ArchiveContext;

// These two wait for the shards.
std::vector<ArchiveLag> archive_lags(ArchiveContext& context);
ReportParts archive_status(ArchiveContext& context);

// Returns whether records have waited for longer than the manual promises.
bool is_late(const ArchiveContext& context, const ArchiveLag& lag);

// `lags` are those of all shards.
void collect_archive(MetricSink& sink, const ArchiveContext& context, const std::vector<ArchiveLag>& lags);

}  // namespace tributary::broker
