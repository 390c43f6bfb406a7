#include "cluster/broker_tables.h"
#include "cluster/move_tables.h"
#include "cluster/move_waits.h"
#include "common/commands.h"
#include "tributary/ops/broker_verbs.h"

namespace tributary::cli {
namespace {

void add_id(CLI::App& command, const std::string& name, int32_t& id, const std::string& description) {
  command.add_option(name, id, description)->type_name("ID")->check(at_least(0))->required();
}

void add_can_stop(CLI::App& broker, Session& session) {
  CLI::App& command = *broker.add_subcommand(
      "can-stop", "Check whether a broker can be stopped safely, and list the partitions and voters at risk");
  auto& options = bind(command, session, broker_can_stop, print_stop_verdict);
  add_id(command, "broker", options.broker, "ID of a broker or dedicated controller");
  command
      .add_option("-w,--wait", options.wait,
                  "Wait up to this long until it is safe to stop, such as 30s or 5m")
      ->type_name("DURATION");
  command.add_flag(
      "--no-start-check", options.no_start_check,
      "Skip the check that the broker can restart with its current configuration and certificates");
}

void add_drain_options(CLI::App& command, BrokerDrainOptions& options, const std::string& broker) {
  add_id(command, "broker", options.broker, broker);
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show which leaders would change");
}

void add_drains(CLI::App& broker, Session& session) {
  CLI::App& drain = *broker.add_subcommand(
      "drain", "Move all partition leadership off a broker, and place no new replicas on it");
  add_drain_options(drain, bind(drain, session, broker_drain, print_started_moves<BrokerDrainOptions>),
                    "Broker to drain");
  CLI::App& undrain =
      *broker.add_subcommand("undrain", "Let a drained broker lead partitions and take new replicas again");
  add_drain_options(undrain, bind(undrain, session, broker_undrain, print_started_moves<BrokerDrainOptions>),
                    "Broker that was drained");
}

void add_move_options(CLI::App& command, BrokerMoveOptions& options) {
  command.add_flag("-w,--wait", options.wait, "Wait until the new replicas are in sync");
  command.add_flag("-d,--dry,--dry-run", options.dry_run, "Only show what would move");
}

void add_moves(CLI::App& broker, Session& session) {
  CLI::App& decommission = *broker.add_subcommand(
      "decommission",
      "Move all replicas off a broker and remove it from the voters; once it is stopped, unregister it");
  auto& leaving = bind(decommission, session, run_broker_decommission);
  add_id(decommission, "broker", leaving.broker, "Broker to remove");
  add_move_options(decommission, leaving);
  CLI::App& replace = *broker.add_subcommand("replace", "Move all replicas of a broker to another one");
  auto& replaced = bind(replace, session, run_broker_replace);
  add_id(replace, "broker", replaced.broker, "Broker to replace");
  add_id(replace, "successor", replaced.successor, "Broker that receives the replicas");
  add_move_options(replace, replaced);
}

void add_logs(CLI::App& broker, Session& session) {
  CLI::App& logs =
      *broker.add_subcommand("logs", "List the replicas of a broker, with their directories and sizes");
  add_id(logs, "broker", bind(logs, session, broker_logs, print_replica_logs).broker, "Broker ID");
  CLI::App& move =
      *broker.add_subcommand("move-log", "Move a replica to another log directory of its broker");
  auto& options = bind(move, session, broker_move_log, print_nothing<LogMove, BrokerMoveLogOptions>);
  add_id(move, "broker", options.broker, "Broker that has the replica");
  move.add_option("topic", options.topic, "Topic")->type_name("TOPIC")->required();
  move.add_option("partition", options.partition, "Partition")
      ->type_name("N")
      ->check(at_least(0))
      ->required();
  move.add_option("log-dir", options.log_dir, "One of the broker's log.dirs")->type_name("PATH")->required();
}

}  // namespace

void add_broker_commands(CLI::App& program, Session& session) {
  CLI::App& broker = *program.add_subcommand("broker", "List brokers, and take them in and out of service");
  broker.require_subcommand(1);
  bind(*broker.add_subcommand("list", "List all brokers, including stopped ones"), session, broker_list,
       print_brokers);
  add_can_stop(broker, session);
  add_drains(broker, session);
  add_moves(broker, session);
  add_logs(broker, session);
}

}  // namespace tributary::cli
