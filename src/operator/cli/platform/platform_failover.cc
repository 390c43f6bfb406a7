#include "platform/platform_failover.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "common/table_cells.h"
#include "platform/platform_sessions.h"
#include "tributary/ops/region_moves.h"
#include "tributary/platform/expected.h"

namespace tributary::cli {
namespace {

using Move = Result<std::vector<MovedTopic>> (*)(const RegionMove&);

Result<const platform::Cluster*> find_central(const platform::Description& description,
                                              const platform::Cluster& region,
                                              const PlatformMoveOptions& options) {
  std::vector<const platform::Cluster*> found;
  for (const platform::Cluster& cluster : description.clusters) {
    if (cluster.mirrors.contains(region.name) &&
        (options.central.empty() || description.find(options.central) == &cluster))
      found.push_back(&cluster);
  }
  if (found.size() == 1) return found.front();
  if (found.size() > 1)
    return fail(Errc::kInvalidArgument,
                fmt::format("several clusters mirror {}, such as {} and {}; choose one with --central",
                            region.title, found[0]->title, found[1]->title));
  return fail(
      Errc::kInvalidArgument,
      fmt::format("{} no topic of {}, so there is nothing to fail over. Producers of topics that are only "
                  "aggregated can move to another region at any time",
                  options.central.empty() ? "the links mirror" : options.central + " mirrors", region.title));
}

void print_moved_topics(Session& session, const std::vector<MovedTopic>& topics, const std::string& region) {
  if (session.out.json()) return session.out.print_json(to_json(topics));
  Table table({"OLD-TOPIC", "NEW-TOPIC", "STATE", "SAVED-RECORDS", "SAVED-IN"});
  for (const MovedTopic& one : topics) {
    const std::string elsewhere =
        one.saved_cluster.empty() || one.saved_cluster == region ? "" : " in " + one.saved_cluster;
    table.add(
        {one.from, one.to, one.state, cell_of(one.saved_records), cell_of(one.saved_topic + elsewhere)});
  }
  session.out.print(table);
}

std::string what_clients_change(const platform::Cluster& region, const platform::Cluster& central,
                                bool is_back) {
  const platform::Cluster& home = is_back ? region : central;
  std::string text = fmt::format("use the bootstrap servers {} of {}, and the names under NEW-TOPIC",
                                 fmt::join(home.bootstrap, ","), home.title);
  if (home.is_closed() && central.stands_in_for.contains(region.name)) {
    text += is_back ? "; log in with their own user names" : fmt::format("; log in as USER@{}", region.name);
  } else if (home.is_closed() && !is_back) {
    text += fmt::format("; log in as users of {}, because the link has no stand_in: true", home.title);
  }
  return text + ". Restart transactional producers; consumers keep their group IDs";
}

link::LinkDefinition described_link(const platform::Description& description,
                                    const platform::Cluster& central, const std::string& name) {
  for (platform::ExpectedLink& one : platform::expected_of(description, central).links)
    if (one.definition.name == name) return std::move(one.definition);
  return {};
}

Status move_region(Session& session, const PlatformMoveOptions& options, Move move, bool is_back) {
  TRIBUTARY_ASSIGN(const auto description, read_description(session, options));
  const platform::Cluster* region = description.find(options.region);
  if (region == nullptr)
    return fail(Errc::kInvalidArgument, fmt::format("{} has no cluster {}", options.file, options.region));
  TRIBUTARY_ASSIGN(const platform::Cluster* central, find_central(description, *region, options));
  TRIBUTARY_ASSIGN(const auto logins, platform_logins(session, description, options.secrets));
  const GlobalOptions global = session.options;
  Session there;
  for (const auto& [aimed, cluster] : {std::pair(&there, region), std::pair(&session, central)}) {
    aim_at(*aimed, global, *cluster, logins[static_cast<size_t>(cluster - description.clusters.data())]);
    TRIBUTARY_TRY(aimed->open());
  }
  there.report.pass_to([&](std::string_view line) { session.report.note(line); });
  const auto topics = move({{there, region->name, region->id},
                            {session, central->name, central->id},
                            described_link(description, *central, region->name),
                            options.dry_run,
                            options.handover,
                            options.force});
  if (topics) print_moved_topics(session, *topics, region->name);
  there.report.pass_footnotes();
  TRIBUTARY_TRY(topics);
  if (there.report.failed() || session.report.failed())
    return fail(Errc::kBusy, "not all topics have moved; repeat the command when the cause is resolved");
  session.report.warn_last(fmt::format("the clients of {} {} {}", region->title,
                                       options.dry_run ? "would have to" : "must now",
                                       what_clients_change(*region, *central, is_back)));
  return {};
}

}  // namespace

Status platform_failover(Session& session, const PlatformMoveOptions& options) {
  return move_region(session, options, fail_region_over, false);
}

Status platform_failback(Session& session, const PlatformMoveOptions& options) {
  return move_region(session, options, fail_region_back, true);
}

}  // namespace tributary::cli
