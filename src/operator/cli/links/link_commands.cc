#include "common/confirm.h"
#include "links/link_tables.h"
#include "tributary/ops/text_file.h"
#include "tributary/ops/typed_json.h"

namespace tributary::cli {
namespace {

struct LinkFileOptions : LinkDefineOptions {
  std::string file;  // has the definition in JSON, or is -
};

Result<Json> read_link_definition(const LinkFileOptions& options) {
  if (options.file.empty()) return Json();
  if (!options.credentials.empty())
    return fail(Errc::kInvalidArgument, "with --file, write \"credentials\" into the definition");
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(options.file));
  auto definition = parse_typed_object(text);
  if (!definition)
    return fail(Errc::kInvalidArgument, fmt::format("{}: {}", options.file, definition.error().message));
  return definition;
}

template <auto kOperation>
Status define_link(Session& session, const LinkFileOptions& given) {
  LinkDefineOptions options = static_cast<const LinkDefineOptions&>(given);
  TRIBUTARY_ASSIGN(options.definition, read_link_definition(given));
  TRIBUTARY_ASSIGN(const LinkChanges changes, run_confirmed(session, kOperation, options));
  show_result(session, changes, options, print_link_changes<LinkDefineOptions>);
  return {};
}

Status run_replay(Session& session, const ReplayOptions& options) {
  TRIBUTARY_ASSIGN(auto plan, replay(session, options));
  if (!plan) return {};
  show_result(session, *plan, options, print_replay);
  return options.wait ? await_replay(session, std::move(*plan)) : Status{};
}

Status run_failback(Session& session, const LinkFailbackOptions& options) {
  if (options.handover) {
    TRIBUTARY_ASSIGN(const auto changes, link_hand_over(session, options));
    if (changes) show_result(session, *changes, options, print_link_changes<LinkFailbackOptions>);
    return {};
  }
  TRIBUTARY_ASSIGN(const auto cuts, link_failback(session, options));
  if (cuts) show_result(session, *cuts, options, print_failback);
  return {};
}

void add_link_dry_run(CLI::App& command, bool& dry_run) {
  command.add_flag("-d,--dry,--dry-run", dry_run, "Only show what would happen; change nothing");
}

void add_name(CLI::App& command, std::string& name) {
  command.add_option("link,--link", name, "The link")->type_name("NAME")->required();
}

void add_definition(CLI::App& command, LinkFileOptions& options) {
  add_name(command, options.name);
  command.add_option("--file", options.file, "File with the whole definition in JSON; - is standard input")
      ->type_name("FILE");
  command.add_option("-s,--source", options.source, "Brokers of the source cluster")
      ->type_name("HOST:PORT")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      .add_option("--credentials", options.credentials,
                  "Name of the TLS and SASL settings for the source, defined as tributary.credentials.NAME "
                  "in the brokers' configuration file")
      ->type_name("NAME");
  add_list(command, "-t,--topic", options.topics, "REGEX",
           "Source topics to copy; must match the whole name");
  add_list(command, "--exclude", options.exclude, "REGEX", "Source topics to exclude");
  command
      .add_option("--mode", options.mode,
                  "mirror (default): exact copies; gather: merge records into an aggregate topic, with an "
                  "optional filter")
      ->type_name("mirror|gather")
      ->check(CLI::IsMember({"mirror", "gather"}).description(""));
  command.add_option("--into", options.into, "Topic name in this cluster; may contain {topic} and {link}")
      ->type_name("NAME");
  command
      .add_option("--filter", options.filter,
                  "Copy only matching records, such as key == \"a\" (mode gather only)")
      ->type_name("EXPRESSION");
  command.add_option("--start", options.start, "Where to start in a new source topic; default: earliest")
      ->type_name("earliest|latest|TIME");
  add_list(command, "-g,--group", options.groups, "REGEX",
           "Consumer groups whose committed offsets are copied; default: all, for mirrors");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only check the definition; change nothing");
}

std::pair<CLI::App&, LinkTopicsOptions&> add_change(
    CLI::App& link, Session& session, const std::string& verb, const std::string& description,
    Result<std::optional<LinkChanges>> (*run)(ops::Session&, const LinkTopicsOptions&)) {
  CLI::App& command = *link.add_subcommand(verb, description);
  LinkTopicsOptions& options = bind(command, session, run, print_link_changes<LinkTopicsOptions>);
  add_name(command, options.name);
  add_list(command, "-t,--topic", options.topics, "TOPIC",
           "Only this topic, by its name in this cluster; default: all topics of the link");
  add_link_dry_run(command, options.dry_run);
  return {command, options};
}

void add_failover_commands(CLI::App& link, Session& session) {
  const auto [promote, promotion] =
      add_change(link, session, "promote", "Make mirrors writable once they have caught up with the source",
                 link_promote);
  promote.add_flag("--handover", promotion.handover,
                   "Wait until 'link failback --handover' in the source cluster has ended its writes");
  const auto [over, failover] =
      add_change(link, session, "failover",
                 "Make mirrors writable immediately, without waiting for the source", link_failover);
  over.add_flag(
      "--replace", failover.replaces,
      "Make the original topics refuse writes when their cluster returns; it needs a link from this one");
  CLI::App& back = *link.add_subcommand(
      "failback", "Turn this cluster's original topics into mirrors of their promoted copies");
  LinkFailbackOptions& failback = bind(back, session, run_failback);
  failback.waits = true;
  add_name(back, failback.name);
  add_list(back, "-t,--topic", failback.topics, "TOPIC",
           "Only this topic, by its name in this cluster; default: all topics of the link");
  back.add_flag("-d,--dry,--dry-run", failback.dry_run,
                "Only show which records would be moved to a side topic");
  back.add_flag("--force", failback.force, "Abort open transactions instead of waiting for them");
  back.add_flag("--lossless", failback.lossless,
                "Change nothing if this cluster has open transactions, or records that the other one lacks");
  back.add_flag("--take-back", failback.takes_back,
                "Afterward, wait for a hand-over, as with 'link promote --handover'");
  back.add_flag(
      "--handover", failback.handover,
      "Hand the topics over to their mirrors, together with 'link promote --handover' in the other cluster");
}

}  // namespace

void add_link_commands(CLI::App& program, Session& session) {
  CLI::App& link = *program.add_subcommand("link", "Manage links, which copy topics from other clusters");
  link.require_subcommand(1);
  bind_whole(*link.add_subcommand("list", "List links with their state and lag")->alias("ls"), session,
             link_list, print_links);
  CLI::App& describe = *link.add_subcommand("describe", "Show definition, topics and partitions of a link");
  add_name(describe, bind_whole(describe, session, link_describe, print_link).name);
  CLI::App& create =
      *link.add_subcommand("create", "Create a link and start copying topics from another cluster");
  add_definition(create, bind(create, session, define_link<link_create>));
  CLI::App& alter = *link.add_subcommand("alter", "Replace the definition of a link")->alias("update");
  add_no_confirm(alter, session);
  add_definition(alter, bind(alter, session, define_link<link_alter>));
  add_change(link, session, "pause", "Pause copying until 'link resume'", link_pause);
  add_change(link, session, "resume", "Resume a paused link or topic", link_resume);
  add_failover_commands(link, session);
  CLI::App& again = *link.add_subcommand(
      "rewind", "Copy source records again from an earlier position (aggregation flows only)");
  LinkRewindOptions& rewind = bind(again, session, link_rewind, print_rewind);
  add_name(again, rewind.name);
  again
      .add_option("--flow", rewind.flow, "Flow to rewind; required if the link has several aggregation flows")
      ->type_name("FLOW");
  auto* time = again.add_option("--to-time", rewind.time,
                                "Start at the first record with a timestamp at or after this time");
  time->type_name("TIME");
  again.add_option("--to-offset", rewind.offset, "Start at the earliest or latest record of the source")
      ->type_name("earliest|latest")
      ->check(CLI::IsMember({"earliest", "latest"}).description(""))
      ->excludes(time);
  add_link_dry_run(again, rewind.dry_run);
  CLI::App& waive = *link.add_subcommand(
      "waive", "Accept a lost source cluster, deleted source topics, or skipped checks for a rollback");
  LinkNameOptions& waived = bind(waive, session, link_waive, print_link_changes<LinkNameOptions>);
  add_name(waive, waived.name);
  add_link_dry_run(waive, waived.dry_run);
  CLI::App& gone = *link.add_subcommand("delete", "Delete a link; the copied topics are kept");
  LinkNameOptions& deleted = bind(gone, session, link_delete, print_link_changes<LinkNameOptions>);
  add_name(gone, deleted.name);
  add_link_dry_run(gone, deleted.dry_run);
}

void add_replay_command(CLI::App& program, Session& session) {
  CLI::App& command = *program.add_subcommand(
      "replay", "Copy the records of a time range into another topic of the same cluster");
  ReplayOptions& options = bind(command, session, run_replay);
  command.add_option("topic,--topic", options.topic, "The topic to read")->type_name("TOPIC")->required();
  command.add_option("--into", options.into, "The topic to write to; it is created if it does not exist")
      ->type_name("TOPIC")
      ->required();
  command
      .add_option("--from", options.from,
                  "Copy only records with a timestamp at or after this time; default: from the first record")
      ->type_name("TIME");
  command
      .add_option(
          "--to", options.until,
          "Copy only records with a timestamp before this time; default: up to the current end of the topic")
      ->type_name("TIME");
  command.add_option("--filter", options.filter, "Copy only matching records, such as key == \"a\"")
      ->type_name("EXPRESSION");
  command.add_option("-p,--partition", options.partitions, "Read only these partitions, such as 0,1")
      ->type_name("LIST")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      .add_option("--partition-by", options.partition_by,
                  "Choose the target partition by dead-letter headers, source partition or key; default: the "
                  "first that applies")
      ->type_name("headers|source|key");
  command
      .add_option("--partitioner", options.partitioner,
                  "Hash keys as Java clients (murmur2) or librdkafka (crc32) do; default: detected from "
                  "existing records")
      ->type_name("murmur2|crc32");
  command.add_flag("--keep-timestamps", options.keep_timestamps,
                   "Keep the original timestamps; retention may then delete the copies soon");
  command.add_flag("--include-deleted", options.includes_deleted,
                   "With --from: also copy archived records that were trimmed or compacted from the topic");
  command.add_flag("--create", options.creates,
                   "Create the target topic even if its name looks like a misspelling of another topic");
  command.add_option("--name", options.name, "Name of the link that copies the records; default: generated")
      ->type_name("NAME");
  command.add_flag("-w,--wait", options.wait, "Wait until all records are copied, then delete the link");
  command.add_flag("-d,--dry,--dry-run", options.dry_run,
                   "Only show which offsets would be read, and count the records that match --filter");
}

}  // namespace tributary::cli
