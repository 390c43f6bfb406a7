// A topic's table has each record once: after crashes, elections, deletions and restores. What holds it back
// shows in `table list`, and ends without a restart.
#include "scenarios/archived.h"
#include "unit/table/table_reader.h"

namespace tributary::sim::daemon::iceberg_tables {
namespace {

constexpr const char* kWithTable = "-c tributary.table=records";

table::test::TableContent table_of(const std::string& topic) {
  const Words versions = keys_with({"tables/", fmt::format("/{}/metadata/", topic)});
  return {bucket().objects.objects(),
          versions.empty() ? "none/" : versions[0].substr(0, versions[0].rfind('/') + 1)};
}

Words values_in(const std::string& topic) {
  Words values;
  for (const Json& row : table_of(topic).rows) values.push_back(row["value_text"].get<std::string>());
  return sorted(values);
}

void expect_rows(const Words& values, const std::string& topic = "orders") {
  EVENTUALLY(values_in(topic) == sorted(values));
}

Json listed(const Site& site) { return site.json("table list").at(0); }

int writer_of(const Site& site) {
  EVENTUALLY(listed(site)["broker"].is_number());
  return listed(site)["broker"].get<int>();
}

void form_with_table(Site& site, const char* options = "") {
  use_bucket(site);
  site.form();
  site.tool("topic create orders {} {}", kWithTable, options);
}

void rows_come_within_90_seconds(Site& site) {
  site.settings["tributary.archive.s3.bucket"] = "backup";
  site.form();
  site.tool("topic create orders -p 3");
  site.produce("orders", Range{0, 100});
  site.tool("topic alter-config orders --set tributary.table=records");
  for (int round = 1; round < 8; ++round) {
    site.produce("orders", Range{100 * round, 100 * round + 100}, round % 3);
    WITHIN(90 * kSecond, std::ssize(table_of("orders").rows) == 100 * round + 100);
    os::sleep(round * 7 * kSecond);
  }
  os::sleep(10 * kMinute);
  EXPECT(listed(site)["state"] == "following" && listed(site)["lag_seconds"] < 90);
  site.tool("table verify orders");
  EXPECT(!has(site.tool("archive list --clusters"), "tables"));
}

void writer_dies_in_each_step(Site& site) {
  form_with_table(site, "-p 3");
  int end = 0;
  for (const char* step : {".parquet", ".avro", ".metadata.json"}) {
    deny("PUT", step);
    site.produce("orders", Range{end, end + 10}, end % 3);
    end += 10;
    EVENTUALLY(says(site.attempt("table list"), 1, {"orders", step, "AccessDenied"}));
    EXPECT(!site.is_healthy() && has(site.attempt("table list").output, "stalled"));
    const int writer = writer_of(site);
    site.kill({writer});
    admit_all();
    expect_rows(Range{0, end});
    site.form({writer});
  }
  site.tool("table verify orders");
}

void deleted_topic_keeps_its_table(Site& site) {
  form_with_table(site);
  site.produce("orders", Range{0, 10});
  expect_rows(Range{0, 10});
  deny("PUT");
  site.produce("orders", Range{10, 20});
  site.tool("topic delete orders");
  os::sleep(5 * kSecond);
  site.kill({1, 2, 3});
  admit_all();
  site.form();
  expect_rows(Range{0, 20});
  EVENTUALLY(listed(site)["state"] == "stopped");

  site.tool("restore orders --wait");
  EVENTUALLY(listed(site)["state"] == "following");
  site.produce("orders", Range{20, 30});
  expect_rows(Range{0, 30});
  site.tool("table verify orders");

  site.tool("topic delete orders");
  site.tool("topic create orders {}", kWithTable);
  site.produce("orders", Range{100, 110});
  expect_rows(Range{100, 110});
  const Json former = site.json("table describe orders")["former_locations"];
  EXPECT(former.size() == 1 && former[0].get<std::string>().ends_with(".metadata.json"));
}

void recovered_cluster_continues_its_table(Site& site) {
  form_with_table(site);
  site.produce("orders", Range{0, 10});
  expect_rows(Range{0, 10});
  const Json uuid = table_of("orders").metadata["table-uuid"];
  site.settings["cluster.id"] = cluster_in_bucket();
  site.kill({1, 2, 3});
  for (const int node : {1, 2, 3}) site.files(node).wipe();
  site.start({1, 2, 3});
  EVENTUALLY(site.attempt("restore --all --wait"));
  site.produce("orders", Range{10, 20});
  expect_rows(Range{0, 20});
  EXPECT(table_of("orders").metadata["table-uuid"] == uuid);
}

void unclean_elections(Site& site) {
  use_bucket(site);
  site.settings["unclean.leader.election.enable"] = "true";
  site.settings["min.insync.replicas"] = "1";
  site.list_controllers({1, 2, 3, 4, 5});  // three stay, so there is always a controller
  site.form({1, 2, 3, 4, 5});
  for (const auto& [topic, kind] : {std::pair("orders", "records"), std::pair("keys", "latest")}) {
    site.tool("topic create {} -p 1 -r 2 -c tributary.table={}", topic, kind);
    site.place(topic, {1, 2});
  }
  int written = 0;
  const auto append = [&](int count) {
    std::string lines;
    for (int i = 0; i < count; ++i) lines += fmt::format("{0} {0}\n", written++);
    for (const char* topic : {"orders", "keys"}) site.feed(lines).tool(R"(produce {} -f '%k %v\n')", topic);
    expect_rows(Range{0, written});
    expect_rows(site.read("keys"), "keys");
  };
  append(3);
  site.kill({2});
  append(4);
  for (int leader = 1; const int count : {6, 5, 1, 2}) {
    site.kill({leader});
    site.start({leader = 3 - leader});
    append(count);
  }
  site.tool("table verify keys");
}

void archive_retention_waits(Site& site) {
  site.settings["tributary.archive.retention.ms"] = "1000";
  form_with_table(site, "-c retention.ms=1000 -c segment.ms=1000");
  EVENTUALLY(listed(site)["state"] == "following");
  deny("PUT", ".parquet");
  fill_hours(site, "orders", 2);
  THROUGHOUT(20 * kSecond, !objects_of_hour("orders", 0).empty());
  admit_all();
  expect_rows(Range{0, 200});
  EVENTUALLY(objects_of_hour("orders", 0).empty());
  EXPECT(site.json("table verify orders")["unchecked"] >= 100);
}

void only_a_drop_deletes_rows(Site& site) {
  form_with_table(site);
  EVENTUALLY(listed(site)["state"] == "following");
  const Words rows = Range{0, 10};
  site.produce("orders", rows);
  site.tool("topic trim-prefix orders -o end --no-confirm");
  expect_rows(rows);
  EXPECT(says(site.attempt("table drop orders"), 2, {"tributary.table=none"}));
  site.tool("topic alter-config orders --set tributary.table=none");
  EVENTUALLY(listed(site)["state"] == "stopped");
  site.tool("topic alter-config orders --set tributary.protected=true");
  EXPECT(says(site.attempt("table drop orders"), 2, {"tributary.protected=false"}));
  site.tool("topic alter-config orders --set tributary.protected=false");
  site.tool("table drop orders --dry-run");
  THROUGHOUT(5 * kSecond, values_in("orders") == rows);
  deny("DELETE", ".parquet");
  site.tool("table drop orders");
  EVENTUALLY(has(site.attempt("table describe orders").output, "dropping"));
  admit_all();
  EVENTUALLY(keys_with({"tables/"}).size() == 1);
  EXPECT(site.json("table list").empty() &&
         says(site.attempt("table describe orders"), 1, {"no table orders"}));
}

void compaction_waits(Site& site) {
  site.settings["log.cleaner.backoff.ms"] = "200";
  form_with_table(site, "-p 1 -c cleanup.policy=compact -c segment.ms=1000 -c min.cleanable.dirty.ratio=0");
  EVENTUALLY(listed(site)["state"] == "following");
  deny("PUT");
  for (int value = 0; value < 6; ++value) {
    site.feed(fmt::format("{}\n", value)).tool("produce orders -k key");
    os::sleep(5 * kSecond);
  }
  for (const bool is_full : {true, false}) {
    for (const int node : {1, 2, 3}) site[node].disk("/disk0").set_full(is_full);
    os::sleep(10 * kSecond);
  }
  admit_all();
  expect_rows(Range{0, 6});
  EVENTUALLY(site.read("orders").size() <= 2);
}

void topic_is_replaced_at_once(Site& site) {
  use_bucket(site);
  site.form();
  for (int round = 0; const int pause : {0, 100, 300, 700, 1500}) {
    const std::string topic = fmt::format("orders-{}", round++);
    site.tool("topic create {} {}", topic, kWithTable);
    os::sleep(pause * kSecond / 1000);
    site.tool("topic delete {}", topic);
    site.tool("topic create {} {}", topic, kWithTable);
    site.produce(topic, Range{0, 3});
    WITHIN(90 * kSecond, values_in(topic) == Words(Range{0, 3}));
  }
}

void topic_is_deleted_at_once(Site& site) {
  use_bucket(site);
  site.form();
  for (int round = 0; const int pause : {0, 100, 300, 700, 1500}) {
    const std::string topic = fmt::format("orders-{}", round++);
    site.tool("topic create {}", topic);
    site.produce(topic, Range{0, 3});
    site.tool("topic alter-config {} --set tributary.table=records", topic);
    os::sleep(pause * kSecond / 1000);
    site.tool("topic delete {}", topic);
    expect_rows(Range{0, 3}, topic);
    EVENTUALLY(site.json("table describe {}", topic)["state"] == "stopped");
    site.tool("table drop {}", topic);
  }
  site.kill({1});
  site.form({1});
  EVENTUALLY(site.json("table list").empty());
  THROUGHOUT(20 * kSecond, keys_with({"tables/", ".parquet"}).empty());
}

void store_that_is_down_hides_no_table(Site& site) {
  form_with_table(site);
  site.produce("orders", Range{0, 10});
  expect_rows(Range{0, 10});
  overload();
  for (const char* command : {"list", "describe orders", "verify orders"}) {
    const auto done = site.attempt("table {} --timeout 20s", command);
    EXPECT(says(done, 1, {"SlowDown"}) && (has(done.output, "orders") || has(command, "verify")));
  }
  admit_all();
  EVENTUALLY(site.attempt("table verify orders"));
}

void outside_catalog_is_down(Site& site) {
  site.settings["tributary.table.catalog.url"] = "https://catalog.example";
  form_with_table(site);
  site.produce("orders", Range{0, 10});
  expect_rows(Range{0, 10});
  EVENTUALLY(says(site.attempt("table list"), 1, {"not published", "no response from the catalog"}));
  EXPECT(listed(site)["state"] == "following" && !site.is_healthy());
  site.tool("topic delete orders");
  EVENTUALLY(site.attempt("table drop orders"));
  EVENTUALLY(says(site.attempt("table list"), 1, {"still in the outside catalog"}));
  EXPECT(listed(site)["state"] == "dropping" && keys_with({".parquet"}).empty());
}

void table_needs_an_archive(Site& site) {
  site.form();
  EXPECT(says(site.attempt("topic create orders {}", kWithTable), 1, {"tributary.archive.s3.bucket"}));
  EXPECT(says(site.attempt("table list"), 1, {"tributary.archive.s3.bucket"}));
}

const Subject kSubject("tables",
                       {SCENARIO(rows_come_within_90_seconds), SCENARIO(writer_dies_in_each_step),
                        SCENARIO(deleted_topic_keeps_its_table),
                        SCENARIO(recovered_cluster_continues_its_table), SCENARIO(unclean_elections),
                        SCENARIO(archive_retention_waits), SCENARIO(only_a_drop_deletes_rows),
                        SCENARIO(compaction_waits), SCENARIO(topic_is_replaced_at_once),
                        SCENARIO(topic_is_deleted_at_once), SCENARIO(store_that_is_down_hides_no_table),
                        SCENARIO(outside_catalog_is_down), SCENARIO(table_needs_an_archive)});

}  // namespace
}  // namespace tributary::sim::daemon::iceberg_tables
