// Controllers whose disks are cut, restored, copied or replaced: no topic is lost, and each seat has one
// working voter.
#include "scenarios/site.h"

namespace tributary::sim::daemon::voters {
namespace {

constexpr Range kRecords{0, 100};

void wait_until_serving(Site& site, const Ids& nodes) {
  for (const int node : nodes) EVENTUALLY(site.readiness(node) == "serving\n" && site.status(node) == 200);
}

void write_orders(Site& site) {
  site.tool("topic create orders");
  site.produce("orders", kRecords);
}

void write_orders_without_node_3(Site& site) {
  site.stop({3});
  write_orders(site);
  site.stop({1, 2});
}

void expect_to_wait_for_node_1(Site& site) {
  site.start({2, 3});
  EVENTUALLY(has(site.readiness(2), "the metadata log"));
  EVENTUALLY(has(site.readiness(3), "voter 2 has lost records"));
  site.start({1});
  wait_until_serving(site, {1, 2, 3});
  site.expect_records("orders", kRecords);
  site.kill({1});
  site.tool("topic create later -r 2");
}

void deleted_segments(Site& site) {
  site.form();
  write_orders_without_node_3(site);
  site.files(2).remove("__cluster_metadata-0/*.log");
  expect_to_wait_for_node_1(site);
}

void restored_disk(Site& site) {
  site.form();
  site.stop({2});
  const Files::Copy backup = site.files(2).copy();
  site.start({2});
  wait_until_serving(site, {2});
  site.tool("topic create seen-by-all");
  site.wait_until_healthy();
  write_orders_without_node_3(site);
  site.files(2).replace_by(backup);
  expect_to_wait_for_node_1(site);
}

// Of the voters' metadata logs.
std::vector<Offset> sorted_ends(Site& site) {
  std::vector<Offset> ends;
  for (const auto& [id, voter] : site.via(1).voters()) ends.push_back(voter.at("end_offset"));
  return sorted(ends);
}

// Returns a copy of node 1's directory. No node runs afterwards.
Files::Copy lose_what_only_1_and_3_have(Site& site, bool lets_the_log_grow) {
  site.form();
  write_orders(site);
  Files::Copy backup = site.files(1).copy();
  if (lets_the_log_grow) {
    const Offset end = sorted_ends(site).back();
    EVENTUALLY(sorted_ends(site).front() >= end + 2);
  }
  site.kill({2});
  site.produce("orders", Range{100, 200});
  site.kill({1, 3});
  return backup;
}

void expect_to_wait_for_node_3(Site& site, const char* cause) {
  site.start({1, 2});
  EVENTUALLY(has(site.log(1), cause));
  EVENTUALLY(has(site.readiness(2), "voter 3 is unresponsive"));
  site.start({3});
  site.wait_until_healthy();
  site.expect_records("orders", Range{0, 200});
}

// Nodes 1 and 2 have the same metadata, as if all three had been killed together.
void restored_beside_a_stale_voter(Site& site) {
  site.files(1).replace_by(lose_what_only_1_and_3_have(site, false));
  expect_to_wait_for_node_3(site, "is a copy of this controller's directory");
}

// A snapshot of a volume keeps the identity of files, so only node 2 can notice it.
void volume_of_an_idle_cluster_is_rolled_back(Site& site) {
  const Files::Copy backup = lose_what_only_1_and_3_have(site, true);
  const Files files = site.files(1);
  files.rename("voter-checkpoint", "/disk0/kept");
  files.replace_by(backup);
  files.rename("/disk0/kept", "voter-checkpoint");
  files.write(backup);
  expect_to_wait_for_node_3(site, "but it was longer");
}

void all_moved_to_other_disks(Site& site) {
  site.form();
  write_orders(site);
  site.stop({1, 2, 3});
  for (const int node : {1, 2, 3}) {
    const Files::Copy all = site.files(node).copy();
    site[node].log_dirs = {"/disk1/moved"};
    site.files(node).write(all);
  }
  site.form();
  site.kill({1, 2, 3});
  site.start({1, 2});
  site.expect_records("orders", kRecords);
}

void restored_from_before_the_cluster_grew(Site& site) {
  site.list_controllers({1});
  site.start({1});
  wait_until_serving(site, {1});
  site.stop({1});
  const Files::Copy backup = site.files(1).copy();
  site.list_controllers({1, 2, 3});
  site.form();
  write_orders(site);
  site.stop({1});
  site.files(1).replace_by(backup);
  site.start({1});
  wait_until_serving(site, {1});
  EXPECT(site.via(1).voter_ids() == Ids{1, 2, 3});
  site.expect_records("orders", kRecords);
}

void damaged_log_is_fetched_again(Site& site) {
  site.form();
  site.stop({2});
  const std::string segment = site.files(2).segment("__cluster_metadata-0", 0);
  EXPECT(site[2].disk(segment).memory().flip_bit(segment, 80, 0));
  site.start({2});
  wait_until_serving(site, {2});
  EXPECT(site.files(2).exists("__cluster_metadata-0.*-stray"));
}

void copy_of_a_running_voter(Site& site) {
  site.form();
  const int original = site.controller();
  site.files(4).write(site.files(original).copy());
  site[4].settings["node.id"] = std::to_string(original);
  site.start({4});
  EXPECT(site.exit_code(4) != 0 && has(site.log(4), "is a copy of its data"));
  EXPECT(site.via(1).voters().at(original).at("endpoints") == Json(site[original].address(kControllerPort)));
}

void empty_node_with_the_id_of_a_voter(Site& site) {
  site.form();
  const int active = site.controller();
  for (const int rival : {4, 5}) {
    const int original = rival == 4 ? active : active % 3 + 1;
    const auto seat = [&] {
      return site.via(original % 3 + 1).voters().at(original).at("directory_id").dump();
    };
    const std::string before = seat();
    site[rival].settings["node.id"] = std::to_string(original);
    site.start({rival});
    EVENTUALLY(has(site.log(rival), "another node with node.id"));
    site.stop({original});
    THROUGHOUT(6 * kSecond, seat() == before);
    site.kill({rival});
    site.start({original});
    wait_until_serving(site, {original});
  }
}

void disks_replaced_as_soon_as_ready(Site& site) {
  site.form();
  write_orders(site);
  for (const int node : {1, 2, 3}) {
    site.stop({node});
    site.files(node).wipe();
    site.start({node});
    wait_until_serving(site, {node});
  }
  site.expect_records("orders", kRecords);
}

// It is no founder that waits, although it has not asked the others yet.
void wiped_controller_of_its_own_is_not_ready_at_first(Site& site) {
  site.separate({1, 2, 3}, {4});
  site.settings["default.replication.factor"] = site.settings["min.insync.replicas"] = "";
  site.form({1, 2, 3, 4});
  site.kill({1, 4});
  site.files(1).wipe();
  site.start({1});
  for (const Nanos end = os::after(kPatience); site.status(1) != 200; os::sleep(20 * kMillisecond))
    EXPECT(os::now() < end);
  EXPECT(site.readiness(1) == "serving\n");
}

void wiped_without_id_is_not_ready_before_it_has_the_replicas(Site& site) {
  site.settings["lost.broker.replacement.delay.ms"] = "12000";
  site.form();
  write_orders(site);
  site.stop({3});
  site.files(3).wipe();
  site.forget_id(3);
  site.start({3});
  EVENTUALLY(has(site.readiness(3), "broker 3 is offline"));
  wait_until_serving(site, {3});
  EXPECT(site.via(1).voter_ids() == Ids{1, 2, 4});
  EXPECT(is_in(4, site.partition("orders").isr));
  site.wait_until_healthy();
  site.forget_id(4);
  site.start({4});
  wait_until_serving(site, {4});
}

void voter_without_the_role(Site& site) {
  site.form();
  site.stop({3});
  site.make_brokers({3});
  site.start({3});
  EVENTUALLY(has(site.readiness(3), "cannot vote without the controller role"));
  EXPECT(!site.is_healthy());
  EXPECT(has(site.attempt("quorum describe").errors, "node 3 cannot vote"));
  site.tool("quorum remove 3");
  wait_until_serving(site, {3});
}

// Only brokers 1 and 3 have all records. The new id at the address of broker 1 shows that its disk is gone.
void wiped_without_id_counts_as_a_lost_disk(Site& site) {
  site.form();
  site.tool("topic create orders");
  site.wait_until_healthy();
  site.kill({2});
  site.produce("orders", kRecords);
  site.kill({1, 3});
  site.files(1).wipe();
  site.forget_id(1);
  site.start({1, 2, 3});
  WITHIN(20 * kSecond, has(site.readiness(1), "broker 1 is offline"));
  site.expect_records("orders", kRecords);
}

const Subject kSubject(
    "voters", {SCENARIO(deleted_segments), SCENARIO(restored_disk),
               SCENARIO(wiped_controller_of_its_own_is_not_ready_at_first),
               SCENARIO(restored_beside_a_stale_voter), SCENARIO(volume_of_an_idle_cluster_is_rolled_back),
               SCENARIO(all_moved_to_other_disks), SCENARIO(restored_from_before_the_cluster_grew),
               SCENARIO(damaged_log_is_fetched_again), SCENARIO(copy_of_a_running_voter),
               SCENARIO(empty_node_with_the_id_of_a_voter), SCENARIO(disks_replaced_as_soon_as_ready),
               SCENARIO(wiped_without_id_is_not_ready_before_it_has_the_replicas),
               SCENARIO(voter_without_the_role), SCENARIO(wiped_without_id_counts_as_a_lost_disk)});

}  // namespace
}  // namespace tributary::sim::daemon::voters
