#include "platform/platform_recover.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <list>

#include "archive/archive_tables.h"
#include "common/table_cells.h"
#include "platform/platform_sessions.h"
#include "tributary/base/time_text.h"
#include "tributary/ops/recovery.h"

namespace tributary::cli {
namespace {

bool copies_from(const platform::Cluster& target, const platform::Cluster& source) {
  return target.copies_from.contains(source.name);
}

std::string later_copies_cell(const RecoveredPartition& partition) {
  std::vector<std::string> copies;
  for (const LaterCopy& copy : partition.copies) {
    const std::string place = copy.topic.empty() ? copy.cluster : copy.cluster + "/" + copy.topic;
    copies.push_back(
        copy.end ? fmt::format("{}: offsets {} to {}", place, partition.archived.offset, *copy.end - 1)
                 : place + ": not known");
  }
  return cell_of(fmt::format("{}", fmt::join(copies, "; ")));
}

void print_recovery(Output& out, const Recovery& recovery) {
  print_restored_topics(out, recovery.topics, {});
  Table table({"TOPIC", "PARTITION", "END-OFFSET", "ARCHIVED-UNTIL", "COPIED-BEYOND-THAT"});
  for (const RecoveredPartition& one : recovery.partitions)
    table.add({one.id.first, std::to_string(one.id.second), std::to_string(one.archived.offset),
               one.archived.time > 0 ? to_rfc3339(one.archived.time) : "-", later_copies_cell(one)});
  if (!table.empty()) out.print("\n" + table.to_string());
}

}  // namespace

Status platform_recover(Session& session, const PlatformRecoverOptions& options) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  const platform::Cluster* lost = description.find(options.name);
  if (lost == nullptr)
    return fail(Errc::kInvalidArgument, fmt::format("{} has no cluster {}", options.file, options.name));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  RecoverOptions recovery{
      .name = lost->name, .id = lost->id, .cluster = options.cluster, .dry_run = options.dry_run};
  for (const platform::Declaration& topic : lost->topics) recovery.declared_topics.push_back(topic.name);
  const GlobalOptions global = session.options;
  std::list<Session> others;
  for (size_t i = 0; i < logins.size(); ++i) {
    const platform::Cluster& cluster = description.clusters[i];
    if (&cluster != lost) recovery.others.emplace(cluster.id, cluster.name);
    const bool is_source = copies_from(*lost, cluster), is_target = copies_from(cluster, *lost);
    if (&cluster != lost && !is_source && !is_target) continue;
    Session& aimed = &cluster == lost ? session : others.emplace_back();
    aim_at(aimed, global, cluster, logins[i]);
    TRIBUTARY_TRY(aimed.open());
    if (&cluster != lost) recovery.neighbours.push_back({cluster.name, &aimed, is_source, is_target});
  }
  TRIBUTARY_ASSIGN(const Recovery done, recover(session, recovery));
  session.out.json() ? session.out.print_json(to_json(done)) : print_recovery(session.out, done);
  return {};
}

}  // namespace tributary::cli
