// `cluster health`, `broker can-stop` and the probes never say "go on" when that would stop the cluster, and
// name what holds a node up.
#include <fstream>
#include "scenarios/site.h"

namespace tributary::sim::daemon::health {
namespace {

// The text of each kind.
Settings problems(Site& site, const char* severity) {
  Settings all;
  for (const Json health = site.json("cluster health --timeout 5s");
       const Json& one : health.at("problems")) {
    if (one.at("severity") == severity) all[one.at("kind")] = one.at("text");
  }
  return all;
}

bool can_stop(Site& site, int node) {
  return site.attempt("broker can-stop {} --timeout 5s", node).code == 0;
}

void dead_controller_of_its_own(Site& site) {
  site.separate({1, 2, 3}, {4});
  site.settings["default.replication.factor"] = site.settings["min.insync.replicas"] = "1";
  site.form({1, 2, 3, 4});
  EXPECT(problems(site, "WARNING").empty());
  EXPECT(site.status(4, "/servingz") == 200 && site.status(1, "/servingz") == 503);
  const int leader = site.controller();
  const auto [dead, other] = others(leader);
  EXPECT(can_stop(site, other));
  site.kill({dead});
  EXPECT(!site.is_healthy());
  const Outcome answer = site.cluster.http(site[4], fmt::format("/v1/brokers/{}/can-stop", other));
  const Json voters = answer.json().at("voters");
  EXPECT(answer.code == 409 && voters.size() == 1 && voters[0].at("id") == dead);
  EXPECT(has(site.attempt("broker can-stop {}", other).errors, fmt::format("controller {}: ", other)));
  EXPECT(can_stop(site, dead));
  site.kill({other});
  EVENTUALLY(site.status(4, "/servingz") == 503);
  WITHIN(20 * kSecond, site.status(leader) == 503);
  // Nobody has fenced the broker, so it keeps its readers.
  EXPECT(site.status(4) == 200 && has(site.readiness(4), "no controller responds"));
}

void disks_swapped_one_after_another(Site& site) {
  site.form();
  site.tool("topic create orders");
  site.produce("orders", Range{0, 100});
  for (const int node : {1, 2, 3}) {
    site.tool("broker can-stop {} --wait 50s", node);
    site.stop({node});
    EXPECT(!site.json("broker can-stop {}", node % 3 + 1).at("partitions").empty());
    site.files(node).wipe();
    site.start({node});
  }
  site.wait_until_healthy();
  site.expect_records("orders", Range{0, 100});
}

void too_few_brokers(Site& site) {
  site[3].roles = "controller";
  site.start({1});
  site.wait_until_ready({1});  // a founder that waits
  EXPECT(site.status(1, "/servingz") == 503);
  site.start({2, 3});
  site.wait_for_brokers(2);
  EXPECT(problems(site, "UNHEALTHY").contains("too_few_brokers"));
  site.make_brokers({4});
  site.form({4});
}

void one_address_for_two_brokers(Site& site) {
  site[3].settings["advertised.listeners"] = "CLIENTS://" + site.address(2);
  site.start({1, 2, 3});
  EVENTUALLY(problems(site, "UNHEALTHY").contains("wrong_address"));
  EVENTUALLY(has(site.log(2), "advertise the same address"));
  site.stop({3});
  site[3].settings.erase("advertised.listeners");
  site.form({3});
  EVENTUALLY(problems(site, "WARNING").empty());
}

void what_takes_space(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "500";
  site.form();
  site.tool("topic create ahead -c message.timestamp.after.max.ms={}", INT64_MAX);
  site.feed("4102444800000 in the year 2100\n").tool(R"(produce ahead -f '%d %v\n')");
  EVENTUALLY(has(problems(site, "WARNING")["future_timestamp"], "ahead-0"));
  site.files(2).make_folder("empty-0.0123456789abcdef0123456789abcdef-stray");
  site.files(2).write("gone-0.0123456789abcdef0123456789abcdef-stray/00000000000000000000.log",
                      std::string(3 << 20, '\0'));
  EVENTUALLY(has(problems(site, "WARNING")["stray_logs"], "1 folder(s)"));
  EXPECT(site.metric(2, R"(tributary_health_problems{kind="stray_logs",severity="warning"})") == 1);
  site.wait_until_healthy();
  site.files(2).remove("gone-0.*");
  site.tool("topic delete ahead");
  EVENTUALLY(problems(site, "WARNING").empty());
}

// Its open files still work, as after a lazy unmount. Its replicas must not count for `can-stop`.
void log_directory_vanishes(Site& site) {
  site[1].log_dirs.push_back("/disk1/data");
  site.form();
  site.tool("topic create orders -p 6");
  site.wait_until_healthy();
  EXPECT(can_stop(site, 2));
  site.files(1).rename("/disk1/data", "/disk1/gone");
  EVENTUALLY(std::ranges::any_of(site.partitions("orders"),
                                 [](const Placement& one) { return !is_in(1, one.isr); }));
  EXPECT(has(site.log(1), "log directory /disk1/data is offline"));
  EXPECT(!can_stop(site, 2));
}

// The answer does not wait for the command's timeout.
void broker_hangs(Site& site) {
  site.form();
  site.tool("topic create orders");
  const auto [hanging, asked] = others(site.controller());
  site.pause({hanging});
  EXPECT(site.via(asked).attempt("broker can-stop {} --timeout 1h", asked).output.starts_with("no"));
}

// The first server that the command names is one of them.
void brokers_hang_where_the_command_begins(Site& site) {
  site.make_brokers({4, 5, 6});
  site.form({1, 2, 3, 4, 5, 6});
  site.tool("topic create orders -r 6 -c min.insync.replicas=3");
  site.pause({4, 5, 6});
  const Outcome done = site.via({4, 1}).attempt("broker can-stop 1 --timeout 1h");
  EXPECT(done.output.starts_with("no") && has(done.errors, "reject writes"));
}

// Only brokers 1 and 3 have all records, and node 1 comes back empty under a new id.
void restarted_without_leaders(Site& site) {
  site.form();
  site.tool("topic create orders");
  site.wait_until_healthy();
  site.kill({2});
  site.produce("orders", Range{0, 100});
  site.kill({1, 3});
  site.files(1).wipe();
  site.forget_id(1);
  site.start({2, 3});
  for (const int node : {2, 3}) {
    EVENTUALLY(has(site.readiness(node), "have no leader"));
    EXPECT(site.status(node) == 503);
  }
  site.start({1});
  THROUGHOUT(10 * kSecond, site.status(1) != 200);
  WITHIN(20 * kSecond, has(site.readiness(1), "broker replace 1 4"));
  EXPECT(has(problems(site, "WARNING")["broker_offline"], "broker replace 1 4"));
  site.tool("broker replace 1 4 --wait");
  site.wait_until_ready({1, 2, 3});
  site.expect_records("orders", Range{0, 100});
}

// The first broker is ready although its partitions wait for the others, which start only then.
void brokers_start_one_after_another(Site& site) {
  site.separate({1, 2, 3}, {4, 5, 6});
  site.form({1, 2, 3, 4, 5, 6});
  site.tool("topic create orders");
  for (const int node : {4, 5, 6}) site.stop({node});
  for (const int node : {4, 5, 6}) {
    site.start({node});
    site.wait_until_ready({node});
  }
  site.wait_until_healthy();
}

// By then the broker coordinates no groups any more.
void group_cache_can_be_opened_again(Site& site) {
  constexpr const char* kObstacle = "cache/groups/1";
  site[3].settings["state.dir"] = "cache";
  site.form();
  EXPECT(std::ofstream(kObstacle).good());
  site.tool("topic create orders");
  site.attempt("group describe readers --timeout 2s");
  EVENTUALLY(has(site.readiness(3), "without consumer groups"));
  site.tool("broker drain 3");
  EVENTUALLY(!is_in(3, site.leaders("__consumer_offsets")));
  std::filesystem::remove(kObstacle);
  WITHIN(20 * kSecond, site.status(3) == 200);
}

const Subject kSubject("health",
                       {SCENARIO(dead_controller_of_its_own), SCENARIO(disks_swapped_one_after_another),
                        SCENARIO(too_few_brokers), SCENARIO(one_address_for_two_brokers),
                        SCENARIO(what_takes_space), SCENARIO(log_directory_vanishes), SCENARIO(broker_hangs),
                        SCENARIO(brokers_hang_where_the_command_begins), SCENARIO(restarted_without_leaders),
                        SCENARIO(brokers_start_one_after_another),
                        SCENARIO(group_cache_can_be_opened_again)});

}  // namespace
}  // namespace tributary::sim::daemon::health
