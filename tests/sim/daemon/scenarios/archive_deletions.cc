// No deletion takes records that the archive still lacks, unless a disk fills. The objects of a topic that is
// only tiered go with their records.
#include "scenarios/archived.h"

namespace tributary::sim::daemon::archive_deletions {
namespace {

constexpr Range kTwoMegabytes{0, 200, 10'000};

void restart(Site& site) {
  site.stop({1});
  site.start({1});
  site.wait_until_ready({1});
}

bool keeps_deleted_log(const Site& site, int node) { return site.files(node).exists("*.unarchived-*"); }

void expect_restored(const Site& site, const std::string& topic, int count) {
  EVENTUALLY(site.attempt("archive verify {}", topic));
  says(site.attempt("restore {0} --into {0}.copy -c retention.ms=-1 --wait", topic), 0,
       {fmt::format("restored {} records", count)});
}

void retention_waits(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1 -c retention.ms=1000");
  deny();
  write_hour(site, "orders", 0);
  EVENTUALLY(has(site.attempt("cluster health").output, "Retention keeps the records"));
  const int leader = site.partition("orders").leader;
  site.kill({leader});
  os::sleep(20 * kSecond);
  site.start({leader});
  THROUGHOUT(5 * kSecond, site.read("orders").size() == 100);
  admit_all();
  leave_disks(site, "orders", 100);
  expect_restored(site, "orders", 100);
  EVENTUALLY(!has(site.attempt("cluster health").output, "archive"));
}

void trim_waits(Site& site) {
  use_bucket(site, "orders,clicks");
  site.start_alone();
  create_filled(site, "orders", 1);
  create_filled(site, "clicks", 1, kTiered);
  deny("PUT", ".log");
  for (const char* topic : {"orders", "clicks"}) {
    site.produce(topic, Range{100, 200});
    site.tool("topic trim-prefix {} -o 50 --no-confirm", topic);
    says(site.attempt("topic trim-prefix {} -o 150 --no-confirm --timeout 5s", topic), 1,
         {"nothing was deleted", "offsets 100 to 149"});
    site.expect_records(topic, Range{50, 200});
  }
  admit_all();
  for (const char* topic : {"orders", "clicks"}) {
    EVENTUALLY(site.attempt("topic trim-prefix {} -o 150 --no-confirm", topic));
    wait_for_upload(topic, 200);
  }
}

void full_disk_overrides(Site& site) {
  use_bucket(site, ".*");
  site.start_alone();
  deny();
  for (const char* topic : {"large", "deleted", "small"}) site.tool("topic create {} -p 1", topic);
  for (const char* topic : {"large", "deleted"}) site.produce(topic, kTwoMegabytes);
  site.produce("small", Range{0, 10});
  for (const char* topic : {"large", "small"})
    site.tool("topic alter-config {} --set retention.ms=1000", topic);
  site.tool("topic delete deleted");
  THROUGHOUT(5 * kSecond, site.partition("large").start == 0);
  site[1].disk("/disk0").set_full(true);
  const Words losses = {"large-0: offsets 0 to 199", "deleted-0: offsets 0 to 199"};
  status_says(site, 1, losses);
  site[1].disk("/disk0").set_full(false);
  os::sleep(2 * kSecond);
  restart(site);
  status_says(site, 1, losses);
  admit_all();
  expect_restored(site, "small", 10);
  EVENTUALLY(!keeps_deleted_log(site, 1));
  restart(site);
  THROUGHOUT(3 * kSecond, says(site.attempt("archive status"), 1, losses));
  for (const char* topic : {"large", "deleted"}) {
    says(site.attempt("archive verify {}", topic), 1, {"offsets 0 to 199"});
    site.tool("archive verify {} --accept-gaps", topic);
  }
  status_says(site, 0);
  restart(site);
  status_says(site, 0);
}

void deleted_topic_outlasts_restarts(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_filled(site, "orders", 1, "-c segment.ms=1");
  overload();
  for (int value = 100; value < 200; ++value) site.produce("orders", Range{value, value + 1});
  site.tool("topic delete orders");
  restart(site);
  site.kill({1});
  site.start({1});
  site.wait_until_ready({1});
  EXPECT(keeps_deleted_log(site, 1));
  admit_all();
  expect_restored(site, "orders", 200);
  EVENTUALLY(!site.files(1).exists("orders-0*"));
}

void follower_finishes_deleted_topic(Site& site) {
  use_bucket(site, "orders");
  site.form();
  create_filled(site, "orders", 1);
  deny();
  site.produce("orders", Range{100, 200});
  const int leader = site.partition("orders").leader;
  site.tool("topic delete orders");
  EVENTUALLY(keeps_deleted_log(site, 1) && keeps_deleted_log(site, 2) && keeps_deleted_log(site, 3));
  site.kill({leader});
  admit_all();
  wait_for_upload("orders", 200);
  site.start({leader});
  EVENTUALLY(!keeps_deleted_log(site, 1) && !keeps_deleted_log(site, 2) && !keeps_deleted_log(site, 3));
  expect_restored(site, "orders", 200);
}

void topic_deleted_while_its_broker_is_down(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 3 -r 1 -c min.insync.replicas=1");
  fill_hours(site, "orders", 1);
  deny("PUT", ".log");
  site.produce("orders", Range{100, 200});
  const int first = site.partition("orders").leader, second = site.partition("orders", 1).leader;
  site.stop({first});
  admit_all();
  site.tool("topic delete orders");
  os::sleep(2 * kSecond);
  says(site.via(second).attempt("archive verify orders"), 1, {"orders-0", "last records may be missing"});
  site.form({first});
  expect_restored(site, "orders", 200);
  // A partition without any object counts too.
  lose(keys_with({"/orders/", "/1/"}));
  says(site.attempt("archive verify orders"), 1, {"orders-1", "--accept-gaps"});
  site.tool("archive verify orders --accept-gaps");
  site.tool("archive verify orders");
}

void compacted_topic_is_uploaded_afresh(Site& site) {
  use_bucket(site, "table");
  site.settings["log.cleaner.backoff.ms"] = "300";
  site.start_alone();
  site.tool(
      "topic create table -p 1 -c cleanup.policy=compact -c segment.ms=100 -c delete.retention.ms=100 -c "
      "min.cleanable.dirty.ratio=0.01");
  const auto write = [&](const char* lines) { site.feed(lines).tool(R"(produce table -Z -f '%k %v\n')"); };
  const auto keys_of = [&](const char* topic) { return site.tool(R"(consume {} -o :end -f %k\n)", topic); };
  write("erased 1\nkept 1\n");
  wait_for_upload("table", 2);
  site.tool("config set --broker-defaults tributary.archive.topics=other");
  write("erased \n");
  EVENTUALLY(write("other 1\n"), !has(keys_of("table"), "erased"));
  site.tool("config set --broker-defaults tributary.archive.topics=table");
  wait_for_upload("table", static_cast<int>(site.partition("table").end));
  site.tool("archive verify --deep");
  site.tool("restore table --into copy --wait");
  EXPECT(has(keys_of("copy"), "kept") && !has(keys_of("copy"), "erased"));
}

void tiered_objects_go(Site& site) {
  use_bucket(site, "backup,former");
  site.form();
  const Words topics = {"expired", "trimmed", "limited", "deleted", "kept", "backup", "former"};
  for (const std::string& topic : topics) create_tiered(site, topic, 2);
  site.tool("config set --broker-defaults tributary.archive.topics=backup");
  for (const char* topic : {"expired", "backup", "former"})
    site.tool("topic alter-config {} --set retention.ms=1000", topic);
  site.tool("topic trim-prefix trimmed -o 150 --no-confirm");
  site.tool("topic alter-config limited --set retention.bytes=1 --set local.retention.bytes=1");
  overload();
  site.tool("topic delete deleted");
  site.stop({1, 2, 3});
  admit_all();
  site.form();
  EVENTUALLY(stored_segments("expired").empty() && stored_segments("trimmed").size() == 1 &&
             stored_segments("limited").size() == 1 && keys_with({"/deleted/"}).empty());
  site.expect_records("trimmed", Range{150, 200});
  site.expect_records("kept", Range{0, 200});
  site.tool("topic delete backup former");
  WITHIN(90 * kSecond,
         !keeps_deleted_log(site, 1) && !keeps_deleted_log(site, 2) && !keeps_deleted_log(site, 3));
  for (const char* topic : {"backup", "former"}) expect_restored(site, topic, 200);
  site.tool("archive verify");
}

void write_once_bucket(Site& site) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.retention.ms"] = "1000";
  bucket().gate = [](std::string_view method, const std::string& key) -> Status {
    const bool changes = has(key, "/check-") || has(key, "/progress-");
    if (method == "DELETE" || (method == "PUT" && changes && bucket().objects.get(key, 0, 1)))
      return fail(Errc::kInvalidArgument, "the object is protected");
    return {};
  };
  site.start_alone();
  create_filled(site, "orders", 2);
  create_tiered(site, "clicks", 1);
  restart(site);
  site.tool("topic alter-config clicks --set retention.ms=1000");
  os::sleep(15 * kSecond);
  for (const char* line : {"archive check", "archive status", "archive verify"}) site.tool("{}", line);
  EXPECT(!has(site.tool("archive list --clusters"), "@"));
  site.stop({1});
  site.files(1).wipe();
  // Only the newest progress shows that these records are missing.
  const std::string cluster = cluster_in_bucket();
  lose(objects_of_hour("orders", 1));
  site.start_alone(2);
  says(site.via(2).attempt("archive verify orders --cluster={}", cluster), 1, {"offsets 100 to 199"});
}

void start_ignores_history(Site& site) {
  use_hourly_files(site, "old.*");
  site.start_alone();
  for (const char* topic : {"old1", "old2", "old3"}) create_filled(site, topic, 1);
  site.tool("topic delete old1 old2");
  WITHIN(5 * kMinute, !has(object_at(keys_with({"/check-topics"}).at(0)), "old1"));
  WITHIN(5 * kMinute, !has(object_at(keys_with({"/check-topics"}).at(0)), "old2"));
  site.stop({1});
  bucket().gate = [](std::string_view, const std::string& key) {
    EXPECT(!has(key, "/old1/") && !has(key, "/old2/"));
    return Status();
  };
  site.start({1});
  os::sleep(2 * kMinute);
}

// No broker keeps the log of a topic that is no longer archived.
void mark_outlasts_a_crash(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_filled(site, "orders", 1);
  site.tool("config set --broker-defaults tributary.archive.topics=other");
  restart(site);
  overload();
  site.tool("topic delete orders");
  site.kill({1});
  admit_all();
  site.start({1});
  EVENTUALLY(keys_with({"/orders/", "/gone-"}).size() == 1);
}

const Subject kSubject("archive-deletions",
                       {SCENARIO(retention_waits), SCENARIO(trim_waits), SCENARIO(full_disk_overrides),
                        SCENARIO(deleted_topic_outlasts_restarts), SCENARIO(follower_finishes_deleted_topic),
                        SCENARIO(topic_deleted_while_its_broker_is_down),
                        SCENARIO(compacted_topic_is_uploaded_afresh), SCENARIO(tiered_objects_go),
                        SCENARIO(write_once_bucket), SCENARIO(start_ignores_history),
                        SCENARIO(mark_outlasts_a_crash)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_deletions
