#include "world/day.h"

#include "os/network.h"
#include "world/replica.h"
#include "world/requests.h"

namespace tributary::sim::daemon {
namespace {

constexpr Nanos kLongestCommand = 20 * kMinute;

Nanos pause_after(Nanos waited) { return std::clamp(waited / 3, 200 * kMillisecond, 20 * kSecond); }

void check_voters(const Cluster& cluster, const Nodes& dead) {
  const Outcome quorum = cluster.tool("quorum describe --timeout 5s --output json");
  if (!quorum) return;
  size_t voters = 0;
  for (const Json all = quorum.json(); const Json& voter : all["nodes"]) {
    if (voter["role"] != "LEADER" && voter["role"] != "VOTER") continue;
    const Node* node = cluster.node_with_id(voter["id"]);
    if (node == nullptr || std::ranges::count(dead, node) > 0)
      found("health lies", "healthy, but voter {} is dead", voter["id"].dump());
    if (!node->is_controller())
      found("health lies", "healthy, but the voter {} does not run as a controller", node->name());
    if (voter["directory_id"] != Json(node->stored("directory.id")))
      found("health lies", "healthy, but the disk of {} has no vote", node->name());
    ++voters;
  }
  if (voters < 3) found("health lies", "healthy, but only {} nodes vote", voters);
}

// After "healthy" an operator may take any one machine away, with its disk. A replica that is being added or
// removed does not count.
void check_replicas(const Cluster& cluster, const Nodes& dead, const Ends& acknowledged,
                    const client::Metadata& before) {
  const auto after = cluster.metadata();
  for (const auto& [partition, end] : acknowledged) {
    const auto replicas_in = [&partition](const client::Metadata& metadata) {
      const client::TopicInfo* topic = metadata.find(partition.first);
      return topic != nullptr && topic->find(partition.second) != nullptr
                 ? topic->find(partition.second)->replicas
                 : std::vector<int32_t>();
    };
    if (!after || replicas_in(*after) != replicas_in(before) || replicas_in(before).size() != 3) continue;
    for (const int32_t id : replicas_in(before)) {
      const Node* node = cluster.node_with_id(id);
      if (node == nullptr || std::ranges::count(dead, node) > 0)
        found("health lies", "healthy, but broker {}, a replica of {}, is dead", id, partition);
      if (const Replica replica = read_replica(*node, partition); replica.end < end && !replica.is_changing)
        found("health lies", "healthy, but {} ends at {} on {}, and {} was acknowledged", partition,
              replica.end, node->name(), end);
    }
  }
}

}  // namespace

void Day::within(Nanos limit, std::string_view kind, const Look& look) {
  for (const Nanos began = os::now();; os::sleep(pause_after(os::now() - began))) {
    const bool is_last = os::now() > began + limit;
    const Complaint complaint = look();
    if (complaint.empty()) return;
    if (is_last) found(kind, "after {} s: {}", limit / kSecond, complaint);
  }
}

void Day::eventually(std::string_view kind, const Look& look, Nanos limit) const {
  for (const Nanos began = os::now();; os::sleep(pause_after(os::now() - began))) {
    const bool is_last =
        os::now() > (is_calm ? std::max(began, calm_since) : began + kLongestCommand) + limit;
    const Complaint complaint = look();
    if (complaint.empty()) return;
    if (is_last) found(kind, "after {} s: {}", limit / kSecond, complaint);
  }
}

Outcome Day::insist_on(const Cluster& cluster, const std::string& line) const {
  Outcome outcome;
  eventually("failed command", [&] {
    outcome = run_tool(cluster.command(line), {}, kLongestCommand);
    if (outcome.code < 0) found("no way out", "tributary {} does not end: {}", line, outcome.errors);
    return outcome ? "" : fmt::format("tributary {}: {}", line, outcome.complaint());
  });
  return outcome;
}

void Day::expect_writes(const Cluster& cluster, Nanos limit) const {
  std::set<int32_t> left = {0, 1, 2};
  within(limit, "stalled", [&] {
    client::Cluster client = cluster.connect(3 * kSecond);
    const auto known = client.metadata(Words{"probe"});
    if (!known) return known.error().message;
    for (const client::PartitionInfo& one : known->topics.at(0).partitions) {
      if (left.contains(one.index) &&
          produce(client, one.leader, {"probe", one.index}, filler_batch()).error == ErrorCode::kNone)
        left.erase(one.index);
    }
    return left.empty() ? ""
                        : fmt::format("the partitions {} of probe in {} take no records", left, cluster.name);
  });
}

void Day::expect_controller(const Cluster& cluster, Nanos limit) const {
  within(limit, "stalled", [&] {
    return cluster
        .tool("config set --topic probe retention.ms={} --timeout 5s",
              1'000'000'000 + os::now() / kMillisecond)
        .complaint();
  });
}

Complaint Day::ask_health(Cluster& cluster, const Nodes& dead) {
  const Ends acknowledged = &cluster == &region && !has_failed_over ? ledger.ends() : Ends();
  const auto before = cluster.metadata();
  if (const Outcome health = cluster.tool("cluster health --timeout 5s"); !health) return health.complaint();
  check_voters(cluster, dead);
  if (before) check_replicas(cluster, dead, acknowledged, *before);
  return {};
}

// A node whose disk is damaged may refuse to start. The manual then says to start it with an empty one.
void Day::keep_running(Cluster& cluster, Node& node) {
  if (node.runs()) return;
  if (&node != cluster.damaged)
    found("crash", "{} has ended with {}: {}", node.name(), *node.process->exit_code, node.process->errors);
  say("{} refuses to start: {}", node.name(), node.process->errors);
  cluster.damaged = nullptr;
  node.erase(node.log_dirs);
  node.start();
}

// An empty node without node.id has a new id. The manual says how to spare it the wait of ten minutes.
Complaint Day::replace_lost_brokers(Cluster& cluster) {
  const Outcome listed = cluster.tool("broker list --timeout 5s --output json");
  if (!listed) return listed.complaint();
  for (const Json& broker : listed.json()) {
    if (cluster.node_with_id(broker["id"]) != nullptr) continue;
    const Node* heir = *std::ranges::find(cluster.nodes, broker["host"].get<std::string>(), &Node::name);
    if (heir->id() < 0) return heir->name() + " has no id yet";
    const int lost = broker["id"];
    Outcome done = run_tool(cluster.command(fmt::format("broker replace {} {} --wait", lost, heir->id())), {},
                            kRecovery);
    if (done) done = cluster.tool("broker decommission {}", lost);
    if (!done) return done.complaint();
  }
  return {};
}

void Day::recover(Cluster& cluster) {
  within(kRecovery, "no recovery", [&] {
    for (Node* node : cluster.nodes) keep_running(cluster, *node);
    if (Complaint lost = has(Feature::kNoNodeIds) ? replace_lost_brokers(cluster) : ""; !lost.empty())
      return lost;
    for (const Node* node : cluster.nodes) {
      if (const Outcome ready = cluster.http(*node, "/readyz"); !ready) return ready.complaint();
    }
    return ask_health(cluster);
  });
  say("{} is healthy", cluster.name);
  cluster.damaged = nullptr;
}

Node& Day::active_controller(const Cluster& cluster) const {
  Node* active = nullptr;
  within(kRecovery, "stalled", [&] {
    const Outcome quorum = cluster.tool("quorum describe --timeout 5s --output json");
    if (quorum) active = cluster.node_with_id(quorum.json().value("leader", -1));
    return active != nullptr ? "" : "there is no active controller: " + quorum.complaint();
  });
  return *active;
}

client::Metadata Day::metadata(const Cluster& cluster) const {
  Result<client::Metadata> known;
  eventually("stalled", [&] { return (known = cluster.metadata()) ? "" : known.error().message; });
  return *known;
}

}  // namespace tributary::sim::daemon
