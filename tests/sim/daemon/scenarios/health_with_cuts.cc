// `cluster health`, `broker can-stop` and /readyz see a cut in the network before the next node is stopped.
#include "os/network.h"
#include "scenarios/site.h"

namespace tributary::sim::daemon::health_with_cuts {
namespace {

// They are only controllers, and both still follow the active one. So nothing passes between them.
void voters_lose_each_other(Site& site) {
  site.separate({1, 2, 3}, {4});
  site.settings["default.replication.factor"] = site.settings["min.insync.replicas"] = "1";
  site.form({1, 2, 3, 4});
  const int active = site.controller();
  const auto [one, other] = others(active);
  site.cut(one, other);
  says(site.attempt("broker can-stop {}", active), 1, {"cannot connect to controller"});
  const Json problems = site.json("cluster health").at("problems");
  EXPECT(problems.size() == 1 && problems[0].at("kind") == "network_cut");
  site.tool("broker can-stop {}", one);
  os::heal_network();
  site.tool("broker can-stop {} --wait 30s", active);
}

void brokers_lose_each_other(Site& site) {
  site.separate({4}, {1, 2, 3});
  site.form({1, 2, 3, 4});
  site.tool("topic create orders");
  site.place("orders", {1, 2, 3});
  site.cut(2, 3);
  EXPECT(site.json("broker can-stop 1").at("partitions") ==
         Json::parse(R"([{"topic": "orders", "partition": 0, "state": "UNDER-MIN-ISR"}])"));
  site.tool("broker can-stop 2");
}

void isolate(Site& site, int alone) {
  site.tool("topic create orders");
  site.wait_until_ready({alone});
  Ids rest = site.running();
  std::erase(rest, alone);
  for (const int node : rest) {
    site.cut(alone, node);
    site.cut(node, alone);
  }
  WITHIN(20 * kSecond, site.status(alone) == 503);
  site.wait_until_ready(rest);
  os::heal_network();
  site.wait_until_ready({alone});
  EXPECT(is_in(alone, site.via(alone).partition("orders").isr));
}

void isolated_node_is_not_ready(Site& site) {
  site.form();
  isolate(site, site.controller());
}

void isolated_broker_is_not_ready(Site& site) {
  site.separate({4}, {1, 2, 3});
  site.form({1, 2, 3, 4});
  isolate(site, 1);
}

const Subject kSubject("health-with-cuts",
                       {SCENARIO(voters_lose_each_other), SCENARIO(brokers_lose_each_other),
                        SCENARIO(isolated_node_is_not_ready), SCENARIO(isolated_broker_is_not_ready)});

}  // namespace
}  // namespace tributary::sim::daemon::health_with_cuts
