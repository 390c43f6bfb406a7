#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "brokers.h"
#include "cluster_verbs.h"
#include "configs.h"
#include "health.h"
#include "quorum_facts.h"
#include "tributary/base/parse_number.h"
#include "tributary/base/time_text.h"
#include "tributary/wire/messages/list_groups.h"

namespace tributary::cli {
namespace {

constexpr const char* kMinIsr = "min.insync.replicas";
// Without an active controller brokers answer late. An election takes less than this.
constexpr std::chrono::seconds kControllerPatience{5};

struct Health {
  size_t alive = 0;  // brokers
  std::vector<int32_t> offline_brokers;
  std::vector<PartitionHealth> partitions;  // only those that are not healthy
  Racks racks;
  std::vector<LogDir> log_dirs;                   // all of them
  std::vector<int32_t> failed_coordinators;       // brokers that cannot serve all their consumer groups
  std::map<int32_t, std::string> silent_brokers;  // did not tell about themselves, and why
  std::optional<int32_t> controller;              // the active one, if it is known
  std::string controller_fault;                   // why none is known to be active; empty if all is well

  size_t count(PartitionState state) const {
    return static_cast<size_t>(std::ranges::count(partitions, state, &PartitionHealth::state));
  }
  size_t full() const { return static_cast<size_t>(std::ranges::count_if(log_dirs, &LogDir::full)); }
  size_t offline() const { return static_cast<size_t>(std::ranges::count(log_dirs, false, &LogDir::online)); }
};

Result<MinInsyncReplicas> min_insync_replicas(Session& session, const Metadata& metadata) {
  std::vector<ConfigResource> topics;
  topics.reserve(metadata.topics.size());
  for (const TopicInfo& topic : metadata.topics) topics.push_back({ConfigResource::Type::kTopic, topic.name});
  if (topics.empty()) return MinInsyncReplicas();
  TRIBUTARY_ASSIGN(const auto lists, describe_configs(session, topics, {kMinIsr}));
  MinInsyncReplicas needed;
  for (size_t i = 0; i < topics.size(); ++i) {
    for (const ConfigEntry& entry : lists[i])
      if (entry.name == kMinIsr)
        needed[topics[i].name] = parse_number<size_t>(entry.value.value_or("")).value_or(1);
  }
  return needed;
}

Status add_log_dirs(Cluster& cluster, int32_t broker, Health& health) {
  wire::DescribeLogDirsRequest request;
  request.topics.emplace();  // asks for no partitions
  TRIBUTARY_ASSIGN(const auto answer, cluster.ask<wire::DescribeLogDirsResponse>(broker, request));
  for (const auto& found : answer->results) health.log_dirs.push_back(to_log_dir(broker, found));
  return {};
}

// Asks for groups that hardly exist, because only the error counts.
Status add_coordinator(Cluster& cluster, int32_t broker, Health& health) {
  wire::ListGroupsRequest request;
  request.states_filter = {"Dead"};
  request.types_filter = {"share"};
  const auto answer = cluster.ask<wire::ListGroupsResponse>(broker, request);
  if (!answer) return answer.error().code == Errc::kUnsupported ? Status{} : tl::unexpected(answer.error());
  if ((*answer)->error_code != wire::ErrorCode::kNone) health.failed_coordinators.push_back(broker);
  return {};
}

void add_brokers(Cluster& cluster, const Metadata& metadata, Health& health) {
  for (const BrokerInfo& broker : metadata.brokers) {
    Status told = add_log_dirs(cluster, broker.id, health);
    if (told) told = add_coordinator(cluster, broker.id, health);
    if (!told) health.silent_brokers[broker.id] = told.error().message;
  }
}

Status add_controller(Cluster& cluster, Health& health) {
  TRIBUTARY_ASSIGN(const bool served, cluster.serves(wire::ApiKey::kDescribeQuorum));
  if (!served) return {};
  Cluster impatient = cluster.with_timeout(kControllerPatience);
  const auto quorum = ask_quorum(impatient);
  if (quorum && quorum->log().leader_id >= 0) {
    health.controller = quorum->log().leader_id;
  } else if (quorum || quorum.error().code == Errc::kIo) {
    health.controller_fault = quorum ? "the broker that was asked cannot reach one" : quorum.error().message;
  } else if (quorum.error().code == Errc::kCancelled) {
    return tl::unexpected(quorum.error());
  }
  return {};
}

std::string_view state_of(const LogDir& log_dir) {
  if (!log_dir.online) return "OFFLINE";
  return log_dir.full() ? "FULL" : "ONLINE";
}

Json bytes_json(int64_t bytes) { return bytes < 0 ? Json(nullptr) : Json(bytes); }

Json to_json(const Health& health, bool healthy) {
  Json json = {{"healthy", healthy},
               {"brokers", health.alive},
               {"controller", health.controller ? Json(*health.controller) : Json(nullptr)},
               {"partitions", Json::array()},
               {"offline_brokers", health.offline_brokers},
               {"failed_coordinators", health.failed_coordinators},
               {"lost_racks", health.racks.lost},
               {"spare_racks", health.racks.spare ? Json(*health.racks.spare) : Json(nullptr)},
               {"log_dirs", Json::array()}};
  for (const PartitionHealth& partition : health.partitions) {
    json["partitions"].push_back({{"topic", partition.topic},
                                  {"partition", partition.partition},
                                  {"state", name_of(partition.state)}});
  }
  for (const LogDir& log_dir : health.log_dirs) {
    json["log_dirs"].push_back({{"broker", log_dir.broker},
                                {"path", log_dir.path},
                                {"state", state_of(log_dir)},
                                {"total_bytes", bytes_json(log_dir.total_bytes)},
                                {"usable_bytes", bytes_json(log_dir.usable_bytes)}});
  }
  return json;
}

void print_tables(Output& out, const Health& health, bool healthy) {
  const auto list = [](const auto& items) {
    return items.empty() ? "-" : fmt::format("{}", fmt::join(items, ","));
  };
  const auto count = [&](PartitionState state) { return std::to_string(health.count(state)); };
  out.print(to_lines({{"HEALTHY", healthy ? "true" : "false"},
                      {"BROKERS", std::to_string(health.alive)},
                      {"CONTROLLER", health.controller ? std::to_string(*health.controller) : "-"},
                      {"OFFLINE-BROKERS", list(health.offline_brokers)},
                      {"FAILED-COORDINATORS", list(health.failed_coordinators)},
                      {"LOST-RACKS", list(health.racks.lost)},
                      {"SPARE-RACKS", health.racks.spare ? std::to_string(*health.racks.spare) : "-"},
                      {"LEADERLESS", count(PartitionState::kLeaderless)},
                      {"UNDER-MIN-ISR", count(PartitionState::kUnderMinIsr)},
                      {"UNDER-REPLICATED", count(PartitionState::kUnderReplicated)}}));
  if (!health.partitions.empty()) {
    out.print("\n");
    Table table({"TOPIC", "PARTITION", "STATE"});
    for (const PartitionHealth& partition : health.partitions)
      table.add(
          {partition.topic, std::to_string(partition.partition), std::string(name_of(partition.state))});
    out.print(table);
  }
  if (health.full() + health.offline() == 0) return;
  out.print("\n");
  Table table({"BROKER", "LOG-DIR", "STATE"});
  for (const LogDir& log_dir : health.log_dirs) {
    if (log_dir.full() || !log_dir.online)
      table.add({std::to_string(log_dir.broker), log_dir.path, std::string(state_of(log_dir))});
  }
  out.print(table);
}

// Lists what clients notice, the worst first.
std::string faults_of(const Health& health) {
  std::vector<std::string> faults;
  if (!health.controller_fault.empty())
    faults.push_back(fmt::format("no active controller ({})", health.controller_fault));
  const auto add = [&](size_t count, std::string_view what) {
    if (count > 0) faults.push_back(fmt::format("{}: {}", what, count));
  };
  add(health.count(PartitionState::kLeaderless), "partitions without a leader");
  add(health.count(PartitionState::kUnderMinIsr), "partitions that refuse writes with acks=all");
  add(health.full(), "full log directories");
  add(health.offline(), "offline log directories");
  add(health.failed_coordinators.size(), "brokers that cannot serve their consumer groups");
  add(health.count(PartitionState::kUnderReplicated), "under-replicated partitions");
  return fmt::format("{}", fmt::join(faults, ", "));
}

Result<Health> check(Session& session) {
  Cluster& cluster = session.cluster();
  TRIBUTARY_ASSIGN(const Metadata metadata, cluster.metadata(std::nullopt));
  TRIBUTARY_ASSIGN(const MinInsyncReplicas needed, min_insync_replicas(session, metadata));
  TRIBUTARY_ASSIGN(const auto brokers, registered_brokers(cluster, metadata));
  Health health;
  health.alive = metadata.brokers.size();
  health.partitions = check_partitions(metadata, needed);
  health.racks = check_racks(metadata, brokers, needed);
  add_brokers(cluster, metadata, health);
  TRIBUTARY_TRY(add_controller(cluster, health));
  for (const RegisteredBroker& broker : brokers) {
    if (!broker.alive) health.offline_brokers.push_back(broker.id);
  }
  return health;
}

bool is_healthy(const Result<Health>& health) {
  return health && faults_of(*health).empty() && health->silent_brokers.empty();
}

// Checks again until all is well. Brokers that start or stop meanwhile may be out of reach.
Result<Health> wait_for_health(Session& session, std::chrono::milliseconds at_most) {
  const Deadline end = std::chrono::steady_clock::now() + at_most;
  for (;;) {
    auto health = check(session);
    const bool interrupted = !health && health.error().code == Errc::kCancelled;
    if (is_healthy(health) || interrupted || !Cluster::pause(end)) return health;
  }
}

}  // namespace

Status cluster_health(Session& session, const ClusterHealthOptions& options) {
  std::chrono::milliseconds wait{0};
  if (!options.wait.empty()) {
    TRIBUTARY_ASSIGN(wait, parse_duration(options.wait));
  }
  const auto health = wait_for_health(session, wait);
  if (!health) return tl::unexpected(health.error());
  const bool healthy = is_healthy(health);
  if (session.out.json()) {
    session.out.print_json(to_json(*health, healthy));
  } else {
    print_tables(session.out, *health, healthy);
  }
  for (const auto& [broker, reason] : health->silent_brokers)
    session.out.failure(fmt::format("broker {}", broker), reason);
  if (const std::string faults = faults_of(*health); !faults.empty()) session.out.failure("cluster", faults);
  return {};
}

}  // namespace tributary::cli
