#include "tributary/control/describe_settings.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {

Json to_json(const ArchivedNames& list) { return list.names; }

Json to_json(const ArchivedSettings& settings) { return settings.items; }

Result<ArchivedNames> archive_list(Session& session, const ArchiveListOptions& options) {
  TRIBUTARY_ASSIGN(const std::string cluster,
                   options.clusters ? "" : archiving_cluster(session, options.cluster));
  TRIBUTARY_ASSIGN(auto names,
                   read_archive_contents<std::string>(session, options.clusters ? "" : cluster + "/"));
  return ArchivedNames{std::move(names)};
}

Result<ArchivedSettings> archive_settings(Session& session, const ArchiveSettingsOptions& options) {
  TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
  ArchivedSettings settings;
  TRIBUTARY_ASSIGN(settings.items, read_archived_settings(session, cluster));
  // Nobody has set these.
  std::erase_if(settings.items.get_ref<Json::array_t&>(), [](const Json& item) {
    return text_in(item, "type") == control::kFormatItem || text_in(item, "type") == "state";
  });
  return settings;
}

}  // namespace tributary::ops
