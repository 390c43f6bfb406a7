// Segments are deleted, cut or changed under a broker. It copies what it has lost, and gives up nothing that
// only it has.
#include "scenarios/site.h"

namespace tributary::sim::daemon::damaged_logs {
namespace {

constexpr Range kNumbers{0, 5000, 1000}, kMore{5000, 5100, 1000},
    kAll{0, 5100, 1000};  // five segments or more
constexpr const char* kDamaged = R"(tributary_health_problems{kind="damaged_log",severity="unhealthy"})";

std::string log_of(int partition) { return fmt::format("orders-{}", partition); }

void flip(const Files& files, const std::string& log, int place) {
  const std::string segment = files.segment(log, place);
  files.write_at(segment, files.read(segment).size() / 2, "XXXXXXXX");
}

// Each of the partitions 0 to 5 in another way.
void lose_records(const Files& files) {
  for (const int place : {1, 0}) files.remove_segment("orders-0", place);
  files.remove_segment("orders-1", 2);
  files.remove_segment("orders-2", -1);
  files.truncate(files.segment("orders-3", 1), 300'000);
  files.truncate(files.segment("orders-4", -1), 100);
  files.remove("orders-5");
}

// The first of the replicas leads all partitions.
void create(Site& site, int partitions, const Ids& replicas, const char* options = "") {
  site.form();
  site.tool("topic create orders -p {} -c segment.bytes=1048576 {}", partitions, options);
  site.place("orders", replicas);
}

void fill(Site& site, const Words& values = kNumbers) {
  for (auto left = std::ssize(site.partitions("orders")); left > 0; --left)
    site.produce("orders", values, static_cast<int>(left - 1));
}

void expect_whole_copies(Site& site, const Ids& nodes, const Words& values) {
  for (int partition = 0, count = static_cast<int>(site.partitions("orders").size()); partition < count;
       ++partition) {
    for (const int node : std::span(nodes).subspan(1))
      EVENTUALLY(site.files(node).content(log_of(partition)) ==
                 site.files(nodes[0]).content(log_of(partition)));
    site.expect_records("orders", values, partition);
  }
  site.wait_until_healthy();
  for (const int node : nodes) EXPECT(!site.files(node).exists("*-stray"));
}

void expect_in_health(Site& site, const Words& texts) {
  Outcome health;
  const auto is_named = [&](const std::string& text) { return has(health.output, text); };
  EVENTUALLY(!(health = site.attempt("cluster health")) && std::ranges::all_of(texts, is_named));
}

// A follower that catches up needs them.
void leader_loses_records(Site& site) {
  create(site, 8, {1, 2, 3});
  site.kill({3});
  fill(site);
  const Files files = site.files(1);
  const std::string missing = files.segment("orders-0", 0) + " is missing";
  lose_records(files);
  flip(files, "orders-6", 1);
  flip(files, "orders-7", -1);
  site.start({3});
  expect_whole_copies(site, {1, 2, 3}, kNumbers);
  Words warnings = lines_of(site.log(1));
  std::erase_if(warnings,
                [&](const std::string& line) { return !has(line, "warning") || !has(line, missing); });
  EXPECT(warnings.size() == 1 && has(warnings[0], "between offsets 0 and"));
  site.stop({1});
  site.form({1});
  EXPECT(site.metric(1, "tributary_incomplete_logs_at_start") == 0);
}

// Nobody reads its files. One log is empty.
void idle_follower_loses_records(Site& site) {
  create(site, 6, {1, 2, 3});
  fill(site);
  site.tool("topic create empty");
  EVENTUALLY(has(site.log(2), "empty-0: "));
  site.files(2).remove("empty-0");
  lose_records(site.files(2));
  EVENTUALLY(site.files(2).exists("empty-0/*.log"));
  fill(site, kMore);
  expect_whole_copies(site, {1, 2, 3}, kAll);
}

void bytes_change_during_a_stop(Site& site) {
  create(site, 2, {1, 2});
  fill(site);
  site.stop({1});
  flip(site.files(1), "orders-0", 1);
  flip(site.files(1), "orders-1", -1);
  site.start({1});
  expect_whole_copies(site, {1, 2}, kNumbers);
}

// The base offset of the first batch in a closed segment and in the active one, and its leader epoch.
void fields_outside_the_checksum_change(Site& site) {
  create(site, 3, {1, 2});
  fill(site);
  site.stop({1});
  const Files files = site.files(1);
  files.write_at(files.segment("orders-0", 1), 6, "\xf0");
  files.write_at(files.segment("orders-1", -1), 6, "\xf0");
  files.write_at(files.segment("orders-2", 1), 13, "\xf0");
  site.start({1});
  expect_whole_copies(site, {1, 2}, kNumbers);
}

// A start takes the epoch for real, and no leader knows it.
void last_batch_gets_a_later_epoch(Site& site) {
  create(site, 1, {1, 2});
  site.produce("orders", {"one"});
  site.stop({1});
  site.files(1).write_at(site.files(1).segment("orders-0", 0), 13, "\xf0");
  site.form({1});
  EXPECT(site.files(1).content("orders-0") == site.files(2).content("orders-0"));
}

// The broker leads again, and must not make the other replica delete records.
void time_index_and_log_start_change(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "200";
  create(site, 2, {1, 2});
  fill(site);
  site.tool("topic trim-prefix orders -p 1 -o 200 --no-confirm");
  site.stop({1});
  const Files files = site.files(1);
  const std::string index = with_ending(files.segment("orders-0", 0), ".timeindex");
  files.write_at(index, files.read(index).size() - 10, std::string(1, '\0'));
  const std::string checkpoint = files.read("log-start-offset-checkpoint");
  files.write("log-start-offset-checkpoint",
              std::string(checkpoint).replace(checkpoint.find("orders 1 200"), 12, "orders 1 1900"));
  site.form({1});
  site.tool("topic elect orders");
  THROUGHOUT(2 * kSecond, site.partition("orders", 0).start == 0 && site.partition("orders", 1).start == 200);
  site.expect_records("orders", kNumbers, 0);
  site.expect_records("orders", Range{200, kNumbers.end, kNumbers.width}, 1);
}

void cleaner_finds_the_damage(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "200";
  create(site, 1, {1, 2});
  site.produce_with_keys("orders", kNumbers);
  flip(site.files(1), "orders-0", 1);
  site.tool("topic alter-config orders --set cleanup.policy=compact");
  expect_whole_copies(site, {1, 2}, kNumbers);
}

// In partition 0 they mend each other. In the others neither can supply all that the other would truncate.
void both_copies_lose_different_segments(Site& site) {
  create(site, 3, {1, 2});
  fill(site);
  const Files one = site.files(1), two = site.files(2);
  const auto end_of_first = static_cast<int>(base_offset(one.segment("orders-1", 1)));
  one.remove_segment("orders-0", 1);
  two.remove_segment("orders-0", 3);
  for (const char* log : {"orders-1", "orders-2"}) {
    for (const int place : {3, 0}) one.remove_segment(log, place);
    two.remove_segment(log, 1);
  }
  const Words left = {one.content("orders-1"), two.content("orders-1")};
  site.expect_records("orders", kNumbers, 0);
  expect_in_health(site, {"orders-1 on broker 1", "orders-1 on broker 2", "cannot supply offset"});
  THROUGHOUT(3 * kSecond, one.content("orders-1") == left[0] && two.content("orders-1") == left[1]);
  site.produce("orders", kMore, 1);

  site.tool("topic trim-prefix orders -p 1 -o {} --no-confirm", end_of_first);
  EVENTUALLY(site.metric(1, kDamaged) == 1 && site.metric(2, kDamaged) == 1);
  site.expect_records("orders", Range{end_of_first, kAll.end, kAll.width}, 1);

  for (const int node : {1, 2}) {
    site.stop({node});
    site.start({node});
    site.wait_for_brokers(3);
  }
  site.wait_until_healthy();
  for (const int node : {1, 2}) {
    for (const std::string& folder : site.files(node).glob("orders-2.truncated-*"))
      site.on(node).tool("topic resend {}", folder);
  }
  EVENTUALLY(set_of(site.read("orders", 2)) == set_of(kNumbers));
}

void no_other_replica_is_in_sync(Site& site) {
  create(site, 1, {1, 2}, "-c min.insync.replicas=1");
  fill(site);
  site.kill({2});
  fill(site, kMore);
  site.files(1).remove_segment("orders-0", 1);
  const std::string left = site.files(1).content("orders-0");
  expect_in_health(site, {".log is missing", "no other replica is in sync"});
  THROUGHOUT(2 * kSecond, site.files(1).content("orders-0") == left);
  site.start({2});
  expect_whole_copies(site, {1, 2}, kAll);
}

void only_replica_gives_records_up(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "500";
  create(site, 1, {1});
  site.tool("topic create replicated");
  fill(site);
  const Files files = site.files(1);
  const Words segments = files.segments("orders-0");
  files.remove(segments.at(1));
  expect_in_health(site,
                   {fmt::format("and {}: ", base_offset(segments.at(2)) - 1), "There is no other replica"});
  EXPECT(site.metric(1, kDamaged) == 1);
  EXPECT(has(site.attempt("broker can-stop 2").errors, "not healthy: 1"));
  site.tool("topic trim-prefix orders -o {} --no-confirm", base_offset(segments[2]));
  site.wait_until_healthy();
  EVENTUALLY(!files.exists(segments[0]) && !files.exists(with_ending(segments[1], ".index")));
}

void internal_records_are_set_aside(Site& site) {
  const std::string folder = site.files(1).path("__transaction_state-0.truncated-4000000000000-stray");
  site.form();
  site.stop({1});
  site.files(1).make_folder(folder);
  site.start({1});
  EVENTUALLY(has(site.attempt("cluster health").output, "does not have; delete the folder, because"));
  EXPECT(has(site.on(1).attempt("topic resend {}", folder).errors, "would restore outdated state"));
}

const Subject kSubject("damaged-logs",
                       {SCENARIO(leader_loses_records), SCENARIO(idle_follower_loses_records),
                        SCENARIO(bytes_change_during_a_stop), SCENARIO(fields_outside_the_checksum_change),
                        SCENARIO(last_batch_gets_a_later_epoch), SCENARIO(time_index_and_log_start_change),
                        SCENARIO(cleaner_finds_the_damage), SCENARIO(both_copies_lose_different_segments),
                        SCENARIO(no_other_replica_is_in_sync), SCENARIO(only_replica_gives_records_up),
                        SCENARIO(internal_records_are_set_aside)});

}  // namespace
}  // namespace tributary::sim::daemon::damaged_logs
