// A description, and clusters of three nodes that run its rendered files: `eu` on the nodes 1 to 3, `central`
// on 4 to 6, and `us` on 7 to 9.
#pragma once
#include "scenarios/site.h"

namespace tributary::sim::daemon {

class Platform {
 public:
  // Each region has `bids` with two partitions and `orders` with one. The centre gathers the bids whose
  // values have no "loss" into its `bids`, and mirrors the orders as REGION.orders.
  explicit Platform(Site& site, const Words& regions = {"eu"});

  Json& cluster(const std::string& name) { return description["clusters"][name]; }
  Json& link() { return description["links"][0]; }
  // All topics, twice a second. The centre also makes hourly files of those that match `hourly`.
  void use_archive(const std::string& hourly = "");
  // Clients and links are anonymous, and may do everything until a resource has ACLs.
  void use_acls() const;

  static Ids nodes(const std::string& name);
  Operator at(const std::string& name) const { return site_.via(nodes(name)); }
  // Writes the description, and runs `tributary platform VERB platform.yaml OPTIONS`.
  Outcome run(const std::string& verb, const std::string& options = "", Nanos lifetime = os::kNever) const;
  void render() const;  // with --force

  void begin() const;  // renders, starts all clusters, and waits until `platform status` is content
  void start(const std::string& name) const;             // waits until it is healthy
  void lose(const std::string& name) const;              // all its disks
  void deploy(const std::string& name) const;            // kills it, and starts it with the rendered files
  void deploy_unhealthy(const std::string& name) const;  // the same, but it does not wait
  void start_empty(const std::string& name) const;       // loses it first; the store admits all again
  using Disks = std::map<int, Node::Backup>;             // by node
  Disks take_disks(const std::string& name) const;       // kills it, and copies them
  void start_with(const Disks& disks) const;             // does not wait
  std::string id_of(const std::string& name) const { return at(name).json("cluster info").at("cluster_id"); }
  void wait_until_archived(const std::string& name) const;
  // The committed values in all partitions, sorted.
  Words values(const std::string& name, const std::string& topic) const;

  Json description;

 private:
  Site& site_;
};

}  // namespace tributary::sim::daemon
