// With safe.shutdown.timeout.ms, SIGTERM takes no broker down that clients need, and still always ends it.
#include "scenarios/site.h"

namespace tributary::sim::daemon::safe_stop {
namespace {

void form(Site& site) {
  site.settings["safe.shutdown.timeout.ms"] = "10m";
  site.form();
  site.tool("topic create orders -p 3 --if-not-exists");
  site.wait_until_healthy();
}

void expect_waiting(Site& site, int node) {
  EVENTUALLY(has(site.attempt("cluster health").output, "keeps serving"));
  EXPECT(has(site.log(node), "keeps serving"));
  for (const int partition : {0, 1, 2}) site.produce("orders", Range{0, 10}, partition);
  EXPECT(site[node].runs());
}

void second_broker_waits_for_the_first(Site& site) {
  form(site);
  site.tool("topic create single -p 3 --replicas 1");
  site.stop({1});
  site.ask_to_stop(2);
  expect_waiting(site, 2);
  site.ask_to_stop(2);
  site.tool("topic create late --replicas 2");
  site.produce("late", Range{0, 10});
  site.start({1});
  EXPECT(site.exit_code(2) == 0);
  site.produce("orders", Range{10, 20});
  site.expect_records("orders", Range{0, 20});
}

void two_at_once_take_turns(Site& site) {
  form(site);
  for (const int node : {1, 2}) site.ask_to_stop(node);
  EVENTUALLY(site.running().size() < 3);
  const int first = site[1].runs() ? 2 : 1;
  expect_waiting(site, 3 - first);
  site.start({first});
  EXPECT(site.exit_code(3 - first) == 0);
}

void whole_cluster_stops(Site& site) {
  form(site);
  site.stop({1, 2, 3});
  site.form();
  site.stop({1});
  site.ask_to_stop(2);
  expect_waiting(site, 2);
  site.stop({2, 3});
}

void wait_has_a_limit_and_the_last_broker_has_none(Site& site) {
  site[2].settings["safe.shutdown.timeout.ms"] = "3s";
  form(site);
  site.kill({1});
  site.stop({2});
  EXPECT(has(site.log(2), "safe.shutdown.timeout.ms has expired"));
  site.stop({3});
}

const Subject kSubject("safe-stop", {SCENARIO(second_broker_waits_for_the_first),
                                     SCENARIO(two_at_once_take_turns), SCENARIO(whole_cluster_stops),
                                     SCENARIO(wait_has_a_limit_and_the_last_broker_has_none)});

}  // namespace
}  // namespace tributary::sim::daemon::safe_stop
