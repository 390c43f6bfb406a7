// Files of one broker change while it is stopped, and the others were killed before. The controller is a node
// of its own.
#include "scenarios/site.h"

namespace tributary::sim::daemon::last_copy {
namespace {

constexpr Range kNumbers{0, 5000, 1000}, kMore{5000, 5100, 1000},
    kAll{0, 5100, 1000};  // five segments or more

void elect_preferred(Site& site) {
  site.wait_for_brokers(2);
  site.wait_until_healthy();
  site.tool("topic elect orders");
  EVENTUALLY(std::ranges::all_of(site.leaders("orders"), [](int leader) { return leader == 4; }));
}

// Brokers 4 and 5 have the topic, and 4 leads it.
void form(Site& site, const char* options = "") {
  site.separate({1}, {4, 5});
  site.settings["default.replication.factor"] = "2";
  site.form({1, 4, 5});
  site.tool("topic create orders -c segment.bytes=1048576 {}", options);
  site.place("orders", {4, 5});
  site.wait_until_healthy();
}

void kill_follower(Site& site) {
  site.kill({5});
  EVENTUALLY(
      std::ranges::all_of(site.partitions("orders"), [](const Placement& one) { return one.isr == Ids{4}; }));
}

void kill_follower_and_stop_leader(Site& site) {
  kill_follower(site);
  site.stop({4});
}

void start_both(Site& site) {
  site.start({4, 5});
  elect_preferred(site);
}

void start_leader_first(Site& site) {
  site.start({4});
  site.wait_for_brokers(1);
  site.start({5});
  elect_preferred(site);
}

void restart_leader(Site& site) {
  site.stop({4});
  site.start({4});
  elect_preferred(site);
}

void resend_from_follower(Site& site, Range all) {
  Words folders;
  EVENTUALLY(!(folders = site.files(5).glob("orders-0.truncated-*")).empty());
  EXPECT(folders.size() == 1);
  site.on(5).tool("topic resend {}", folders[0]);
  EVENTUALLY(set_of(site.read("orders")) == set_of(all));
}

// Nothing says any more how long the log was.
void checkpoints_and_last_segment_deleted(Site& site) {
  form(site);
  site.produce("orders", kNumbers);
  kill_follower_and_stop_leader(site);
  site.files(4).remove_segment("orders-0", -1);
  site.files(4).remove("*-checkpoint");
  start_leader_first(site);
  site.expect_records("orders", kNumbers);
}

// Logs and checkpoints are those of the backup, but the marker of the clean stop stays.
void backup_copied_over_a_clean_stop(Site& site) {
  form(site);
  site.produce("orders", kNumbers);
  restart_leader(site);  // now the recovery point is the log end, as after a clean stop
  EVENTUALLY(has(site.files(4).read("replication-offset-checkpoint"), "orders"));
  Files::Copy backup = site.files(4).copy("__cluster_metadata-0");
  std::erase_if(backup, [](const auto& file) { return file.first.ends_with(".tmp"); });
  site.produce("orders", kMore);
  kill_follower_and_stop_leader(site);
  site.files(4).write(backup);
  start_leader_first(site);
  site.expect_records("orders", kAll);
}

void indexes_deleted_and_epochs_rolled_back(Site& site) {
  form(site);
  site.produce("orders", kNumbers);
  const Files files = site.files(4);
  const std::string earlier = files.read("orders-0/leader-epoch-checkpoint");
  EXPECT(!earlier.empty());
  restart_leader(site);
  site.produce("orders", kMore);
  kill_follower_and_stop_leader(site);
  files.write("orders-0/leader-epoch-checkpoint", earlier);
  const Words indexes = files.glob("orders-0/*index");
  for (size_t i = 0; i + 2 < indexes.size(); ++i) files.remove(indexes[i]);
  start_both(site);
  site.expect_records("orders", kAll);
  EXPECT(!files.exists("*-stray") && !site.files(5).exists("*-stray"));
}

void compacted_log_loses_a_middle_segment(Site& site) {
  form(site, "-c cleanup.policy=compact -c min.compaction.lag.ms=3600000");
  site.feed(fmt::format("{}\n", fmt::join(Words(kNumbers), "\n"))).tool("produce orders -p 0 -k key");
  kill_follower_and_stop_leader(site);
  site.files(4).remove_segment("orders-0", 2);
  start_both(site);
  site.expect_records("orders", kNumbers);
}

// The files that the cleaner has replaced still wait for their deletion.
void cleaner_has_written_what_is_lost(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = site.settings["log.flush.offset.checkpoint.interval.ms"] = "200";
  form(site, "-p 4 -c cleanup.policy=compact -c min.cleanable.dirty.ratio=0");
  const Files files = site.files(4);
  for (const int partition : {0, 1, 2, 3}) site.produce_with_keys("orders", kNumbers, partition);
  for (const int partition : {0, 1, 2, 3}) {
    const Offset active = base_offset(files.segment(fmt::format("orders-{}", partition), -1));
    EVENTUALLY(
        has(files.read("cleaner-offset-checkpoint"), fmt::format("orders {} {}\n", partition, active)));
  }
  kill_follower_and_stop_leader(site);
  files.remove_segment("orders-0", 0);
  files.remove_segment("orders-1", 2);
  files.truncate(files.segment("orders-2", 1), 0);
  files.truncate(files.segment("orders-3", 1), 300'000);
  start_both(site);
  EXPECT(site.metric(4, "tributary_incomplete_logs_at_start") == 4);
  for (const int partition : {0, 1, 2, 3}) site.expect_records("orders", kNumbers, partition);
}

// Only broker 4 has the last records, and only broker 5 those of this segment.
void alone_with_more_records(Site& site, int place) {
  form(site, "-c min.insync.replicas=1");
  site.produce("orders", kNumbers);
  kill_follower(site);
  site.produce("orders", kMore);
  site.stop({4});
  site.files(4).remove_segment("orders-0", place);
  start_both(site);
}

void longest_log_lacks_a_middle_segment(Site& site) {
  alone_with_more_records(site, 2);
  site.expect_records("orders", kAll);
}

void longest_log_lacks_its_first_segment(Site& site) {
  alone_with_more_records(site, 0);
  resend_from_follower(site, kAll);
}

// The follower would truncate records that the leader lacks.
void both_logs_lack_a_segment(Site& site) {
  form(site);
  site.produce("orders", kNumbers);
  for (const int node : {5, 4}) site.stop({node});
  site.files(4).remove_segment("orders-0", 3);
  site.files(5).remove_segment("orders-0", 1);
  start_leader_first(site);  // so broker 4 wins the election
  resend_from_follower(site, kNumbers);
}

void directory_with_the_last_records_is_put_back(Site& site) {
  const Words both = site[4].log_dirs = {"/disk0/data", "/disk1/data"};
  form(site, "-p 2 -c min.insync.replicas=1");
  kill_follower(site);
  for (const int partition : {0, 1}) site.produce("orders", kMore, partition);
  site.stop({4});
  site[4].log_dirs.pop_back();
  site.start({4, 5});
  EVENTUALLY(has(site.attempt("cluster health").output, "the disk with the last records"));
  THROUGHOUT(2 * kSecond, is_in(-1, site.leaders("orders")));
  site[4].log_dirs = both;
  restart_leader(site);
  for (const int partition : {0, 1}) site.expect_records("orders", kMore, partition);
}

// That is more than the promise. But both know of their loss, so the election waits.
void two_of_three_logs_lack_a_segment(Site& site) {
  site.separate({1}, {4, 5, 6});
  site.form({1, 4, 5, 6});
  site.tool("topic create orders -c segment.bytes=1048576");
  site.produce("orders", kNumbers);
  os::sleep(70 * kSecond);  // until checkpoints say what the logs have
  site.kill({1, 4, 5, 6});
  for (const int node : {4, 5}) site.files(node).remove_segment("orders-0", 1);
  site.start({1, 4, 5});
  site.wait_for_brokers(2);
  os::sleep(10 * kSecond);
  site.form({6});
  site.expect_records("orders", kNumbers);
}

// The follower stays an eligible leader, so nothing that it lacks may be read.
void leader_alone_commits_nothing(Site& site) {
  form(site);
  site.produce("orders", kMore);
  kill_follower(site);
  site.feed("alone\n").tool("produce orders --acks 1");
  THROUGHOUT(5 * kSecond, site.read("orders") == Words(kMore));
}

// Nobody has noted which segments the cleaner has left.
void follower_loses_a_compacted_segment(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "100";
  form(site, "-c cleanup.policy=compact -c min.cleanable.dirty.ratio=0");
  site.produce_with_keys("orders", kNumbers);
  const Offset active = base_offset(site.files(5).segment("orders-0", -1));
  EVENTUALLY(has(site.files(5).read("cleaner-offset-checkpoint"), fmt::format("orders 0 {}", active)));
  site.kill({5});
  site.files(5).remove_segment("orders-0", 1);
  site.form({5});
  site.place("orders", {5, 4});
  site.expect_records("orders", kNumbers);
}

// The cleaner has not seen the new copy, so an empty segment there is a loss.
void follower_copies_a_compacted_log_again(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "100";
  form(site, "-c cleanup.policy=compact -c min.cleanable.dirty.ratio=0");
  site.produce_with_keys("orders", kNumbers);
  const Files files = site.files(5);
  const Offset active = base_offset(files.segment("orders-0", -1));
  EVENTUALLY(has(files.read("cleaner-offset-checkpoint"), fmt::format("orders 0 {}", active)));
  site.tool("topic alter-config orders --set min.compaction.lag.ms=3600000");
  site.stop({5});
  for (const std::string& segment : files.glob("orders-0/*.log")) files.remove(segment);
  site.form({5});
  site.place("orders", {5, 4});
  site.expect_records("orders", kNumbers);
  EXPECT(has(files.read("cleaner-offset-checkpoint"), "orders 0 0\n"));
}

const Subject kSubject(
    "last-copy",
    {SCENARIO(two_of_three_logs_lack_a_segment), SCENARIO(leader_alone_commits_nothing),
     SCENARIO(checkpoints_and_last_segment_deleted), SCENARIO(backup_copied_over_a_clean_stop),
     SCENARIO(indexes_deleted_and_epochs_rolled_back), SCENARIO(compacted_log_loses_a_middle_segment),
     SCENARIO(cleaner_has_written_what_is_lost), SCENARIO(longest_log_lacks_a_middle_segment),
     SCENARIO(longest_log_lacks_its_first_segment), SCENARIO(both_logs_lack_a_segment),
     SCENARIO(directory_with_the_last_records_is_put_back), SCENARIO(follower_loses_a_compacted_segment),
     SCENARIO(follower_copies_a_compacted_log_again)});

}  // namespace
}  // namespace tributary::sim::daemon::last_copy
