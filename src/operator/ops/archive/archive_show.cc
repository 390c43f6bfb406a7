#include "common/peer_json.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {

Json to_json(const ArchivedNames& list) { return list.names; }

Json to_json(const ArchivedSettings& settings) { return settings.items; }

Result<ArchivedNames> archive_list(Session& session, const ArchiveListOptions& options) {
  return reading_peer_json([&]() -> Result<ArchivedNames> {
    std::string path;
    if (!options.clusters) {
      TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
      path = cluster + "/";
    }
    TRIBUTARY_ASSIGN(const Json names, read_archive_contents(session, path));
    return ArchivedNames{names.get<std::vector<std::string>>()};
  });
}

Result<ArchivedSettings> archive_settings(Session& session, const ArchiveSettingsOptions& options) {
  return reading_peer_json([&]() -> Result<ArchivedSettings> {
    TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
    ArchivedSettings settings;
    TRIBUTARY_ASSIGN(settings.items, read_archived_settings(session, cluster));
    return settings;
  });
}

}  // namespace tributary::ops
