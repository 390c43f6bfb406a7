// How the clusters of a day come about. Settings that are not named here have their defaults.
#include <fstream>

#include "os/network.h"
#include "world/day.h"

namespace tributary::sim::daemon {

Day::Day(const Plan& own_plan) : plan(own_plan), dice(plan.seed) {
  applications.wall_offset = os::current_process().machine.wall_offset;
  os::connect_machine(applications);
  pace = dice.pick({400 * kMillisecond, kSecond, 2 * kSecond});
  archive_interval = has(Feature::kDefaultTimes) ? 5 * kMinute : 10 * kSecond;
  if (plan.features.has_links()) centre.emplace("centre", 2);
  lay_out(region, plan.layout);
  if (centre) lay_out(*centre, Layout::kThree);
}

std::vector<Cluster*> Day::clusters() {
  return centre ? std::vector{&region, &*centre} : std::vector{&region};
}

void Day::lay_out(Cluster& cluster, Layout layout) {
  const size_t brokers = layout == Layout::kFive ? 2 : layout == Layout::kApart ? 4 : 0;
  for (size_t i = 0; i < 3 + brokers; ++i) {
    const char* roles = i >= 3 ? "broker" : layout == Layout::kApart ? "controller" : "broker,controller";
    cluster.add_node(roles, has(Feature::kTwoDisks) ? 2 : 1, !has(Feature::kNoNodeIds));
  }
}

void Day::configure(Cluster& cluster) {
  Settings& settings = cluster.settings;
  settings.insert({{"region", cluster.name},
                   {"rack.discovery", "never"},
                   {"controller.listener.names", "CONTROLLER"},
                   {"inter.broker.listener.name", "CLIENTS"},
                   {"listener.security.protocol.map", "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"},
                   {"admin.listen", fmt::format("0.0.0.0:{}", kAdminPort)},
                   {"admin.users.operate", "admin:admin-secret"},
                   {"default.replication.factor", "3"},
                   {"min.insync.replicas", "2"}});
  if (has(Feature::kTls)) cluster.close();
  if (has(Feature::kMovingShards)) settings["network.threads.sharing"] = "random";
  if (has(Feature::kSchemas))
    settings.insert({{"schema.registry.listen", "0.0.0.0:8081"},
                     {"schema.registry.id.range", &cluster == &region ? "0" : "1"}});
  if (has(Feature::kFlush)) settings["log.flush.interval.messages"] = "1";
  if (!has(Feature::kDefaultTimes)) settings["log.retention.check.interval.ms"] = "4000";
  // A mirror must go by the default of its source.
  if (centre && plan.seed % 2 == 0)
    settings["log.retention.ms"] = &cluster == &region ? "2592000000" : "20000";
  if (!plan.features.has_archive()) return;
  settings["tributary.archive.s3.bucket"] = "archive";
  settings["tributary.archive.topics"] =
      "orders,table,clicks,history,customers,brief,doomed,__consumer_offsets";
  if (!has(Feature::kDefaultTimes))
    settings["tributary.archive.interval.ms"] = std::to_string(archive_interval / kMillisecond);
  if (has(Feature::kTables)) settings["tributary.table.snapshot.retention.ms"] = "60000";
  if (has(Feature::kHourlyFiles))
    settings["tributary.archive.hourly.topics"] = "orders,table,clicks,history,customers";
}

// The steps of docs/operate/clusters.md, "Turn a single broker into a cluster".
void Day::run_alone() {
  Node& first = *region.nodes.front();
  const Settings own = first.settings;
  const std::string roles = std::exchange(first.roles, "");
  for (const char* name : {"controller.quorum.bootstrap.servers", "controller.listener.names",
                           "default.replication.factor", "min.insync.replicas"})
    first.settings[name] = "";
  first.start();
  insist(region, "topic create probe -p 3 -c retention.ms=-1 --if-not-exists");
  first.stop();
  first.settings = own;
  first.roles = roles;
  first.start();
  insist(region, "topic list");
}

void Day::admit_applications(const Cluster& cluster) {
  std::ofstream("app.password") << "app-secret\n";
  insist(cluster, "user create app --mechanism SCRAM-SHA-256 --new-password-file app.password");
  insist(cluster, "acl add User:app -o all -t * -g * --transactional-id *");
}

void Day::create_link(const std::string& name, const Json& flow) const {
  Json link = {{"bootstrap", Json::array()},
               {"flows", flow.is_array() ? flow : Json::array({flow})},
               {"groups", {"classic", "consumer", "streams"}}};
  for (const Node* node : region.brokers()) link["bootstrap"].push_back(node->address(kClientPort));
  if (has(Feature::kTls)) link["credentials"] = "admin";
  std::ofstream(name + ".json") << link;
  insist(*centre, "link create {0} --file {0}.json", name);
}

void Day::found_clusters() {
  if (has(Feature::kTls)) {
    Words names;
    for (const Cluster* cluster : clusters()) {
      for (const Node* node : cluster->nodes) names.push_back(node->name());
      names.push_back(cluster->name + "-spare");
    }
    const Outcome made =
        run_tool(words_of(fmt::format("tributary tls init --dir tls --node node={}", fmt::join(names, ","))));
    if (!made) found("failed command", "tls init: {}", made.complaint());
  }
  for (Cluster* cluster : clusters()) configure(*cluster);
  if (plan.layout == Layout::kGrown) run_alone();
  for (const Cluster* cluster : clusters()) {
    for (Node* node : dice.some(cluster->nodes)) {
      if (!node->runs()) node->start();
      dice.wait_up_to(300 * kMillisecond);
    }
  }
  for (Cluster* cluster : clusters()) {
    eventually("no recovery", [&] {
      const auto known = cluster->metadata();
      return known && known->brokers.size() == cluster->brokers().size() ? "" : "not all brokers have joined";
    });
    insist(*cluster, "topic create probe -p 3 -c retention.ms=-1 --if-not-exists");
    if (cluster == &region && plan.layout == Layout::kGrown)
      insist(region, "topic reassign --all --replicas 3 --wait");
    recover(*cluster);
    if (has(Feature::kTls)) admit_applications(*cluster);
  }
}

}  // namespace tributary::sim::daemon
