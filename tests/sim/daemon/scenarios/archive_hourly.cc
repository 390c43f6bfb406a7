// Each record is in one hourly file, and each complete hour with files gets _SUCCESS: after restores,
// deletions and crashes. What holds them back shows in `archive status`, and ends without a restart.
#include "scenarios/archived.h"
#include "world/ledger.h"

namespace tributary::sim::daemon::archive_hourly {
namespace {

Ids numbers(int first, int end, Ids before = {}) {
  for (int number = first; number < end; ++number) before.push_back(number);
  return before;
}

void write(Site& site, const Ids& values, double hours_ago, int partition = 0) {
  constexpr TimestampMs kEarliest = 1'000'000'000'000;  // that the tool can say
  const TimestampMs time = std::max(kEarliest, wall_ms() - static_cast<TimestampMs>(hours_ago * 3'600'000));
  std::string lines;
  for (const int value : values) lines += fmt::format("{} <value-{}>\n", time, value);
  site.feed(lines).tool(R"(produce orders -p {} -f '%d %v\n')", partition);
}

void expect_rows(const Ids& values) { EVENTUALLY(hourly_rows() == values); }
bool has_no_mark() { return keys_with({"_SUCCESS"}).empty(); }
void expect_marks() {
  const auto is_marked = [](const std::string& key) {
    return !keys_with({key.substr(0, key.rfind('/')) + "/_SUCCESS"}).empty();
  };
  EVENTUALLY(std::ranges::all_of(keys_with({".avro"}), is_marked));
}
void turn_files_on(Site& site) {
  site.tool("config set --broker-defaults tributary.archive.hourly.topics=orders");
}

// Returns when clients can write to the topic.
void restore(Site& site, const std::string& words) {
  const auto promotions = [&] {
    return count_of(site.log(1) + site.log(2) + site.log(3), "orders is promoted");
  };
  const size_t before = promotions();
  EVENTUALLY(site.attempt("restore {}", words));
  EVENTUALLY(promotions() > before);
}

// Offsets 0 to 9 have their files. Those up to 19 are archived, but the store refuses their files.
void write_half_of_the_files(Site& site) {
  use_hourly_files(site, "orders");
  site.form();
  site.tool("topic create orders");
  write(site, numbers(0, 10), 6);
  expect_rows(numbers(0, 10));
  deny("", ".avro");
  write(site, numbers(10, 20), 4);
  wait_for_upload("orders", 20);
}

void restores_in_the_same_cluster(Site& site) {
  use_hourly_files(site, "orders|copy");
  site.form();
  site.tool("topic create orders -p 2");
  write(site, numbers(0, 10), 6);
  write(site, numbers(10, 20), 6, 1);
  write(site, numbers(20, 30), 3);
  expect_rows(numbers(0, 30));
  deny("", ".avro");
  write(site, numbers(30, 40), 2);
  wait_for_upload("orders", 30);
  site.tool("topic delete orders");
  restore(site, fmt::format("orders --to {}", hour(19)));
  write(site, numbers(40, 45), 4);  // at offsets that the deleted topic had
  admit_all();
  expect_rows(numbers(0, 45));

  site.tool("topic delete orders");
  restore(site, "orders");
  write(site, {45}, 4);
  write(site, {46}, 4, 1);
  expect_rows(numbers(0, 47));
  site.tool("restore orders --into copy");
  EVENTUALLY(hourly_rows("/copy/") == numbers(40, 47, numbers(0, 20)));
  expect_marks();
  EXPECT(hourly_rows("/orders/") == numbers(0, 47));
}

void restore_into_a_new_cluster(Site& site) {
  site.settings["tributary.archive.hourly.prefix"] = "files/";
  write_half_of_the_files(site);
  const std::string lost = cluster_in_bucket();
  for (const char* folder : {"^files/", "^hourly/"}) {
    site.kill({1, 2, 3});
    for (const int node : {1, 2, 3}) site.files(node).wipe();
    admit_all();
    site.form();
    restore(site, "--all --cluster=" + lost);
    write(site, {20}, 3);
    EVENTUALLY(is_in(20, hourly_rows(folder)));
    EXPECT(hourly_rows(folder) == numbers(0, 21));
    expect_marks();
    site.settings.erase("tributary.archive.hourly.prefix");
  }
}

void earlier_hours_wait_for_the_backlog(Site& site) {
  use_hourly_files(site, "");
  site.settings["tributary.archive.hourly.time.zone"] = "Asia/Kolkata";
  site.form();
  site.tool("topic create orders -p 3 -c retention.ms=-1");
  for (const int partition : {0, 1, 2}) {
    write(site, {partition}, 1e9, partition);
    write(site, {3 + partition}, 5, partition);
  }
  deny("", "/orders.2.");
  turn_files_on(site);
  expect_rows({0, 1, 3, 4});
  THROUGHOUT(3 * kSecond, has_no_mark());
  site.kill({site.partition("orders").leader});
  admit_all();
  expect_rows(numbers(0, 6));
  expect_marks();

  write(site, {6}, -0.01, 1);  // waits for the end of its hour
  write(site, {7}, 9, 2);
  EVENTUALLY(is_in(7, hourly_rows()));
  expect_marks();
  EXPECT(keys_with({"_SUCCESS"}).size() < 10);
}

void topic_is_deleted_and_brokers_crash(Site& site) {
  write_half_of_the_files(site);
  site.tool("topic delete orders");
  EVENTUALLY(has(site.log(1) + site.log(2) + site.log(3), "deleted topic orders"));
  site.kill({1, 2, 3});
  admit_all();
  site.form();
  expect_rows(numbers(0, 20));
  expect_marks();
}

// In one line.
void expect_problem(Site& site, const Words& words) {
  const auto names_it = [&](const std::string& line) {
    return std::ranges::all_of(words, [&](const std::string& word) { return has(line, word); });
  };
  EVENTUALLY(std::ranges::any_of(lines_of(site.attempt("archive status").complaint()), names_it));
}

// Their records get no files yet.
Words archive_three_objects(Site& site, const char* options = "") {
  use_hourly_files(site, "");
  site.form();
  site.tool("topic create orders {}", options);
  for (const int turn : {0, 1, 2}) {
    write(site, numbers(10 * turn, 10 * turn + 10), 6 - turn);
    wait_for_upload("orders", 10 * turn + 10);
  }
  return stored_segments("orders");
}

void gap_is_filled_from_the_log(Site& site) {
  lose({archive_three_objects(site).at(1)});
  turn_files_on(site);
  expect_rows(numbers(0, 30));
  expect_marks();
  status_says(site, 0);
}

void gap_waits_until_it_is_accepted(Site& site) {
  constexpr const char* kGaps = "tributary_archive_gap_offsets_total";
  const Words objects = archive_three_objects(site, "-c segment.ms=1");
  site.tool("config set --topic orders retention.ms=1000");
  site.expect_records("orders", {});
  lose({objects.at(1)});
  turn_files_on(site);
  expect_problem(site, {"hourly files of orders-0", "offsets 10 to 19"});
  THROUGHOUT(3 * kSecond, hourly_rows() == numbers(0, 10) && has_no_mark());
  EXPECT(site.metric(1, kGaps) + site.metric(2, kGaps) + site.metric(3, kGaps) >= 10);
  site.tool("archive verify orders --accept-gaps");
  expect_rows(numbers(20, 30, numbers(0, 10)));
  expect_marks();
  status_says(site, 0);
}

void damaged_object_is_named(Site& site) {
  const std::string key = archive_three_objects(site).at(2);
  std::string content = object_at(key);
  put_back({{key, content.replace(content.find("value"), 5, "VALUE")}});
  turn_files_on(site);
  expect_problem(site, {key, "corrupt"});
  EXPECT(has_no_mark());
  lose({key});
  expect_rows(numbers(0, 30));
  expect_marks();
}

void partition_without_leader_is_named(Site& site) {
  use_hourly_files(site, "");
  site.form();
  site.tool("topic create orders -p 2 -r 1 -c min.insync.replicas=1");
  for (const int partition : {0, 1}) write(site, {partition}, 3, partition);
  const int second = site.partition("orders", 1).leader;
  site.stop({second});
  turn_files_on(site);
  expect_problem(site, {"_SUCCESS", "orders", "partition 1 has no leader"});
  EXPECT(has_no_mark());
  site.start({second});
  expect_rows({0, 1});
  expect_marks();
}

// The leaders are asked once in each interval, over connections that their restarts have closed.
void leaders_restart_between_two_rounds(Site& site) {
  use_hourly_files(site, "orders");
  site.settings["tributary.archive.interval.ms"] = "60000";
  site.form();
  site.tool("topic create orders -p 3");
  write(site, {0}, 6);
  os::sleep(61 * kSecond);
  const int first = site.leaders("orders").front();
  for (const int node : {1, 2, 3}) {
    if (node == first) continue;
    site.stop({node});
    site.start({node});
    EVENTUALLY(site.attempt("cluster health"));
  }
  EVENTUALLY(site.attempt("topic elect orders"));
  write(site, {1}, 4);
  os::sleep(4 * kMinute);
  EXPECT(!has(site.log(first), "cannot write _SUCCESS"));
}

const Subject kSubject("archive-hourly",
                       {SCENARIO(restores_in_the_same_cluster), SCENARIO(restore_into_a_new_cluster),
                        SCENARIO(earlier_hours_wait_for_the_backlog),
                        SCENARIO(topic_is_deleted_and_brokers_crash), SCENARIO(gap_is_filled_from_the_log),
                        SCENARIO(gap_waits_until_it_is_accepted), SCENARIO(damaged_object_is_named),
                        SCENARIO(partition_without_leader_is_named),
                        SCENARIO(leaders_restart_between_two_rounds)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_hourly
