// Brokers die together, and one of their disks is not what it was. No acknowledged record may be lost that
// another disk has.
#include "scenarios/site.h"

namespace tributary::sim::daemon::lost_records {
namespace {

constexpr Range kSegments{0, 10'000, 260};  // three of them

void write_to_all(Site& site, Range values) {
  for (const int partition : {0, 1, 2}) site.produce("orders", values, partition);
}

void expect_in_all(Site& site, Range values) {
  for (const int partition : {0, 1, 2}) site.expect_records("orders", values, partition);
}

// Each broker leads one partition, so each one's copy is read.
void expect_on_every_broker(Site& site, Range values) {
  site.wait_until_healthy();
  site.tool("topic elect --all");
  EXPECT(sorted(site.leaders("orders")) == Ids{1, 2, 3});
  expect_in_all(site, values);
}

// So that the brokers 4 to 6 can all be down.
void form_with_own_controllers(Site& site) {
  site.separate({1, 2, 3}, {4, 5, 6});
  site.form({1, 2, 3, 4, 5, 6});
}

// The short log is back first, and has to wait for a second one. The third broker stays away.
void all_killed_and_one_rolled_back(Site& site) {
  site.form();
  site.tool("topic create orders -p 3");
  write_to_all(site, {0, 500});
  const Files::Copy snapshot = site.files(1).copy("__cluster_metadata-0");
  write_to_all(site, {500, 1000});
  site.kill({1, 2, 3});
  site.files(1).write(snapshot);
  site.start({1, 2});
  expect_in_all(site, {0, 1000});
  EXPECT(site.leaders("orders") == Ids{2, 2, 2});
  site.start({3});
  expect_on_every_broker(site, {0, 1000});
}

// The broker that stops last loses a folder, the first segment of a log, and all segments of another.
void files_deleted_after_a_clean_stop(Site& site) {
  site.form();
  site.tool("topic create orders -p 3 -c segment.bytes=1048576");
  write_to_all(site, kSegments);
  for (const int node : {3, 2, 1}) site.stop({node});
  const Files files = site.files(1);
  EXPECT(files.segments("orders-1").size() > 2);
  files.remove("orders-0");
  files.remove(files.segment("orders-1", 0));
  files.remove("orders-2/*.log");
  site.start({1, 2, 3});
  site.wait_for_brokers(3);
  EVENTUALLY(site.metric(1, "tributary_incomplete_logs_at_start") == 3);
  site.wait_until_healthy();
  site.tool("topic reassign orders --replicas 3 --wait");
  for (const int node : {2, 3}) site.tool("broker drain {}", node);
  EVENTUALLY(site.leaders("orders") == Ids{1, 1, 1});
  expect_in_all(site, kSegments);
  EXPECT(!files.exists("*/missing-records"));
}

// Broker 4 loses the first segment of a log, runs alone for a while, and then loses the rest.
void folder_deleted_before_its_gap_is_closed(Site& site) {
  form_with_own_controllers(site);
  site.tool("topic create long -c segment.bytes=1048576");
  site.produce("long", kSegments);
  for (const int node : {4, 5, 6}) site.stop({node});
  site.files(4).remove(site.files(4).segment("long-0", 0));
  site.start({4});
  site.wait_for_brokers(1);
  site.stop({4});
  site.files(4).remove("long-0");
  site.form({4, 5, 6});
  for (const int node : {5, 6}) site.tool("broker drain {}", node);
  EVENTUALLY(site.leaders("long") == Ids{4});
  site.expect_records("long", kSegments);
}

void unclean_election_keeps_what_it_cuts(Site& site) {
  form_with_own_controllers(site);
  site.tool("topic create orders");
  site.produce("orders", Range{0, 300});
  site.stop({4});
  site.produce("orders", Range{300, 1000});
  for (const int node : {5, 6}) site.stop({node});
  site.files(5).wipe();
  site.start({4, 5});
  site.wait_for_brokers(2);
  EVENTUALLY(has(site.attempt("cluster health").output, "broker 6 may have records"));
  THROUGHOUT(2 * kSecond, site.leaders("orders") == Ids{-1});

  const Json preview = site.json("topic elect orders --unclean --dry-run").at(0);
  EXPECT(preview.at("winner") == 4 && preview.at("may_lose_records") == true);
  Words logs;
  for (const Json& one : preview.at("replicas"))
    logs.push_back(
        fmt::format("{}{}{}", one.at("broker").dump(), one.at("log").dump(), one.at("end_offset").dump()));
  EXPECT(sorted(logs) == Words{R"(4"OK"300)", R"(5"NEW-DISK"0)", R"(6"NO-ANSWER"null)"});
  EXPECT(site.json("topic elect orders --unclean").at(0).at("new_leader") == 4);
  site.expect_records("orders", Range{0, 300});

  site.start({6});
  EVENTUALLY(site.metric(6, R"(tributary_health_problems{kind="truncated_records",severity="warning"})") ==
             1);
  EXPECT(has(site.log(6), "offsets 300 to 999"));
  const Words folders = site.files(6).glob("orders-0.truncated-*");
  EXPECT(folders.size() == 1);
  EXPECT(site.on(6).json("topic resend {} --dry-run", folders[0]).at("records") == 700);
  for (const int records : {700, 0})
    EXPECT(site.on(6).json("topic resend {}", folders[0]).at("records") == records);
  site.expect_records("orders", Range{0, 1000});

  site.stop({6});
  site[6].settings["log.truncated.retention.ms"] = "1";
  site.start({6});
  EVENTUALLY(!site.files(6).exists(folders[0]));
}

void all_brokers_killed_under_their_own_controllers(Site& site) {
  form_with_own_controllers(site);
  site.tool("topic create orders -p 3");
  write_to_all(site, {0, 300});
  site.kill({4, 5, 6});
  for (const std::string& segment : site.files(4).segments("orders-*")) site.files(4).truncate(segment, 0);
  site.start({4, 6});
  expect_in_all(site, {0, 300});
}

void successor_of_a_hanging_controller_fences_nobody(Site& site) {
  form_with_own_controllers(site);
  for (int left = 4; left > 0; --left) {
    const int hanging = site.controller();
    site.pause({hanging});
    EVENTUALLY(site.controller() != hanging);
    site.resume({hanging});
    site.wait_until_healthy();
  }
  EXPECT(site.count_logs_with("has fenced this broker") == 0);
}

void directory_left_out_and_put_back(Site& site) {
  const Words both = site[2].log_dirs = {"/disk0/data", "/disk1/data"};
  site.form();
  site.tool("topic create orders -p 3");
  for (const int turn : {0, 1}) {
    write_to_all(site, {100 * turn, 100 * turn + 100});
    site.stop({2});
    site[2].log_dirs = turn == 0 ? Words{both[0]} : both;
    site.form({2});
  }
  expect_on_every_broker(site, {0, 200});
}

void grown_cluster_gets_eligible_leaders(Site& site) {
  site.start_alone();
  site.tool("topic create orders -p 3");
  write_to_all(site, {0, 200});
  site.stop({1});
  site[1].settings = {{"node.id", "1"}};
  site[1].roles = "broker,controller";
  site.form();
  site.tool("topic reassign --all --replicas 3 --wait");
  EVENTUALLY(site.count_logs_with("turning eligible leader replicas on") > 0);
  site.kill({1, 2, 3});
  site.files(1).wipe();
  site.start({1, 2, 3});
  expect_on_every_broker(site, {0, 200});
}

// It was the only replica in sync, and starts first.
void last_broker_to_stop_loses_its_log(Site& site) {
  site.separate({1}, {4, 5, 6});
  site.form({1, 4, 5, 6});
  site.tool("topic create orders");
  site.produce("orders", Range{0, 100});
  for (const int node : {4, 5, 6}) site.stop({node});
  site.files(6).remove("orders-0/*.log");
  for (const int node : {6, 5, 4}) {
    site.start({node});
    os::sleep(2 * kSecond);
  }
  site.expect_records("orders", Range{0, 100});
}

const Subject kSubject(
    "lost-records",
    {SCENARIO(all_killed_and_one_rolled_back), SCENARIO(files_deleted_after_a_clean_stop),
     SCENARIO(folder_deleted_before_its_gap_is_closed), SCENARIO(unclean_election_keeps_what_it_cuts),
     SCENARIO(all_brokers_killed_under_their_own_controllers),
     SCENARIO(successor_of_a_hanging_controller_fences_nobody), SCENARIO(directory_left_out_and_put_back),
     SCENARIO(grown_cluster_gets_eligible_leaders), SCENARIO(last_broker_to_stop_loses_its_log)});

}  // namespace
}  // namespace tributary::sim::daemon::lost_records
