// Most controllers are lost: the cause is named, and the steps of docs/operate/recovery.md bring the cluster
// back.
#include <re2/re2.h>
#include "scenarios/site.h"

int tributaryd_main(int argc, char** argv);

namespace tributary::sim::daemon::lost_majority {
namespace {

constexpr Range kRecords{0, 100};

Outcome rebuild(Site& site, int number, const char* flags = "") {
  Node& node = site[number];
  const std::string line =
      fmt::format("tributaryd --config {} --rebuild-quorum {}", node.write_settings(), flags);
  return outcome_of(run_program(node.machine, "rebuild", tributaryd_main, words_of(line)));
}

// A broker that has just stopped can still be registered as running.
void elect_leaders(Site& site) {
  const auto answers = [](const Json& broker) {
    return broker.at("state") == "RUNNING" && !broker.at("silent");
  };
  EVENTUALLY(std::ranges::count_if(site.json("broker list --timeout 5s"), answers) == 3);
  site.tool("topic elect --all --unclean");
}

void write_orders(Site& site, const Ids& nodes = {1, 2, 3}) {
  site.form(nodes);
  site.tool("topic create orders");
  site.produce("orders", kRecords);
}

void lose_two_disks(Site& site) {
  write_orders(site);
  site.tool("topic create single -p 3 -r 1");
  site.kill({2, 3});
  for (const int node : {2, 3}) site.files(node).wipe();
}

void expect_named_cause(Site& site) {
  site.start({2, 3});
  EVENTUALLY(has(site.log(1), "have lost their majority"));
  EVENTUALLY(has(site.readiness(2), "have lost their majority"));
  EXPECT(site.status(2) == 503);
  EXPECT(has(site.via(1).attempt("quorum describe").errors, "voter 3 has lost its disk"));
}

void two_disks_lost(Site& site) {
  lose_two_disks(site);
  expect_named_cause(site);
  EXPECT(has(rebuild(site, 1).errors, "stop this node first"));
  site.stop({1});
  EXPECT(has(rebuild(site, 1).errors, "stop all nodes"));
  site.stop({2, 3});
  site.files(2).wipe();  // it may have copied the log from a leader that was about to resign
  EXPECT(has(rebuild(site, 2).errors, "has no metadata"));
  const Files::Copy before = site.files(1).copy();
  EXPECT(has(rebuild(site, 1, "--dry-run").output, "nothing was changed"));
  EXPECT(site.files(1).copy() == before);
  EXPECT(has(rebuild(site, 1).output, "is now the only voter"));
  EXPECT(has(rebuild(site, 1).output, "is already the only voter"));
  site.start({1, 2, 3});
  EVENTUALLY(site.via(1).voters().size() == 3);
  elect_leaders(site);
  site.expect_records("orders", kRecords);
  site.wait_until_healthy();
}

void two_disks_lost_without_ids(Site& site) {
  lose_two_disks(site);
  for (const int node : {2, 3}) site.forget_id(node);
  expect_named_cause(site);
}

// It serves few APIs. The survivor must not take them for those of the controllers.
void empty_node_at_the_controllers_address(Site& site) {
  site.form();
  const int active = site.controller(), survivor = others(active).first;
  site.pause({survivor});
  site.kill({active, others(active).second});
  site.files(active).wipe();
  site.forget_id(active);
  site.start({active});
  EVENTUALLY(has(site.readiness(active), "to form a cluster"));
  site.resume({survivor});
  EVENTUALLY(has(site.log(survivor), "there is no active controller"));
  EXPECT(has(site.via(survivor).attempt("quorum describe").errors,
             fmt::format("voter {} has lost its disk", active)));
}

void election_right_after_a_start(Site& site) {
  site.form();
  site.tool("topic create single -p 3 -r 1");
  for (const int node : {1, 2, 3}) {
    site.stop({node});
    site.files(node).wipe();
    site.start({node});
    elect_leaders(site);
    site.wait_until_healthy();
  }
}

// The survivor has missed a topic, a change of leaders and records.
void old_voters_return_with_more(Site& site) {
  write_orders(site);
  site.kill({1});
  site.wait_for_brokers(2);
  site.tool("topic create missed -r 2");
  site.produce("missed", kRecords);
  site.produce("orders", Range{100, 200});
  site.kill({2, 3});
  EXPECT(rebuild(site, 1));
  site.start({1});
  EXPECT(site.controller() == 1);
  site.start({2, 3});
  EVENTUALLY(site.via(2).voters().size() == 3);
  elect_leaders(site);
  site.expect_records("orders", Range{0, 200});
  site.produce("orders", Range{200, 300});
  site.expect_records("orders", Range{0, 300});
  EXPECT(site.files(2).exists("missed-0.*-stray"));
}

// Broker 4 stands in for them.
void no_controller_has_kept_its_disk(Site& site) {
  site.separate({1, 2, 3}, {4, 5, 6});
  write_orders(site, {1, 2, 3, 4, 5, 6});
  site.kill({1, 2, 3});
  for (const int node : {1, 2, 3}) site.files(node).wipe();
  site.start({1, 2, 3});
  for (const int node : {1, 2, 3}) EVENTUALLY(has(site.readiness(node), "rebuild the quorum on a broker"));
  site.stop({1, 2, 3, 4, 5, 6});
  site[4].roles = "broker,controller";
  EXPECT(rebuild(site, 4));
  site.list_controllers({1, 2, 3, 4});
  site.start({4, 1, 2, 3, 5, 6});
  elect_leaders(site);
  for (const int node : {1, 2, 3}) EVENTUALLY(has(site.log(node), "has joined the controller quorum"));
  site.stop({4});
  site.separate({1, 2, 3}, {4});
  site.start({4});
  EVENTUALLY(site.via(5).attempt("quorum remove 4"));
  EVENTUALLY(site.via(5).voters().size() == 3);
  site.wait_until_healthy();
  site.expect_records("orders", kRecords);
}

// Returns the last epoch in which a controller has become active since the last call, or 0.
int take_last_epoch(Site& site) {
  int last = 0;
  for (const int node : {1, 2, 3}) {
    for (const std::string& line : lines_of(std::exchange(site.log(node), ""))) {
      if (int epoch = 0; RE2::PartialMatch(line, R"(active controller, epoch (\d+))", &epoch))
        last = std::max(last, epoch);
    }
  }
  return last;
}

// No broker runs while they form their cluster. The brokers must keep their copies of the metadata.
void new_controllers_have_the_same_cluster_id(Site& site) {
  site.settings["cluster.id"] = "MkU3OEVBNTcwNTJENDM2Qg";
  site.separate({1, 2, 3}, {4, 5, 6});
  write_orders(site, {1, 2, 3, 4, 5, 6});
  site.kill({1, 2, 3, 4, 5, 6});
  const int old_epoch = take_last_epoch(site);
  for (const int node : {1, 2, 3}) site.files(node).wipe();
  for (int epoch = 0;; site.kill({1, 2, 3})) {  // a broker follows no controller of an earlier epoch
    site.start({1, 2, 3});
    EVENTUALLY((epoch = take_last_epoch(site)) > 0);
    if (epoch >= old_epoch) break;
  }
  for (int left = 2; left > 0; --left) {
    site.start({4});
    EXPECT(site.exit_code(4) == 78);
  }
  EXPECT(has(site.log(4), "rebuild the quorum on a broker"));
  site.stop({1, 2, 3});
  EXPECT(has(rebuild(site, 4, "--dry-run").output, "1 topic"));
}

const Subject kSubject("lost-majority",
                       {SCENARIO(two_disks_lost), SCENARIO(two_disks_lost_without_ids),
                        SCENARIO(empty_node_at_the_controllers_address),
                        SCENARIO(election_right_after_a_start), SCENARIO(old_voters_return_with_more),
                        SCENARIO(no_controller_has_kept_its_disk),
                        SCENARIO(new_controllers_have_the_same_cluster_id)});

}  // namespace
}  // namespace tributary::sim::daemon::lost_majority
