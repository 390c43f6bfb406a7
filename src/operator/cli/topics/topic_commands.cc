#include "cluster/move_tables.h"
#include "cluster/move_waits.h"
#include "common/confirm.h"
#include "topics/topic_resend.h"
#include "topics/topic_tables.h"
#include "topics/topic_trim_prefix.h"
#include "tributary/ops/move_verbs.h"
#include "tributary/ops/topic_verbs.h"

namespace tributary::cli {
namespace {

// Topics can be given as arguments, with --topic, or both.
void add_names(CLI::App& command, TopicNames& topics) {
  command.add_option("topics,--topic", topics.names, "Topics")->type_name("TOPIC")->required();
}
void add_names_or_regex(CLI::App& command, TopicNames& topics) {
  add_names(command, topics);
  command.add_flag("-r,--regex", topics.regex,
                   "Treat the topics as regular expressions that match whole names");
}

void add_create(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand("create", "Create topics");
  auto& options = bind(command, session, topic_create, print_created_topics);
  add_names(command, options.topics);
  command
      .add_option("-p,--partitions", options.partitions, "Number of partitions; default: set by the broker")
      ->type_name("N")
      ->check(at_least(1));
  command
      .add_option("-r,--replicas,--replication-factor", options.replicas,
                  "Number of replicas of each partition; default: set by the broker")
      ->type_name("N")
      ->check(at_least(1));
  add_list(command, "-c,--config,--topic-config", options.configs, "KEY=VALUE", "Topic setting");
  command.add_flag("--if-not-exists", options.if_not_exists, "Do not fail if a topic exists already");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only check the request; change nothing");
}

void add_topic_queries(CLI::App& topic, Session& session) {
  CLI::App& list = *topic.add_subcommand("list", "List topics")->alias("ls");
  auto& listing = bind(list, session, topic_list, print_topic_list);
  list.add_option("topics,--topic", listing.topics.names, "List only these topics")->type_name("TOPIC");
  list.add_flag("-r,--regex", listing.topics.regex,
                "Treat the topics as regular expressions that match whole names");
  list.add_flag("-i,--internal", listing.internal, "Include internal topics");

  CLI::App& describe = *topic.add_subcommand("describe", "Show partitions, offsets and settings of topics");
  auto& options = bind(describe, session, topic_describe, print_described_topics);
  add_names_or_regex(describe, options.topics);
  describe.add_flag("-s,--summary,--print-summary", options.summary, "Show only the summary");
  describe.add_flag("-c,--configs,--print-configs", options.configs, "Show only the settings");
  describe.add_flag("-p,--partitions,--print-partitions", options.partitions, "Show only the partitions");
  describe.add_flag("-a,--all-configs", options.all_configs,
                    "Include settings that have their default value");

  CLI::App& clients = *topic.add_subcommand("clients", "Show the consumer groups and producers of a topic");
  auto& which = bind(clients, session, topic_clients, print_topic_clients);
  clients.add_option("topic,--topic", which.topic, "The topic")->type_name("TOPIC")->required();
}

void add_delete(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand("delete", "Delete topics and all their records")->alias("rm");
  auto& options = bind_confirmed(command, session, topic_delete, print_deleted_topics);
  add_names_or_regex(command, options.topics);
  command.add_flag("--if-exists", options.if_exists, "Do not fail if a topic does not exist");
  command.add_option("--topic-id", options.topic_id, "Delete the topic only if it still has this ID")
      ->type_name("ID");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would be lost");
}

void add_alter_config(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand("alter-config", "Change settings of topics");
  auto& options = bind_confirmed(command, session, topic_alter_config, print_altered_topics);
  add_names_or_regex(command, options.topics);
  add_list(command, "-s,--set,--add-config", options.set, "KEY=VALUE", "Change a setting");
  add_list(command, "-d,--delete,--delete-config", options.remove, "KEY", "Reset a setting to its default");
  add_list(command, "--append", options.append, "KEY=VALUE", "Add a value to a setting that is a list");
  add_list(command, "--subtract", options.subtract, "KEY=VALUE",
           "Remove a value from a setting that is a list");
  command.add_flag("--dry,--dry-run", options.dry_run,
                   "Only show old and new values, and what would be lost");
}

void add_add_partitions(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand("add-partitions", "Add partitions to topics");
  auto& options = bind(command, session, topic_add_partitions, print_grown_topics);
  add_names(command, options.topics);
  auto* count = command.add_option_group("count", "New number of partitions");
  count->add_option("-n,--num", options.add, "Number of partitions to add")
      ->type_name("N")
      ->check(at_least(1));
  count->add_option("-p,--partitions", options.total, "Total number of partitions after the change")
      ->type_name("N")
      ->check(at_least(1));
  count->require_option(1);
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only check the request; change nothing");
}

void add_optional_names(CLI::App& command, TopicNames& topics) {
  add_names_or_regex(command, topics);
  command.get_option("--topic")->required(false);
}
void add_partition_list(CLI::App& command, std::string& partitions) {
  command.add_option("-p,--partitions", partitions, "Only these partitions, such as 0,1; default: all")
      ->type_name("LIST");
}

void add_reassign(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand(
      "reassign", "Change the replication factor, or reassign replicas across racks and brokers");
  auto& options = bind(command, session, run_topic_reassign);
  add_optional_names(command, options.topics);
  command.add_flag("-a,--all", options.all, "All topics, including internal ones");
  command
      .add_option("--replicas,--replication-factor", options.replicas,
                  "Number of replicas of each partition; default: unchanged")
      ->type_name("N")
      ->check(at_least(1));
  add_partition_list(command, options.partitions);
  command
      .add_option("--to", options.to,
                  "Put the replicas on these brokers, the preferred leader first, such as 1,2,3")
      ->type_name("LIST");
  command.add_flag("-w,--wait", options.wait, "Wait until the new replicas are in sync");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would move");
}

void add_topic_moves(CLI::App& topic, Session& session) {
  CLI::App& moves =
      *topic.add_subcommand("moves", "List ongoing partition reassignments, and what each is waiting for");
  auto& listed = bind(moves, session, run_topic_moves);
  add_optional_names(moves, listed.topics);
  moves.add_flag("-w,--wait", listed.wait, "Wait until these reassignments have finished");
  CLI::App& cancel =
      *topic.add_subcommand("cancel-moves", "Cancel partition reassignments, and keep the original replicas");
  auto& cancelled = bind(cancel, session, topic_cancel_moves, print_cancelled_moves);
  add_optional_names(cancel, cancelled.topics);
  cancel.add_flag("-a,--all", cancelled.all, "All topics, including internal ones");
  add_partition_list(cancel, cancelled.partitions);
  cancel.add_flag("-d,--dry,--dry-run", cancelled.dry_run, "Only show what would be canceled");
}

void add_elect(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand(
      "elect", "Elect the preferred leaders, or elect leaders for partitions that have none");
  auto& options = bind(command, session, topic_elect, print_elections);
  add_optional_names(command, options.topics);
  command.add_flag("-a,--all", options.all, "All topics, including internal ones");
  add_partition_list(command, options.partitions);
  command.add_flag("--unclean", options.unclean,
                   "For partitions without a leader, elect the replica with the most complete log, even if "
                   "acknowledged records are lost");
  command.add_flag(
      "-d,--dry,--dry-run", options.dry_run,
      "Only show which replicas would be elected; with --unclean, also what each replica contains");
}

void add_resend(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand("resend", "Produce records again that a replica had to truncate");
  auto& options = bind(command, session, topic_resend);
  command.add_option("folder", options.folder, "Local directory with the segment files")
      ->type_name("FOLDER")
      ->required();
  command.add_option("--topic", options.topic, "Topic to append to; default: taken from the directory name")
      ->type_name("TOPIC");
  command
      .add_option("-p,--partition", options.partition,
                  "Partition to append to; default: taken from the directory name")
      ->type_name("N")
      ->check(at_least(0));
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only count the records");
}

void add_trim_prefix(CLI::App& topic, Session& session) {
  CLI::App& command = *topic.add_subcommand("trim-prefix", "Delete the records before an offset");
  auto& options = bind(command, session, topic_trim_prefix);
  add_names(command, options.topics);
  command.add_option("-o,--offset", options.offset, "First offset to keep: N, end, +N, -N or @TIME")
      ->type_name("OFFSET")
      ->required();
  command
      .add_option("-p,--partitions", options.partitions,
                  "Trim only these partitions, such as 0,1; default: all")
      ->type_name("LIST");
  command.add_flag("--no-confirm", options.no_confirm, "Do not ask for confirmation");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would be deleted");
}

}  // namespace

void add_topic_commands(CLI::App& program, Session& session) {
  CLI::App& topic = *program.add_subcommand("topic", "Create, describe, change and delete topics");
  topic.require_subcommand(1);
  add_create(topic, session);
  add_topic_queries(topic, session);
  add_delete(topic, session);
  add_alter_config(topic, session);
  add_add_partitions(topic, session);
  add_reassign(topic, session);
  add_topic_moves(topic, session);
  add_elect(topic, session);
  add_resend(topic, session);
  add_trim_prefix(topic, session);
  add_topic_erase(topic, session);
}

}  // namespace tributary::cli
