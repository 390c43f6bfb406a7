// The life of brokers that are their own controllers: founding, kills, replacements, stops, and votes.
#include "scenarios/clients.h"

namespace tributary::sim::daemon::own_controllers {
namespace {

constexpr Range kRecords{0, 100};

void form_with_records(Site& site) {
  site.form();
  site.tool("topic create orders -p 6");
  site.produce("orders", kRecords);
}

void wait_for_voters(Site& site, const Ids& voters) { EVENTUALLY(site.voter_ids() == voters); }

void founder_waits_and_is_ready(Site& site) {
  site.start({1});
  site.wait_until_ready({1});
  EXPECT(site.readiness(1).starts_with("waiting for other nodes"));
  site.form({2, 3});
}

// A client that has lost its leader asks at once for the next, and may not ask again for a second.
bool is_named_after_its_end(Site& site, int node) {
  client::Cluster other(
      {client::parse_addresses(site.address(others(node).first)).value(), std::chrono::seconds(5)});
  EXPECT(other.metadata(Words{"orders"}));
  Line line(site, node);
  line.greet();
  site.kill({node});
  line.receive(1);
  const client::Metadata known = other.metadata(Words{"orders"}).value();
  return std::ranges::count(known.topics.at(0).partitions, node, &client::PartitionInfo::leader) > 0;
}

void each_is_killed_once_the_last_is_ready(Site& site) {
  form_with_records(site);
  int named = 0;
  for (const int node : {1, 2, 3}) {
    EVENTUALLY(site.attempt("topic elect orders"), is_in(node, site.leaders("orders")));
    named += is_named_after_its_end(site, node) ? 1 : 0;
    site.produce("orders", Range{100 * node, 100 * node + 100});
    site.start({node});
    EVENTUALLY(site.status(node) == 200 && site.readiness(node) == "serving\n");
    EXPECT(site.via(node).is_healthy());
  }
  EXPECT(named < 3);
  site.expect_records("orders", Range{0, 400});
}

void fourth_takes_the_place_of_the_first(Site& site) {
  form_with_records(site);
  site.tool("broker drain 2");
  EVENTUALLY(site.broker(2).state == "DRAINED" && !is_in(2, site.leaders("orders")));
  EVENTUALLY(Json::parse(ask_admin_port(site, 3, "GET", "/v1/brokers")) == site.json("broker list"));
  ask_admin_port(site, 3, "POST", "/v1/brokers/2/undrain");
  EVENTUALLY(site.broker(2).state == "RUNNING" && is_in(2, site.leaders("orders")));

  site.form({4});
  site.tool("broker decommission 1 --wait");
  site.stop({1});
  site.tool("broker decommission 1");
  wait_for_voters(site, {2, 3, 4});
  ask_admin_port(site, 3, "DELETE", "/v1/quorum/voters/4");
  wait_for_voters(site, {2, 3});
  site.tool("quorum add 4 {}", site[4].address(kControllerPort));
  wait_for_voters(site, {2, 3, 4});
  site.stop({2, 3, 4});
  site.form({2, 3, 4});
  EXPECT(site.broker(1).state.empty());
  site.expect_records("orders", kRecords);
}

// Nobody can take over a partition with one replica, or from the last brokers.
void stops_do_not_wait_in_vain(Site& site) {
  form_with_records(site);
  site.tool("topic create single -p 6 -r 1");
  for (const Ids& nodes : {Ids{2}, Ids{1, 2, 3}}) {
    const Nanos end = os::after(5 * kSecond);
    site.stop(nodes);
    EXPECT(os::now() <= end);
    for (const int node : nodes) EXPECT(site.files(node).exists(".kafka_cleanshutdown"));
    site.form(nodes);
  }
  site.expect_records("orders", kRecords);
}

void two_of_three_are_needed(Site& site) {
  site.form();
  site.kill({3});
  os::sleep(5 * kSecond);
  says(site.attempt("quorum remove 2"), 1, {"too few of the other voters are running"});
  site.kill({2});
  EVENTUALLY(has(site.attempt("quorum describe --timeout 5s").errors, "there is no active controller"));
  EXPECT(count_of(site.attempt("quorum describe --timeout 5s").output, " VOTER ") == 3);
  site.form({2, 3});
}

void broker_cannot_be_a_voter(Site& site) {
  site.separate({5}, {6});
  for (const int node : {5, 6}) site.forget_id(node);
  site.settings["default.replication.factor"] = site.settings["min.insync.replicas"] = "";
  site.start({5, 6});
  EVENTUALLY(site.broker(2).state == "RUNNING");
  site.tool("topic create orders");
  says(site.attempt("quorum add 2 {}", site.address(6)), 1, {"node 2 does not answer as a controller"});
}

void controller_of_another_cluster_is_named(Site& site) {
  site.form();
  site.stop({1, 2, 3});
  site.separate({5}, {});
  site.start({5});
  site.wait_until_ready({5});
  site.list_controllers({5, 2, 3});
  site.start({2});
  EVENTUALLY(has(site.log(2), fmt::format("belongs to another cluster, {}; this node belongs to cluster {}",
                                          site[5].stored("cluster.id"), site[2].stored("cluster.id"))));
}

const Subject kSubject("own-controllers",
                       {SCENARIO(founder_waits_and_is_ready), SCENARIO(each_is_killed_once_the_last_is_ready),
                        SCENARIO(fourth_takes_the_place_of_the_first), SCENARIO(stops_do_not_wait_in_vain),
                        SCENARIO(two_of_three_are_needed), SCENARIO(broker_cannot_be_a_voter),
                        SCENARIO(controller_of_another_cluster_is_named)});

}  // namespace
}  // namespace tributary::sim::daemon::own_controllers
