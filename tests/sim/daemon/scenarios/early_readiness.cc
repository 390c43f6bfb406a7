// A restarted broker is not ready while DNS still has its old address, or while its replicas are behind.
#include "os/network.h"
#include "scenarios/site.h"

namespace tributary::sim::daemon::early_readiness {
namespace {

// Returns the entry in DNS by which broker 3 is known. It leads to a machine that is turned off, or is gone.
os::Machine& restart_with_stale_name(Site& site, bool is_gone = false) {
  static os::Machine entry{.name = "broker-3", .site = 1, .has_power = false};
  os::connect_machine(entry);
  const uint32_t nobody = std::exchange(entry.address, site[3].machine.address);
  site[3].settings["advertised.listeners"] = "CLIENTS://broker-3:9092";
  site.form();
  site.tool("topic create orders -p 3");
  site.stop({3});
  entry.address = nobody;
  if (is_gone) entry.name = "gone";
  site.start({3});
  return entry;
}

void wait_for_objections(Site& site) {
  EVENTUALLY(site.status(3) == 200 ||
             has(site.readiness(3), "cannot connect to this broker at broker-3:9092: 1, 2"));
  EXPECT(site.status(3) == 503);
}

void old_address(Site& site) {
  os::Machine& entry = restart_with_stale_name(site);
  wait_for_objections(site);
  site.via(1).attempt("topic elect --all");
  for (const Placement& one : site.via(1).partitions("orders")) EXPECT(!is_in(3, one.isr));
  for (const int partition : {0, 1, 2}) site.via(1).produce("orders", Range{0, 10}, partition);
  entry.address = site[3].machine.address;
  site.wait_until_ready({3});
  site.wait_until_healthy();
  EXPECT(!has(site.log(3), "starts anyway"));
}

void unknown_name_and_a_stop(Site& site) {
  restart_with_stale_name(site, true);
  wait_for_objections(site);
  site.stop({3});
  EXPECT(!has(site.log(3), "starts anyway"));
}

void end_of_patience(Site& site) {
  site.settings["broker.reachability.timeout.ms"] = "2000";
  restart_with_stale_name(site);
  site.wait_until_ready({3});
  EXPECT(has(site.log(3), "starts anyway, because broker.reachability.timeout.ms has expired"));
}

void replica_behind(Site& site) {
  site.form();
  site.tool("topic create orders -c leader.replication.throttled.replicas=*");
  for (const int node : {1, 2})
    site.tool("config set --broker {} leader.replication.throttled.rate=1000", node);
  site.stop({3});
  site.produce("orders", Range{0, 3000, 10'000});
  site.start({3});
  EVENTUALLY(has(site.readiness(3), "not in sync yet"));
  THROUGHOUT(2 * kSecond, site.status(3) == 503);
  site.stop({3});
  site[3].settings["readiness.catch.up.timeout.ms"] = "500";
  site.start({3});
  site.wait_until_ready({3});
  EXPECT(!is_in(3, site.partition("orders").isr));
}

const Subject kSubject("early-readiness", {SCENARIO(old_address), SCENARIO(unknown_name_and_a_stop),
                                           SCENARIO(end_of_patience), SCENARIO(replica_behind)});

}  // namespace
}  // namespace tributary::sim::daemon::early_readiness
