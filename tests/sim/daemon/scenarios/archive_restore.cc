// A restore says what it has understood and done. It fails where it would restore nothing.
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::archive_restore {
namespace {

void archive_two_topics(Site& site, int hours) {
  use_bucket(site, "orders,payments");
  site.start_alone();
  for (const char* topic : {"orders", "payments"}) create_filled(site, topic, hours);
}

void nothing_to_restore(Site& site) {
  archive_two_topics(site, 2);
  site.kill({1});
  site.start_alone(2);
  const std::string lost = cluster_in_bucket();
  for (const char* verb :
       {"restore --all", "restore orders", "archive list", "archive settings", "group restore"})
    says(site.attempt("{} --cluster={}", verb, lost.substr(0, lost.size() - 1)), 1, {lost});
  says(site.attempt("restore --all"), 1, {lost});
  EXPECT(site.json("archive list --clusters").get<Words>() == Words{lost});
  says(site.attempt("restore orders nothing --cluster={}", lost), 1, {"no topic nothing"});
  says(site.attempt("restore orders --cluster={} --from 5h", lost), 2, {"in the future", "--from -5h"});
  says(site.attempt("restore orders --cluster={} --from {} --to {}", lost, hour(0.2), hour(0.8)), 1,
       {"no records"});
  says(site.attempt("restore --all --cluster={} --to '2020-01-02 09:00 +0100'", lost), 1,
       {"2020-01-02T08:00:00.000Z (UTC)", "no topic"});
  EXPECT(site.json("topic list").empty());
}

void deleted_topics(Site& site) {
  archive_two_topics(site, 1);
  site.tool("topic delete orders");
  EVENTUALLY(!keys_with({"/orders/", "/gone-"}).empty());
  EXPECT(keys_with({"/payments/", "/gone-"}).empty());
  deny("", "/gone-");
  site.tool("topic delete payments");
  EVENTUALLY(has(site.attempt("archive status").errors, "cannot mark deleted"));
  site.kill({1});
  admit_all();
  site.start_alone();
  EVENTUALLY(!keys_with({"/payments/", "/gone-"}).empty());
  EXPECT(keys_with({"/gone-"}).size() == 2);
  says(site.attempt("restore --all"), 1, {"had been deleted", "orders, payments"});
  says(site.attempt("restore --all --include-deleted"), 0,
       {"orders: this topic had been deleted", "payments: this topic had been deleted"});
}

void groups_with_a_gap(Site& site) {
  const auto segments = [] { return keys_with({"/__consumer_offsets/", ".log"}); };
  use_bucket(site, "orders,__consumer_offsets");
  site.start_alone();
  create_filled(site, "orders", 1);
  for (const size_t commits : {1U, 2U}) {
    site.tool("group seek readers --to-offset {} --topics orders", 10 * commits);
    EVENTUALLY(segments().size() == commits);
  }
  site.tool("group delete readers");
  EVENTUALLY(segments().size() == 3);
  site.tool("group restore");
  deny("PUT", ".log");  // or the leader would mend the gap
  lose({segments()[0]});
  says(site.attempt("group restore"), 1, {"offsets 0 to 0 are missing"});
}

void batch_begins_with_a_later_record(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  site.tool("topic create orders -p 1");
  const Handle producer = open_client(RD_KAFKA_PRODUCER, site, 1, {{"linger.ms", "1000"}});
  for (const Ids& batch : {Ids{1}, Ids{9, 2}, Ids{10}}) {
    for (const int number : batch)
      send_record(producer, {"orders", 0}, {}, std::to_string(number), hour(number));
    EXPECT(rd_kafka_flush(producer.get(), 10'000) == 0);
  }
  wait_for_upload("orders", 4);
  site.tool("restore orders --into span --to {} --wait", hour(3));
  EXPECT(is_in<std::string>("2", site.read("span")));
}

void repeated_after_new_records(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_filled(site, "orders", 1);
  for (int attempt = 0; attempt < 2; ++attempt) site.tool("restore orders --into copy --wait");
  write_hour(site, "orders", 1);
  wait_for_upload("orders", 200);
  says(site.attempt("restore orders --into copy --wait"), 1, {kRestoreIsOutdated, "delete the topic first"});
  site.tool("topic delete copy");
  site.tool("restore orders --into copy --wait");
  site.expect_records("copy", Range{0, 200});
}

// The first command has ended after it created the topic.
void repeated_after_new_partitions(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_filled(site, "orders", 1);
  os::Process& first = site.begin("restore orders --into copy --wait");
  while (!has(site.log(1), "created topic copy")) os::sleep(kMillisecond / 100);
  os::kill(first);
  site.tool("topic add-partitions orders -n 1");
  write_hour(site, "orders", 0, 1);
  wait_for_upload("orders", 100, 1);
  says(site.attempt("restore orders --into copy --wait"), 1, {kRestoreIsOutdated, "delete the topic first"});
  site.tool("topic delete copy");
  site.tool("restore orders --into copy --wait");
  site.expect_records("copy", Range{0, 100}, 1);
  site.wait_until_healthy();
}

void hourly_files_are_lost_after_a_restore(Site& site) {
  use_hourly_files(site, "orders");
  site.start_alone();
  site.tool("topic create orders -p 1");
  site.produce("orders", {"<value-1>"});
  wait_for_upload("orders", 1);
  says(site.attempt("archive rewrite-hourly"), 0, {"1 offset of orders", "not checked"});
  site.tool("topic delete orders");
  EVENTUALLY(hourly_rows() == Ids{1});
  site.tool("restore orders --wait");
  lose(keys_with({".avro"}));
  EVENTUALLY(has(site.attempt("archive rewrite-hourly").output, "WRITTEN"));
  EXPECT(hourly_rows() == Ids{1} && site.attempt("archive rewrite-hourly").errors.empty());
}

// One group of files, in which the record of hour 3 follows that of hour 5.
void export_a_late_record(Site& site) {
  use_hourly_files(site, "orders,again");
  site.start_alone();
  site.tool("topic create orders -p 1");
  site.feed(fmt::format("{} <value-5>\n{} <value-3>\n", hour(5), hour(3)))
      .tool(R"(produce orders -f '%d %v\n')");
  EVENTUALLY(hourly_rows() == (Ids{3, 5}));
}

void late_file_is_lost_after_a_restore(Site& site) {
  export_a_late_record(site);
  for (int restores = 0; restores < 2; ++restores) {
    site.tool("topic delete orders");
    site.tool("restore orders --wait");
    EVENTUALLY(site.attempt("archive rewrite-hourly").errors.empty());
    const std::string range = fmt::format("--from {} --to {}", hour(3), hour(4));
    for (const std::string& options : {range, range + " --deep", std::string()}) {
      lose({keys_with({".avro"}).front()});
      site.tool("archive rewrite-hourly {}", options);
      EXPECT(hourly_rows() == (Ids{3, 5}));
    }
  }
}

const char* const kNotRewritten = "are not written again";

void file_of_records_that_were_not_restored_is_lost(Site& site) {
  export_a_late_record(site);
  site.feed(fmt::format("{} <value-7>\n", hour(7))).tool(R"(produce orders -f '%d %v\n')");
  wait_for_upload("orders", 3);
  site.tool("topic delete orders");
  EVENTUALLY(hourly_rows() == (Ids{3, 5, 7}));
  site.tool("restore orders --to {} --wait", hour(6));
  EVENTUALLY(site.attempt("archive rewrite-hourly").errors.empty());
  lose({keys_with({".avro"}).back()});
  says(site.attempt("archive rewrite-hourly"), 0, {"orders", "1 hourly file.", kNotRewritten});
  EXPECT(site.attempt("archive rewrite-hourly --to {}", hour(6)).errors.empty());
  EXPECT(hourly_rows() == (Ids{3, 5}));
}

void files_of_expired_records_are_lost(Site& site) {
  export_a_late_record(site);
  site.tool("topic alter-config orders --set retention.ms=1");
  leave_disks(site, "orders", 2);
  EXPECT(site.attempt("archive rewrite-hourly").errors.empty());
  lose(keys_with({".avro"}));
  says(site.attempt("archive rewrite-hourly"), 0, {"orders", "2 hourly files", kNotRewritten});
  says(site.attempt("archive rewrite-hourly --from {}", hour(5)), 0, {"1 hourly file.", kNotRewritten});
  site.tool("restore orders --into again --wait");
  EVENTUALLY(hourly_rows("again") == (Ids{3, 5}));
}

const Subject kSubject("archive-restore",
                       {SCENARIO(nothing_to_restore), SCENARIO(deleted_topics), SCENARIO(groups_with_a_gap),
                        SCENARIO(batch_begins_with_a_later_record), SCENARIO(repeated_after_new_records),
                        SCENARIO(repeated_after_new_partitions),
                        SCENARIO(hourly_files_are_lost_after_a_restore),
                        SCENARIO(late_file_is_lost_after_a_restore),
                        SCENARIO(file_of_records_that_were_not_restored_is_lost),
                        SCENARIO(files_of_expired_records_are_lost)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_restore
