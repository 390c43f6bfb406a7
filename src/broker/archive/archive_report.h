// The state of the archive on this broker, for operators and metrics.
#pragma once
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "archive/shard_archive.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

class Archiver;
struct ArchiveContext;

// Clients get these by asking a broker for its configuration with such a name: the state of the archive on
// that broker, and what the store has. The second is followed by a path: "" for clusters, CLUSTER/ for its
// topics, CLUSTER/TOPIC for one of them, CLUSTER/@settings for what archive/cluster_manifest.h describes.
inline constexpr std::string_view kArchiveStatusKey = "tributary.archive.status";
inline constexpr std::string_view kArchiveContentsKey = "tributary.archive.contents/";

// Calls `done` with JSON, on a thread of the archive. Each text is a complete object, and short enough for a
// string in a response.
void ask_archive(ArchiveContext& context, std::string key,
                 std::function<void(std::vector<std::string>)> done);

// `lags` are those of all shards.
void collect_archive(MetricSink& sink, const ArchiveContext& context, const std::vector<ArchiveLag>& lags);

}  // namespace tributary::broker
