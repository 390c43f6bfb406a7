// What goes wrong in a step. Each fault ends itself and starts the nodes again; the day then waits for
// health. Between two healthy moments only one machine loses data, as the manual promises.
#pragma once
#include <span>

#include "world/day.h"

namespace tributary::sim::daemon {

// Where a fault happens.
struct Scene {
  Day& day;
  Cluster& cluster;
  Dice& dice;

  Node& any_node() const { return *dice.pick(cluster.nodes); }
  // Most often the active controller.
  Node& important_node() const { return dice.one_in(2) ? day.active_controller(cluster) : any_node(); }
  Nodes all_but(const Node& node) const {
    Nodes others = cluster.nodes;
    std::erase(others, &node);
    return dice.some(others);
  }
  void expect_writes(Nanos limit = kStall) const { day.expect_writes(cluster, limit); }
  void expect_controller(Nanos limit = kStall) const { day.expect_controller(cluster, limit); }
  void recover() const { day.recover(cluster); }
};

struct Fault {
  std::string_view name;
  void (*happen)(const Scene&);
  bool (*is_possible)(const Plan&) = [](const Plan&) { return true; };
  // The chores that cannot go with it. An operator would not give these commands together.
  std::vector<Feature> excludes = {};
};

void turmoil(const Scene& at);
std::vector<Fault> faults_of_processes();
std::vector<Fault> faults_of_networks();
std::vector<Fault> faults_of_disks();
std::vector<Fault> faults_of_the_store();
std::vector<Fault> faults_of_commands();

}  // namespace tributary::sim::daemon
