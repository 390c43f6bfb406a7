#include <fmt/format.h>

#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/archives.h"

namespace tributary::ops {

Status archive_list(Session& session, const ArchiveListOptions& options) {
  std::string path;
  if (!options.clusters) {
    TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
    path = cluster + "/";
  }
  TRIBUTARY_ASSIGN(const Json names, read_archive_contents(session, path));
  Table table({options.clusters ? "CLUSTER" : "TOPIC"});
  for (const Json& name : names) table.add({name.get<std::string>()});
  session.out.show(table, names);
  return {};
}

Status archive_settings(Session& session, const ArchiveSettingsOptions& options) {
  TRIBUTARY_ASSIGN(const std::string cluster, archiving_cluster(session, options.cluster));
  TRIBUTARY_ASSIGN(const Json items, read_archived_settings(session, cluster));
  Table table({"TYPE", "DETAILS"});
  for (Json item : items) {
    const std::string type = item.value("type", "");
    item.erase("type");
    table.add({type, json_text(item)});
  }
  session.out.show(table, items);
  return {};
}

}  // namespace tributary::ops
