#include "controller/controller_service.h"

#include <future>
#include "cluster/node_listeners.h"
#include "controller/quorum_node.h"
#include "controller/quorum_settings.h"
#include "security/node_users.h"
#include "tributary/control/access_rules.h"
#include "tributary/control/adoption.h"
#include "tributary/control/inodes.h"

namespace tributary::broker {

namespace {

void stand_alone(const NodeStart& start, QuorumNodeOptions& options) {
  options.raft.founders = {options.raft.self};
  options.all_directories_readable = start.directories.unreadable.empty();
  const auto count_inodes = [start](uint64_t partitions) {
    return control::count_inodes(start.fs, config::log_dirs(start.values), partitions);
  };
  options.controller.single_node = {start.directories.ids, count_inodes};
}

Status find_other_voters(const NodeStart& start, QuorumNodeOptions& options) {
  options.raft.listener = start.listeners.configured().controller.front();
  TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(start.values));
  options.raft.bootstrap = seeds.look_up().servers;
  TRIBUTARY_ASSIGN(const auto founded, quorum::read_founding_set(start.fs, start.directories.metadata_path));
  if (founded) options.raft.founders = founded->founders;
  options.raft.knows_quorum = quorum::was_founded(start.fs, start.directories.metadata_path);
  options.voters = config::quorum_size(start.values);
  return {};
}

}  // namespace

Result<NodeIdentity> ControllerService::find_cluster(const NodeStart& start, const std::string& metadata_path,
                                                     const NodeIdentity& configured) {
  if (!config::has_role(start.values, "controller") && !configured.cluster_id.empty() &&
      raw(configured.node_id) >= 0)
    return configured;
  quorum::FoundingOptions options;
  options.fs = &start.fs;
  options.directory = metadata_path;
  options.self = {configured.node_id, configured.metadata_id, {}};
  if (!configured.cluster_id.empty()) options.cluster_id = configured.cluster_id;
  options.random = &start.random;
  TRIBUTARY_ASSIGN(const auto found, founding.run(node, start.listeners.configured(), std::move(options)));
  spdlog::info("this is node {} of {} cluster {}", raw(found.self.id),
               found.founders.empty() ? "the existing" : "the new", found.cluster_id);
  return NodeIdentity{found.cluster_id, found.self.id, found.self.directory_id};
}

Result<std::unique_ptr<MetadataSource>> ControllerService::make_voter(const NodeStart& start) {
  QuorumNodeOptions options;
  options.raft = raft_options(start.values);
  options.raft.store.fs = &start.fs;
  options.raft.store.log_dir = start.directories.metadata_path;
  options.raft.store.now = node.clock.wall_ms();
  options.raft.self = {node.node_id, start.directories.metadata_id, start.listeners.controller_endpoints()};
  options.raft.cluster_id = options.controller.cluster_id = node.cluster_id;
  if (node.is_single_node) {
    stand_alone(start, options);
  } else {
    TRIBUTARY_TRY(find_other_voters(start, options));
  }
  options.rack = node.rack;
  options.inter_broker_listener = start.listeners.configured().inter_broker;
  options.to_brokers = node.to_brokers;
  options.protocol = start.listeners.configured().controller_protocol;
  options.raft.random = options.controller.random = &start.random;
  options.controller.node_id = node.node_id;
  options.controller.values = node.values;
  options.controller.replace_after_ms = start.values.get_long("lost.broker.replacement.delay.ms");
  options.controller.replay = {control::accepts_rules(start.values)};
  options.access_control = node.access_control.get();
  options.controller.read_bootstrap = [start] {
    return control::read_formatted_records(start.fs, start.directories.metadata_path)
        .and_then([&](auto records) { return with_initial_users(std::move(records), start.values); });
  };
  options.controller.on_note = [](const std::string& note) { spdlog::info("controller: {}", note); };
  options.controller.on_warning = [](std::string_view warning) { spdlog::warn("controller: {}", warning); };
  auto voter = std::make_unique<QuorumNode>(node.controllers(), std::move(options), node.clock);
  quorum_node = voter.get();
  return voter;
}

void ControllerService::hand_over() {
  if (quorum_node == nullptr) return;
  auto done = std::make_shared<std::promise<void>>();
  net::post(node.control, [this, done] { quorum_node->hand_over([done] { done->set_value(); }); });
  done->get_future().wait();
}

}  // namespace tributary::broker
