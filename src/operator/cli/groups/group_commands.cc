#include "archive/archive_tables.h"
#include "common/commands.h"
#include "groups/group_tables.h"
#include "groups/offset_file.h"
#include "tributary/ops/archive_verbs.h"
#include "tributary/ops/group_verbs.h"

namespace tributary::cli {
namespace {

// A script could take a part of the array for the whole.
Status run_group_describe(Session& session, const GroupDescribeOptions& options) {
  TRIBUTARY_ASSIGN(const auto groups, group_describe(session, options));
  if (!session.out.json() || !session.report.early_end())
    show_result(session, groups, options, print_described_groups);
  return {};
}

Status run_group_offset_delete(Session& session, const GroupOffsetDeleteOptions& options) {
  TRIBUTARY_ASSIGN(const auto deleted, group_offset_delete(session, options));
  if (!deleted.empty()) show_result(session, deleted, options, print_deleted_offsets);
  return {};
}

struct SeekCommandOptions : GroupSeekOptions {
  std::string to_file;
};

Status run_group_seek(Session& session, const SeekCommandOptions& given) {
  GroupSeekOptions options = static_cast<const GroupSeekOptions&>(given);
  if (!given.to_file.empty()) {
    TRIBUTARY_ASSIGN(options.to_positions, read_offset_file(given.to_file));
  }
  TRIBUTARY_ASSIGN(const auto moves, group_seek(session, options));
  show_result(session, moves, options, print_moved_offsets);
  return {};
}

void add_names(CLI::App& command, GroupNames& groups) {
  command.add_option("groups,--group", groups.names, "Groups")->type_name("GROUP")->required();
  command.add_flag("-r,--regex", groups.regex,
                   "Treat the groups as regular expressions that match whole names");
}

void add_group_queries(CLI::App& group, Session& session) {
  CLI::App& list = *group.add_subcommand("list", "List groups")->alias("ls");
  auto& listing = bind(list, session, group_list, print_group_list);
  list.add_option("-s,--states,--state", listing.states,
                  "List only groups in these states, such as stable,empty")
      ->type_name("LIST");
  list.add_option("--types,--type", listing.types,
                  "List only groups of these types: classic, consumer, share, streams")
      ->type_name("LIST");
  list.add_flag("--lag", listing.lag, "Also show the lag of each group, and its cause");

  CLI::App& describe = *group.add_subcommand("describe", "Show members, offsets and lag of groups");
  auto& options = bind(describe, session, run_group_describe);
  add_names(describe, options.groups);
  describe.add_flag("-s,--summary,--print-summary", options.summary, "Show only the summary");
  describe.add_flag("-m,--members", options.members, "Show only the members");
  describe.add_flag("-c,--offsets,--print-commits", options.offsets, "Show only offsets and lag");
}

void add_deletes(CLI::App& group, Session& session) {
  CLI::App& command = *group.add_subcommand("delete", "Delete groups and their offsets")->alias("rm");
  auto& options = bind(command, session, group_delete, print_deleted_groups);
  add_names(command, options.groups);
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would be lost");

  CLI::App& offsets = *group.add_subcommand("offset-delete", "Delete offsets of a group");
  auto& which = bind(offsets, session, run_group_offset_delete);
  offsets.add_option("group,--group", which.group, "The group")->type_name("GROUP")->required();
  add_list(offsets, "-t,--topic,--topics", which.topics, "TOPIC", "TOPIC for all partitions, or TOPIC:0,1")
      ->required();
  offsets.add_flag("-d,--dry,--dry-run", which.dry_run, "Only show what would be deleted");
}

void add_seek(CLI::App& group, Session& session) {
  CLI::App& command =
      *group.add_subcommand("seek", "Reset the offsets of a group that has no active members")
           ->alias("reset-offsets");
  auto& options = bind(command, session, run_group_seek);
  command.add_option("group,--group", options.group, "The group")->type_name("GROUP")->required();
  CLI::App& target = *command.add_option_group("target", "New position");
  target
      .add_option("--to", options.to,
                  "start, end, or a time: @-1h, 2024-05-01T10:00:00Z, or Unix seconds or milliseconds")
      ->type_name("start|end|TIME");
  target
      .add_option("--to-file,--from-file", options.to_file,
                  "File with topic, partition and offset on each line")
      ->type_name("FILE");
  target.add_option("--to-group", options.to_group, "The offsets of another group")->type_name("GROUP");
  target.add_option("--to-offset", options.to_offset, "This offset, or the nearest one that exists")
      ->type_name("N")
      ->check(at_least(0));
  target.add_option("--shift-by", options.shift_by, "Move by N offsets; a negative N moves back")
      ->type_name("N");
  target.add_flag("--to-earliest", options.to_earliest, "Same as --to start");
  target.add_flag("--to-latest", options.to_latest, "Same as --to end");
  target.add_option("--to-datetime", options.to_datetime, "Same as --to with a time")->type_name("TIME");
  target.require_option(1);
  add_list(command, "-t,--topics,--topic", options.topics, "TOPIC",
           "Change only TOPIC or TOPIC:0,1; default: all topics with offsets");
  command.add_flag("--share", options.share, "If the group does not exist, create it as a share group");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would change");
}

void add_restore(CLI::App& group, Session& session) {
  CLI::App& command = *group.add_subcommand(
      "restore", "Restore consumer group offsets from the archive; existing offsets are kept");
  auto& options = bind(command, session, group_restore, print_restored_offsets);
  command.add_option("group", options.groups.names, "Groups as regular expressions; default: all")
      ->type_name("REGEX");
  command
      .add_option("--cluster", options.cluster,
                  "ID of the cluster that wrote the archive; default: this cluster")
      ->type_name("ID");
  command
      .add_option("--since", options.since,
                  "Skip offsets committed before this time; default: 7 days before the last archived commit")
      ->type_name("TIME");
}

}  // namespace

void add_group_commands(CLI::App& program, Session& session) {
  CLI::App& group = *program.add_subcommand("group", "Manage consumer groups and share groups");
  group.require_subcommand(1);
  add_group_queries(group, session);
  add_deletes(group, session);
  add_seek(group, session);
  add_restore(group, session);
}

}  // namespace tributary::cli
