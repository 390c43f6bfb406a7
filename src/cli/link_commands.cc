#include "commands.h"
#include "tributary/ops/link_verbs.h"

namespace tributary::cli {
namespace {

void add_name(CLI::App& command, std::string& name) {
  command.add_option("link,--link", name, "The link")->type_name("NAME")->required();
}

void add_definition(CLI::App& command, LinkDefineOptions& options) {
  add_name(command, options.name);
  command.add_option("--file", options.file, "File with the whole definition in JSON; - is standard input")
      ->type_name("FILE");
  command.add_option("-s,--source", options.source, "Brokers of the source cluster")
      ->type_name("HOST:PORT")
      ->delimiter(',')
      ->allow_extra_args(false);
  command
      .add_option(
          "--credentials", options.credentials,
          "TLS and login at the source, as the brokers' files define them in tributary.credentials.NAME")
      ->type_name("NAME");
  add_list(command, "-t,--topic", options.topics, "REGEX",
           "Source topics to copy; must match the whole name");
  add_list(command, "--exclude", options.exclude, "REGEX", "Source topics to leave out");
  command
      .add_option("--mode", options.mode,
                  "mirror (default): exact copies; gather: merge topics, with an optional filter")
      ->type_name("mirror|gather")
      ->check(CLI::IsMember({"mirror", "gather"}).description(""));
  command.add_option("--into", options.into, "Topic name in this cluster; may contain {topic} and {link}")
      ->type_name("NAME");
  command
      .add_option("--filter", options.filter,
                  "Copy only matching records, such as key == \"a\" (gather only)")
      ->type_name("EXPRESSION");
  command.add_option("--start", options.start, "Where to start in a new source topic; default: earliest")
      ->type_name("earliest|latest|TIME");
  add_list(command, "-g,--group", options.groups, "REGEX",
           "Consumer groups whose committed offsets are copied");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only check the definition; change nothing");
}

void add_change(CLI::App& link, Session& session, const std::string& verb, const std::string& description,
                Status (*run)(ops::Session&, const LinkTopicsOptions&)) {
  CLI::App& command = *link.add_subcommand(verb, description);
  LinkTopicsOptions& options = bind(command, session, run);
  add_name(command, options.name);
  add_list(command, "-t,--topic", options.topics, "TOPIC",
           "Only this topic, by its name in this cluster; default: all topics of the link");
}

}  // namespace

void add_link_commands(CLI::App& program, Session& session) {
  CLI::App& link =
      *program.add_subcommand("link", "Manage mirror links, which copy topics from other clusters");
  link.require_subcommand(1);
  bind(*link.add_subcommand("list", "List links with their state and lag")->alias("ls"), session, link_list);
  CLI::App& describe = *link.add_subcommand("describe", "Show definition, topics and partitions of a link");
  add_name(describe, bind(describe, session, link_describe).name);
  CLI::App& create = *link.add_subcommand("create", "Start to copy topics from another cluster");
  add_definition(create, bind(create, session, link_create));
  CLI::App& alter = *link.add_subcommand("alter", "Replace the definition of a link")->alias("update");
  add_definition(alter, bind(alter, session, link_alter));
  add_change(link, session, "pause", "Stop copying until 'link resume'", link_pause);
  add_change(link, session, "resume", "Continue a paused link or topic", link_resume);
  add_change(link, session, "promote", "Make mirrors writable once they have caught up with the source",
             link_promote);
  add_change(link, session, "failover", "Make mirrors writable now, without the source", link_failover);
  CLI::App& back = *link.add_subcommand(
      "failback", "Turn the old topics of this cluster into mirrors of their promoted copies");
  LinkFailbackOptions& failback = bind(back, session, link_failback);
  add_name(back, failback.name);
  add_list(back, "-t,--topic", failback.topics, "TOPIC",
           "Only this topic, by its name in this cluster; default: all topics of the link");
  back.add_flag("-d,--dry,--dry-run", failback.dry_run,
                "Only show which records would be removed from this cluster");
  CLI::App& again =
      *link.add_subcommand("rewind", "Copy source records again from an earlier position (gather only)");
  LinkRewindOptions& rewind = bind(again, session, link_rewind);
  add_name(again, rewind.name);
  again.add_option("--flow", rewind.flow, "Flow of the definition; needed if several of them gather")
      ->type_name("FLOW");
  auto* time =
      again.add_option("--to-time", rewind.time, "Start at the first record with this or a later timestamp");
  time->type_name("TIME");
  again.add_option("--to-offset", rewind.offset, "Start at the earliest or latest record of the source")
      ->type_name("earliest|latest")
      ->check(CLI::IsMember({"earliest", "latest"}).description(""))
      ->excludes(time);
  CLI::App& gone = *link.add_subcommand("delete", "Delete a link; copied topics stay");
  add_name(gone, bind(gone, session, link_delete).name);
}

void add_replay_command(CLI::App& program, Session& session) {
  CLI::App& command =
      *program.add_subcommand("replay", "Copy records of a span of time into another topic of the cluster");
  ReplayOptions& options = bind(command, session, replay);
  command.add_option("topic,--topic", options.topic, "The topic to read")->type_name("TOPIC")->required();
  command.add_option("--into", options.into, "The topic to write to; it is created if it does not exist")
      ->type_name("TOPIC")
      ->required();
  command
      .add_option("--from", options.from,
                  "Start at the first record with this or a later timestamp; default: "
                  "the first record")
      ->type_name("TIME");
  command
      .add_option("--to", options.until,
                  "End at the first record with this or a later timestamp; default: now")
      ->type_name("TIME");
  command.add_option("--filter", options.filter, "Copy only matching records, such as key == \"a\"")
      ->type_name("EXPRESSION");
  command.add_option("-p,--partition", options.partitions, "Read only these partitions, such as 0,1")
      ->type_name("LIST")
      ->delimiter(',')
      ->allow_extra_args(false);
  command.add_flag("--keep-timestamps", options.keep_timestamps,
                   "Do not give the copies new timestamps; retention may delete them soon");
  command.add_option("--name", options.name, "Name of the link that copies the records; default: made up")
      ->type_name("NAME");
  command.add_flag("-w,--wait", options.wait, "Wait until all records are copied, then delete the link");
  command.add_flag("-d,--dry,--dry-run", options.dry_run,
                   "Only show which offsets would be read, and count the records that match --filter");
}

}  // namespace tributary::cli
