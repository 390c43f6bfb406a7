#include "scenarios/platform.h"

#include <fstream>

#include "scenarios/archived.h"
#include "tributary/base/build_version.h"

namespace tributary::sim::daemon {

Platform::Platform(Site& site, const Words& regions) : site_(site) {
  description = Json::parse(R"({
    "name": "ads", "image": "tributary", "artifacts": "https://artifacts.example",
    "secrets": "none",
    "links": [{"to": "central", "metadata_refresh_ms": 1000, "flows": [
      {"name": "wins", "topics": "bids", "mode": "gather", "into": "bids", "filter": "not value =~ \"loss\""},
      {"name": "whole", "topics": "orders", "mode": "mirror", "into": "{link}.{topic}"}]}]})");
  const std::string_view build = build_version();
  description["version"] = build.substr(0, build.find('+'));
  link()["from"] = regions;
  while (site.cluster.nodes.size() < 9) site.cluster.add_node("broker,controller", 1, true);
  Words names = regions;
  names.emplace_back("central");
  for (const std::string& name : names) {
    Words hosts, controllers;
    for (const int node : nodes(name)) {
      hosts.push_back(site[node].name());
      controllers.push_back(site[node].address(kControllerPort));
    }
    for (const int node : nodes(name)) {
      site[node].base_files = {fmt::format("out/config/regions/{}.yaml", name)};
      site[node].settings.insert(
          {{"controller.quorum.bootstrap.servers", fmt::to_string(fmt::join(controllers, ","))},
           {"inter.broker.listener.name", "CLIENTS"},
           {"network.threads", "2"},
           {"broker.rack", std::to_string(node % 3)}});
    }
    cluster(name) = {
        {"zones", {"0", "1", "2"}}, {"hosts", hosts}, {"topics", {{"bids", {{"partitions", 2}}}}}};
    if (name != "central") cluster(name)["topics"]["orders"] = {{"partitions", 1}};
  }
}

void Platform::use_archive(const std::string& hourly) {
  bucket().objects.set_page(1000);
  description["archive"] = {{"s3", {{"bucket", "backup"}}}, {"topics", ".*"}, {"interval.ms", 500}};
  if (!hourly.empty())
    cluster("central")["archive"]["hourly"] = {{"topics", hourly}, {"codec", "uncompressed"}};
}

void Platform::use_acls() const {
  site_.settings.insert(
      {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
       {"allow.everyone.if.no.acl.found", "true"},
       {"super.users", "User:node"},
       {"sasl.mechanism.controller.protocol", "PLAIN"},
       {"listener.name.controller.sasl.enabled.mechanisms", "PLAIN"},
       {"listener.name.controller.plain.sasl.jaas.config",
        R"(org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" )"
        R"(user_node="secret";)"}});
  site_.settings["listener.security.protocol.map"] = "CLIENTS:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT";
}

Ids Platform::nodes(const std::string& name) {
  return name == "central" ? Ids{4, 5, 6} : name == "us" ? Ids{7, 8, 9} : Ids{1, 2, 3};
}

Outcome Platform::run(const std::string& verb, const std::string& options, Nanos lifetime) const {
  std::ofstream("platform.yaml") << description.dump(1);
  return run_tool(words_of(fmt::format("tributary platform {} platform.yaml {}", verb, options)), {},
                  lifetime);
}

void Platform::render() const { EXPECT(says(run("render", "--dir out --force"), 0)); }

void Platform::begin() const {
  render();
  for (const auto& [name, fields] : description.at("clusters").items()) site_.start(nodes(name));
  EXPECT(says(run("status", "--wait 1m"), 0));
}

void Platform::start(const std::string& name) const {
  site_.start(nodes(name));
  at(name).wait_for_brokers(3);
  EVENTUALLY(at(name).attempt("cluster health --brokers-only --timeout 5s"));
}

void Platform::lose(const std::string& name) const {
  site_.kill(nodes(name));
  for (const int node : nodes(name)) site_[node].erase(site_[node].log_dirs);
}

void Platform::deploy(const std::string& name) const {
  site_.kill(nodes(name));
  start(name);
}

void Platform::deploy_unhealthy(const std::string& name) const {
  site_.kill(nodes(name));
  site_.start(nodes(name));
}

void Platform::start_empty(const std::string& name) const {
  lose(name);
  admit_all();
  site_.start(nodes(name));
  EVENTUALLY(at(name).attempt("topic describe bids --timeout 2s"));
}

Platform::Disks Platform::take_disks(const std::string& name) const {
  site_.kill(nodes(name));
  Disks disks;
  for (const int node : nodes(name)) disks.emplace(node, site_[node].back_up());
  return disks;
}

void Platform::start_with(const Disks& disks) const {
  for (const auto& [node, backup] : disks) {
    site_[node].restore(backup, site_[node].log_dirs);
    site_.start({node});
  }
}

void Platform::wait_until_archived(const std::string& name) const {
  os::sleep(2 * kSecond);
  EVENTUALLY(at(name).attempt("archive verify"));
}

Words Platform::values(const std::string& name, const std::string& topic) const {
  return sorted(
      lines_of(at(name).tool(R"(consume {} -o :end --read-committed -f %v\n --timeout 5s)", topic)));
}

}  // namespace tributary::sim::daemon
