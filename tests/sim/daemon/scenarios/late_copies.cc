// A replica, a mirror or the archive is away while the cleaner removes a tombstone and the marker of an
// aborted transaction.
#include <re2/re2.h>
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::late_copies {
namespace {

using Action = std::function<void()>;

std::string hasty(const char* flag) {
  return fmt::format(
      "{0} cleanup.policy=compact {0} delete.retention.ms=200 {0} segment.ms=200 {0} "
      "min.cleanable.dirty.ratio=0",
      flag);
}

void prepare(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "100";
  site.settings["offsets.topic.num.partitions"] = "1";
}

void create(const Operator& site) { site.tool("topic create table -p 1 {}", hasty("-c")); }
void write(const Operator& site, const char* key, int value) {
  site.feed(fmt::format("{}\n", value)).tool("produce table -k {}", key);
}
bool is_archived() {  // up to the open transaction
  const Words keys = stored_segments("table");
  return !keys.empty() && offsets_of(keys.back()).end >= 3;
}
void wait_for_all_uploads(const Operator& site) {
  wait_for_upload("table", static_cast<int>(site.partition("table").end));
}

// The first pass removes the old records, the second gives the marker its horizon, and a later one removes
// it.
void compact(Site& site, int node, const std::string& topic, const Action& write_more) {
  const auto passes = [&] { return count_of(site.log(node), fmt::format("compacted {}-0", topic)); };
  const size_t before = passes();
  EVENTUALLY(write_more(), passes() >= before + 5);
}

void outrun(Site& site, int node, const std::function<bool()>& copy_has_all, const Action& go_away) {
  Teller teller(site, "teller", node);
  teller.send("table", 1, "kept").send("table", 2, "deleted").commit();
  teller.send("table", 3, "kept");
  EVENTUALLY(copy_has_all());
  go_away();
  teller.abort();
  site.via(node).feed("\n").tool("produce table -k deleted --tombstone");
  const auto fill = [&] { teller.send("table", 0, "filler").commit(); };
  compact(site, node, "table", fill);
  os::sleep(2 * kSecond);  // longer than the cleaner waits for a link
  compact(site, node, "table", fill);
}

// The number in the newest value of each key.
Settings table_of(const Operator& site, const char* topic) {
  Settings table;
  for (const std::string& line :
       lines_of(site.tool(R"(consume {} -o :end --read-committed -f %k=%v\n --timeout 5s)", topic))) {
    const std::string key = line.substr(0, line.find('='));
    if (!RE2::PartialMatch(line, R"((\d+))", &table[key])) table.erase(key);
  }
  return table;
}

void expect_table(const Operator& site, const char* topic = "table") {
  EVENTUALLY(table_of(site, topic) == Settings{{"kept", "1"}, {"filler", "0"}});
}

void expect_restored_table(const Operator& site) {
  site.tool("restore table --into restored --wait");
  expect_table(site, "restored");
}

void expect_no_tombstone(const Operator& site) {
  EXPECT(!has(site.tool(R"(consume table -o :end -f %k\n)"), "deleted"));
}

void outrun_replica(Site& site, const Action& go_away, const Action& come_back) {
  prepare(site);
  site.form();
  create(site);
  site.place("table", {1, 2, 3});
  outrun(site, 1, [] { return true; }, go_away);
  expect_no_tombstone(site);
  come_back();
  site.place("table", {3, 1, 2});
  expect_table(site);
  site.wait_until_healthy();
}

void stopped_replica(Site& site) {
  outrun_replica(site, [&] { site.stop({3}); }, [&] { site.start({3}); });
}
void hanging_replica(Site& site) {
  outrun_replica(site, [&] { site.pause({3}); }, [&] { site.resume({3}); });
}

// The broker that is away has been the coordinator, so its view has the deleted offset, too.
void offsets_of_groups(Site& site) {
  const std::string offsets = "__consumer_offsets";
  prepare(site);
  site.form();
  site.tool("topic create orders -p 1");
  site.produce("orders", Range{0, 10});
  site.tool("group seek kept -t orders --to-offset 1");
  site.place(offsets, {3, 1, 2});
  // Without a record of this leader epoch that stays, the epochs alone would show that the view is outdated.
  site.tool("group seek other -t orders --to-offset 1");
  site.tool("group seek deleted -t orders --to-offset 2");
  EXPECT(has(site.tool("group list"), "deleted"));  // now the view has it
  Teller teller(site, "teller");
  teller.send_offset("kept", "orders", 3);
  site.stop({3});
  teller.abort();
  site.tool("group delete deleted");
  site.tool("topic alter-config {} {}", offsets, hasty("--set"));
  compact(site, 1, offsets, [&] { teller.send_offset("filler", "orders", 4).commit(); });
  site.tool("topic alter-config {} --set delete.retention.ms=86400000 --set min.cleanable.dirty.ratio=1",
            offsets);
  site.start({3});
  site.place(offsets, {3, 1, 2});
  EXPECT(!has(site.tool("group list"), "deleted"));
  const Json rows = site.json("group describe kept").at(0).at("offsets");
  EXPECT(rows.size() == 1 && rows[0].at("committed_offset") == 1);
}

// One of the mirror's own replicas is away when the mirror begins anew, and leads afterwards.
void mirror(Site& site) {
  prepare(site);
  site.form();
  site.start_alone(4);
  create(site.via(4));
  site.tool("link create other --source {} --topic table", site.address(4));
  EVENTUALLY(has(site.tool("topic list"), "table"));
  site.place("table", {1, 2, 3});
  const auto go_away = [&] {
    site.tool("link pause other");
    site.stop({3});
  };
  outrun(site, 4, [&] { return site.partition("table").end == 4; }, go_away);
  expect_no_tombstone(site.via(4));
  site.tool("link resume other");
  expect_table(site);
  site.start({3});
  site.place("table", {3, 1, 2});
  expect_table(site);
  site.wait_until_healthy();
}

void archived_mirror(Site& site) {
  prepare(site);
  site.start_alone(1);
  create(site);
  use_bucket(site, "table");
  site.start_alone(2);
  const Operator second = site.via(2);
  second.tool("link create other --source {} --topic table", site.address(1));
  outrun(site, 1, is_archived, [&] { site.stop({2}); });
  site.start_alone(2);
  expect_table(second);
  wait_for_all_uploads(site.via(1));
  expect_restored_table(second);
  second.tool("archive verify");
}

// The mirror copies a record again that is in a file already.
void hourly_files_of_a_mirror(Site& site) {
  prepare(site);
  site.start_alone(1);
  create(site);
  use_hourly_files(site, "table");
  site.settings["tributary.archive.topics"] = "table";
  site.start_alone(2);
  site.via(2).tool("link create other --source {} --topic table", site.address(1));
  const auto gets_a_row = [&](int value) {
    site[2].machine.wall_offset += 2 * kHour;
    os::sleep(2 * kSecond);
    return is_in(value, hourly_rows());
  };
  outrun(site, 1, [&] { return gets_a_row(1); }, [&] { site.stop({2}); });
  site.start_alone(2);
  expect_table(site.via(2));
  EVENTUALLY(gets_a_row(0));
  EXPECT(std::ranges::count(hourly_rows(), 1) == 1);
}

// The first one has the table.
std::array<Operator, 3> start_three_clusters(Site& site) {
  prepare(site);
  for (const int node : {1, 2, 3}) site.start_alone(node);
  create(site.via(1));
  write(site.via(1), "kept", 1);
  return {site.via(1), site.via(2), site.via(3)};
}

// Records that the failback cuts have replaced others, and a third cluster has copied them.
void failback(Site& site) {
  const auto [first, second, third] = start_three_clusters(site);
  for (const int node : {2, 3}) {
    site.via(node).tool("link create first --source {} --topic table", site.address(1));
    site.via(node).expect_records("table", {"1"});
  }
  second.tool("link failover first");
  EVENTUALLY(has(second.tool("link describe first"), "promoted"));
  write(second, "filler", 0);
  write(first, "kept", 2);
  EVENTUALLY(set_of(third.read("table")).contains("2"));
  site.stop({3});
  for (const int node : {1, 2}) compact(site, node, "table", [&] { write(site.via(node), "filler", 0); });
  for (const int node : {1, 2})
    site.via(node).tool("topic alter-config table --set min.cleanable.dirty.ratio=1");
  first.tool("link create back --source {} --topic table", site.address(2));
  EVENTUALLY(first.attempt("link failback back --dry-run"));
  first.tool("link failback back");
  expect_table(first);
  EXPECT(has(site.files(1).read("cleaner-offset-checkpoint"),
             "table 0 0"));  // the new records are not compacted
  site.start_alone(3);
  EVENTUALLY(has(third.tool("link describe first"), "failed") || !set_of(third.read("table")).contains("2"));
}

// With its own defaults, the mirror would delete old keys, and trust the source to keep tombstones for a day.
void defaults_of_the_source(Site& site) {
  site[1].settings.insert({{"log.cleanup.policy", "compact"},
                           {"log.cleaner.delete.retention.ms", "200"},
                           {"log.retention.hours", "-1"}});
  for (const int node : {1, 2}) site.start_alone(node);
  site.via(1).tool("topic create table");
  site.via(2).tool("link create other --source {} --topic table", site.address(1));
  std::string settings;
  EVENTUALLY(!(settings = site.via(2).tool("config list --topic table")).empty());
  for (const char* line : {"cleanup.policy +compact", "delete.retention.ms +200", "retention.ms +-1"})
    EXPECT(RE2::PartialMatch(settings, fmt::format(R"(\s{}\b)", line)));
}

// The store is down, and the replica that uploads in the end has been a follower.
void store_is_down(Site& site) {
  prepare(site);
  use_bucket(site, "table");
  site.form();
  create(site);
  site.place("table", {1, 2, 3});
  outrun(site, 1, is_archived, [] { overload(); });
  site.place("table", {3, 1, 2});
  admit_all();
  wait_for_all_uploads(site);
  expect_restored_table(site);
  compact(site, 3, "table", [&] { write(site, "filler", 0); });
  expect_no_tombstone(site);
}

// The cleaner begins its first pass before the restarted broker has registered.
void restart_while_store_is_down(Site& site) {
  prepare(site);
  use_bucket(site, "table");
  site.start_alone();
  create(site);
  outrun(site, 1, is_archived, [] { overload(); });
  site.stop({1});
  admit_all();
  site.start_alone();
  wait_for_all_uploads(site);
  site.tool("archive verify table");
  expect_restored_table(site);
}

// Node 3 gets the log when the tombstone is gone, and its own cleaner has never removed one.
void left_out_and_moved(Site& site) {
  prepare(site);
  use_bucket(site, "table");
  site.form();
  create(site);
  site.place("table", {1, 2});
  outrun(site, 1, is_archived,
         [&] { site.tool("config set --broker-defaults tributary.archive.topics=other"); });
  site.tool("topic alter-config table --set min.cleanable.dirty.ratio=1");
  site.place("table", {3, 1});
  site.place("table", {3});
  site.stop({3});
  site.start({3});
  site.wait_until_healthy();
  site.tool("config set --broker-defaults tributary.archive.topics=table");
  wait_for_all_uploads(site);
  EVENTUALLY(site.attempt("archive verify table"));
  expect_restored_table(site);
}

void left_out_of_the_archive(Site& site) {
  prepare(site);
  use_bucket(site, "table");
  site.start_alone();
  create(site);
  outrun(site, 1, is_archived,
         [&] { site.tool("config set --broker-defaults tributary.archive.topics=other"); });
  site.tool("config set --broker-defaults tributary.archive.topics=table");
  wait_for_all_uploads(site);
  EVENTUALLY(site.attempt("archive verify table"));
  expect_restored_table(site);
}

// The tombstone outlives delete.retention.ms, but not seven times that.
void delete_and_compact(Site& site, int node, const Action& meanwhile) {
  const Operator cluster = site.via(node);
  cluster.feed("\n").tool("produce table -k deleted --tombstone");
  compact(site, node, "table", [&] { write(cluster, "filler", 0); });
  meanwhile();
  os::sleep(21 * kSecond);
  compact(site, node, "table", [&] { write(cluster, "filler", 0); });
}

void create_with_two_keys(const Operator& site) {
  create(site);
  site.tool("topic alter-config table --set delete.retention.ms=20000");
  write(site, "kept", 1);
  write(site, "deleted", 2);
}

// The replica that cleans has never served the link, and has restarted.
void paused_aggregate(Site& site) {
  prepare(site);
  site.form();
  site.start_alone(4);
  create_with_two_keys(site);
  site.place("table", {2, 1, 3});
  site.via(4).tool("link create region --source {} --topic table --mode gather", site.address(1));
  EVENTUALLY(has(site.via(4).tool("topic list"), "table") && table_of(site.via(4), "table").size() == 2);
  site.via(4).tool("link pause region");
  delete_and_compact(site, 1, [&] {
    site.stop({1, 2, 3});
    site.start({1, 2, 3});
    site.place("table", {1, 2, 3});
  });
  site.via(4).tool("link resume region");
  expect_table(site.via(4));
  os::sleep(61 * kSecond);  // the cleaner waits that long for a copy that it has overtaken
  compact(site, 1, "table", [&] { write(site, "filler", 0); });
  expect_no_tombstone(site);
}

// The replica that answers has copied its log from the one that has given up waiting.
void aggregate_that_comes_too_late(Site& site) {
  prepare(site);
  site.form();
  site.start_alone(4);
  const Operator centre = site.via(4);
  create(site);
  site.place("table", {1});
  write(site, "kept", 1);
  write(site, "deleted", 2);
  centre.tool("link create region --source {} --topic table --mode gather", site.address(1));
  EVENTUALLY(has(centre.tool("topic list"), "table") && table_of(centre, "table").size() == 2);
  centre.tool("link pause region");
  os::sleep(61 * kSecond);
  delete_and_compact(site, 1, [] {});
  expect_no_tombstone(site);
  site.place("table", {2});
  site.stop({2});
  site.start({2});
  centre.tool("link resume region");
  const auto expect_failure = [&] {
    EVENTUALLY(says(centre.attempt("cluster health"), 1, {"may keep deleted keys"}));
  };
  expect_failure();
  site.stop({2, 4});
  site.files(2).remove("table-0/copied-offsets-checkpoint");
  site.start({2, 4});
  expect_failure();
  site.tool("topic alter-config table --set cleanup.policy=delete");
  site.stop({4});
  site.start({4});
  expect_failure();
  site.tool("topic alter-config table --set cleanup.policy=compact");
  centre.tool("topic delete table");
  EVENTUALLY(has(centre.tool("topic list"), "table"));
  expect_table(centre);
  centre.wait_until_healthy();
}

void outrun_mirror_of_an_aggregate(Site& site, const Action& before_it_resumes) {
  const auto [first, second, third] = start_three_clusters(site);
  write(first, "deleted", 2);
  second.tool("link create first --source {} --topic table", site.address(1));
  third.tool("link create second --source {} --topic table --mode gather", site.address(2));
  EVENTUALLY(has(third.tool("topic list"), "table") && table_of(third, "table").size() == 2);
  second.tool("link pause first");
  os::sleep(61 * kSecond);
  delete_and_compact(site, 1, [] {});
  before_it_resumes();
  second.tool("link resume first");
  expect_table(second);
  EVENTUALLY(says(third.attempt("cluster health"), 1, {"may keep deleted keys"}));
}

void aggregate_of_a_mirror_that_comes_too_late(Site& site) {
  outrun_mirror_of_an_aggregate(site, [] {});
}

// Like Apache Kafka, the source does not know whether the mirror has missed anything.
void aggregate_of_a_mirror_of_a_silent_source(Site& site) {
  outrun_mirror_of_an_aggregate(site, [&] {
    site.stop({1});
    site.files(1).remove("table-0/copied-offsets-checkpoint");
    site.start_alone(1);
  });
}

// The source goes on taking writes, for much longer than it waits for a link.
void failover_that_the_source_does_not_see(Site& site) {
  prepare(site);
  for (const int node : {1, 2}) site.start_alone(node);
  const Operator first = site.via(1), second = site.via(2);
  create(first);
  write(first, "deleted", 2);
  second.tool("link create first --source {} --topic table", site.address(1));
  second.expect_records("table", {"2"});
  first.tool("link create back --source {} --topic table", site.address(2));
  EVENTUALLY(has(first.tool("config list --broker-defaults"), "standby"));
  site.cut(1, 2);
  site.cut(2, 1);
  second.tool("link failover first");
  EVENTUALLY(has(first.attempt("link describe back").output, "unreachable"));
  os::sleep(61 * kSecond);
  delete_and_compact(site, 1, [] {});
  os::heal_network();
  EVENTUALLY(first.attempt("link failback back --dry-run"));
  first.tool("link failback back");
  EXPECT(has(first.tool(R"(consume table.saved-1 -o :end -f %k\n)"), "deleted"));
}

void long_failover(Site& site) {
  prepare(site);
  for (const int node : {1, 2}) site.start_alone(node);
  const Operator first = site.via(1), second = site.via(2);
  create_with_two_keys(first);
  second.tool("link create first --source {} --topic table", site.address(1));
  second.expect_records("table", {"1", "2"});
  second.tool("link failover first");
  EVENTUALLY(has(second.tool("link describe first"), "promoted"));
  delete_and_compact(site, 2, [] {});
  EXPECT(has(second.tool(R"(consume table -o :end -f %k\n)"), "deleted"));
  delete_and_compact(site, 1, [] {});
  first.tool("link create back --source {} --topic table", site.address(2));
  EVENTUALLY(first.attempt("link failback back --dry-run"));
  first.tool("link failback back");
  EXPECT(has(first.tool(R"(consume table.saved-1 -o :end -f %k\n)"), "deleted"));
}

const Subject kSubject("late-copies",
                       {SCENARIO(stopped_replica), SCENARIO(hanging_replica), SCENARIO(offsets_of_groups),
                        SCENARIO(mirror), SCENARIO(archived_mirror), SCENARIO(hourly_files_of_a_mirror),
                        SCENARIO(failback), SCENARIO(defaults_of_the_source), SCENARIO(store_is_down),
                        SCENARIO(restart_while_store_is_down), SCENARIO(left_out_and_moved),
                        SCENARIO(left_out_of_the_archive), SCENARIO(paused_aggregate),
                        SCENARIO(aggregate_that_comes_too_late),
                        SCENARIO(aggregate_of_a_mirror_that_comes_too_late), SCENARIO(long_failover),
                        SCENARIO(aggregate_of_a_mirror_of_a_silent_source),
                        SCENARIO(failover_that_the_source_does_not_see)});

}  // namespace
}  // namespace tributary::sim::daemon::late_copies
