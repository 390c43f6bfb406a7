// What was deleted stays deleted in restores, replays and tiered reads, and a restore has exactly the records
// that were asked for.
#include <fstream>

#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::archive_erasure {
namespace {

void back_up(Site& site, int hours, const char* options = "") {
  use_bucket(site, "orders,__consumer_offsets");
  site.start_alone();
  create_filled(site, "orders", hours, options);
}

Words restored(Site& site, const std::string& into, const std::string& options = "") {
  site.tool("restore orders --into {} --wait {}", into, options);
  return lines_of(site.tool("consume {} -o :end --read-committed", into));
}

Words replayed(Site& site, const std::string& into, const std::string& options = "") {
  site.tool("replay orders --into {} --from 2000-01-01 --wait {}", into, options);
  return site.read(into);
}

int counted(Site& site, Json options) {
  options["mode"] = "count";
  return Json::parse(ask_admin_port(site, 1, "POST", "/v1/topics/orders/search", options)).at("matched");
}

void trimmed_records(Site& site) {
  back_up(site, 3);
  for (const int offset : {50, 160}) site.tool("topic trim-prefix orders -o {} --no-confirm", offset);
  says(site.attempt("restore orders --into copy --dry-run"), 0, {"160 offsets", "--include-deleted"});
  EXPECT(restored(site, "copy") == Words(Range{160, 300}));
  EXPECT(restored(site, "whole", "--include-deleted") == Words(Range{0, 300}));
  EXPECT(replayed(site, "again") == Words(Range{160, 300}));
  EXPECT(replayed(site, "everything", "--include-deleted") == Words(Range{0, 300}));
  EXPECT(counted(site, {{"from", "2000-01-01"}}) == 140);
  EXPECT(counted(site, {{"from", "2000-01-01"}, {"include_deleted", true}}) == 300);
  EVENTUALLY(keys_with({"/orders/", "/trimmed-"}).size() == 1);
  // A restored topic inherits what the archive has of the deleted one.
  site.tool("topic delete orders");
  site.tool("restore orders --wait");
  wait_for_upload("orders", 300);
  EXPECT(restored(site, "later") == Words(Range{160, 300}));
  EXPECT(replayed(site, "third") == Words(Range{160, 300}));
}

void trimmed_while_the_store_fails(Site& site) {
  back_up(site, 2);
  deny("PUT", "/trimmed-");
  site.tool("topic trim-prefix orders -o 100 --no-confirm");
  says(site.attempt("restore orders --into copy --timeout 3s"), 1, {"was trimmed"});
  site.stop({1});
  admit_all();
  site.start_alone();
  EXPECT(restored(site, "copy") == Words(Range{100, 200}));
}

void restore_waits_for_the_marks_of_a_deleted_topic(Site& site) {
  back_up(site, 2);
  deny("PUT", "/orders/");
  site.tool("topic trim-prefix orders -o 100 --no-confirm");
  site.tool("topic delete orders");
  os::sleep(kMinute);
  says(site.attempt("restore orders --into copy --timeout 3s"), 1, {"cannot finish", "--include-deleted"});
  says(site.attempt("restore orders --into whole --include-deleted --timeout 3s"), 1, {"gap at its end"});
  admit_all();
  EXPECT(restored(site, "copy") == Words(Range{100, 200}));
}

void restore_waits_for_the_mark_of_a_purge(Site& site) {
  back_up(site, 2);
  site.tool("topic alter-config orders --set retention.ms=1");
  leave_disks(site, "orders", 200);
  deny("PUT", "/trimmed-");
  site.tool("topic alter-config orders --delete retention.ms");
  os::sleep(kSecond);
  says(site.attempt("restore orders --into copy --timeout 3s"), 1, {"purged"});
  admit_all();
  write_hour(site, "orders", 2);
  wait_for_upload("orders", 300);
  EXPECT(restored(site, "copy") == Words(Range{200, 300}));
}

void promotion_follows_a_trim_to_the_end(Site& site) {
  site.start_alone(1);
  site.start_alone(2);
  const Operator source = site.via(1), target = site.via(2);
  for (const char* topic : {"copied", "behind"}) {
    source.tool("topic create {} -p 1", topic);
    source.produce(topic, Range{0, 10});
  }
  std::ofstream("link.json") << Json{{"bootstrap", {site.address(1)}},
                                     {"flows", {{{"topics", "copied|behind"}, {"lost", "gap"}}}}};
  target.tool("link create eu --file link.json");
  for (const char* topic : {"copied", "behind"}) {
    EVENTUALLY(target.attempt("topic describe {}", topic));
    target.expect_records(topic, Range{0, 10});
  }
  target.tool("topic alter-config behind --set retention.ms=-1");
  target.tool("link pause eu");
  source.produce("behind", Range{10, 20});
  for (const char* topic : {"copied", "behind"})
    source.tool("topic trim-prefix {} -o end --no-confirm", topic);
  target.tool("link promote eu");
  target.tool("link resume eu");
  for (const char* topic : {"copied", "behind"}) {
    EVENTUALLY(target.feed("20\n").attempt("produce {}", topic));
    target.expect_records(topic, Range{20, 21});
  }
  EXPECT(target.partition("behind").end == 21);
}

void purged_by_retention(Site& site) {
  back_up(site, 2);
  site.tool("topic alter-config orders --set retention.ms=1");
  leave_disks(site, "orders", 200);
  EXPECT(restored(site, "expired") == Words(Range{0, 200}));
  site.tool("topic alter-config orders --delete retention.ms");
  write_hour(site, "orders", 2);
  wait_for_upload("orders", 300);
  EXPECT(restored(site, "copy") == Words(Range{200, 300}));
  EXPECT(replayed(site, "again") == Words(Range{200, 300}));
  EXPECT(restored(site, "whole", "--include-deleted") == Words(Range{0, 300}));
}

void purge_outlasts_restarts_and_an_outage(Site& site) {
  back_up(site, 2);
  site.tool("topic alter-config orders --set retention.ms=1");
  leave_disks(site, "orders", 200);
  site.stop({1});
  site.start_alone();
  deny("PUT", "/trimmed-");
  site.tool("topic alter-config orders --delete retention.ms");
  os::sleep(kSecond);
  site.stop({1});
  admit_all();
  site.start_alone();
  write_hour(site, "orders", 2);
  wait_for_upload("orders", 300);
  EXPECT(restored(site, "copy") == Words(Range{200, 300}));
}

void purged_by_restarts(Site& site) {
  back_up(site, 2);
  const auto restart_with = [&](const char* retention) {
    site.kill({1});
    site.settings["log.retention.ms"] = retention;
    site.start_alone();
  };
  os::sleep(2 * kSecond);
  restart_with("1");
  leave_disks(site, "orders", 200);
  os::sleep(2 * kSecond);
  restart_with("-1");
  write_hour(site, "orders", 2);
  wait_for_upload("orders", 300);
  EXPECT(restored(site, "copy") == Words(Range{200, 300}));
  EXPECT(restored(site, "whole", "--include-deleted") == Words(Range{0, 300}));
}

void stop_archiving(const Site& site) {
  site.tool("config set --broker-defaults tributary.archive.topics=other");
  os::sleep(kSecond);
}

void trimmed_while_not_archived(Site& site) {
  back_up(site, 3);
  stop_archiving(site);
  site.tool("topic trim-prefix orders -o 50 --no-confirm");
  EXPECT(restored(site, "copy") == Words(Range{50, 300}));
  overload();
  site.tool("topic trim-prefix orders -o 160 --no-confirm");
  site.tool("topic delete orders");
  os::sleep(5 * kSecond);
  admit_all();
  EVENTUALLY(has(site.attempt("restore orders --into later --dry-run").errors, "160 offsets"));
  says(site.attempt("restore orders --into later --wait"), 1, {"may have a gap at its end"});
  EXPECT(site.read("later") == Words(Range{160, 300}));
  EVENTUALLY(keys_with({"/orders/", "/trimmed-"}).size() == 1);
}

void trim_outlasts_its_topic_and_a_restart(Site& site) {
  back_up(site, 3);
  stop_archiving(site);
  overload();
  site.tool("topic trim-prefix orders -o 160 --no-confirm");
  site.tool("topic delete orders");
  EVENTUALLY(site.files(1).glob("orders-0*/*.log").empty());
  site.kill({1});
  site.start_alone(1);
  admit_all();
  EVENTUALLY(has(site.attempt("restore orders --into later --dry-run").errors, "160 offsets"));
  EVENTUALLY(site.files(1).glob("orders-0*/*").empty());
}

void purged_while_not_archived(Site& site) {
  back_up(site, 2);
  stop_archiving(site);
  site.tool("topic alter-config orders --set retention.ms=1");
  leave_disks(site, "orders", 200);
  site.tool("topic alter-config orders --delete retention.ms");
  site.tool("topic delete orders");
  EVENTUALLY(has(site.attempt("restore orders --into copy --dry-run").errors, "200 offsets"));
}

void trims_of_other_topics_leave_the_bucket_alone(Site& site) {
  back_up(site, 1);
  site.tool("topic create scratch -p 1");
  site.produce("scratch", Range{0, 10});
  site.tool("topic trim-prefix scratch -o 5 --no-confirm");
  os::sleep(5 * kSecond);
  EXPECT(keys_with({"/scratch/"}).empty());
}

void raised_retention_keeps_the_backup(Site& site) {
  back_up(site, 2, "-c retention.ms=1");
  leave_disks(site, "orders", 200);
  site.tool("topic alter-config orders --set retention.ms=-1");
  os::sleep(2 * kSecond);
  EXPECT(restored(site, "copy") == Words(Range{0, 200}));
}

void trim_of_tiered_records_reaches_an_idle_mirror(Site& site) {
  use_bucket(site, "orders");
  site.start_alone(1);
  create_tiered(site, "orders", 3);
  site.start_alone(2);
  const Operator source = site.via(1), target = site.via(2);
  std::ofstream("link.json") << Json{{"bootstrap", {site.address(1)}},
                                     {"flows", {{{"topics", "orders"}, {"into", "copy"}}}}};
  target.tool("link create eu --file link.json");
  EVENTUALLY(target.attempt("topic describe copy"));
  target.expect_records("copy", Range{0, 300});
  os::sleep(5 * kSecond);
  source.tool("topic trim-prefix orders -o 50 --no-confirm");
  target.expect_records("copy", Range{50, 300});
}

// Hour 0 was a day ago, so a retention of 22.5 hours keeps only hour 2.
void tiered_retention_is_raised(Site& site) {
  use_bucket(site, "orders");
  site.start_alone();
  create_tiered(site, "orders", 3);
  site.tool("topic alter-config orders --set retention.ms={}", 45 * 1'800'000);
  site.stop({1});
  site.start_alone();
  deny("PUT", "/0/");
  site.tool("topic alter-config orders --set retention.ms=-1");
  for (int round = 0; round < 3; ++round) {
    EXPECT(site.read("orders") == Words(Range{200, 300}));
    if (round > 0) admit_all();
    os::sleep(20 * kSecond);
    site.stop({1});
    site.start_alone();
  }
  EXPECT(restored(site, "copy") == Words(Range{200, 300}));
  EXPECT(restored(site, "history", "--include-deleted") == Words(Range{0, 300}));
}

void send_tombstone(const Handle& producer, std::string_view key, TimestampMs time) {
  EXPECT(rd_kafka_producev(producer.get(), RD_KAFKA_VTYPE_TOPIC, "orders", RD_KAFKA_VTYPE_KEY, key.data(),
                           key.size(), RD_KAFKA_VTYPE_TIMESTAMP, time, RD_KAFKA_VTYPE_END) == 0);
  EXPECT(rd_kafka_flush(producer.get(), 10'000) == 0);
}

void deleted_keys(Site& site) {
  back_up(site, 0, "-c cleanup.policy=compact");
  std::string lines;
  for (const char* key : {"erased", "kept", "back", "aborted", "committed"})
    lines += fmt::format("{} {} <{}>\n", hour(1), key, key);
  site.feed(lines).tool(R"(produce orders -f '%d %k %v\n')");
  wait_for_upload("orders", 5);
  const Handle plain = open_client(RD_KAFKA_PRODUCER, site, 1);
  for (const char* key : {"erased", "back"}) send_tombstone(plain, key, hour(3));
  site.feed("back <again>\n").tool(R"(produce orders -f '%k %v\n')");
  const Handle teller = open_client(RD_KAFKA_PRODUCER, site, 1, {{"transactional.id", "teller"}});
  EXPECT(rd_kafka_init_transactions(teller.get(), 30'000) == nullptr);
  for (const std::string_view key : {"aborted", "committed"}) {
    EXPECT(rd_kafka_begin_transaction(teller.get()) == nullptr);
    send_tombstone(teller, key, hour(3));
    EXPECT((key == "aborted" ? rd_kafka_abort_transaction : rd_kafka_commit_transaction)(teller.get(),
                                                                                         30'000) == nullptr);
  }
  wait_for_upload("orders", 12);
  const auto values = [&](const std::string& into, const std::string& options) {
    Words all = restored(site, into, options);
    std::erase_if(all, [](const std::string& value) { return !value.starts_with('<'); });
    return all;
  };
  EXPECT(values("copy", "-c cleanup.policy=delete") == Words{"<kept>", "<aborted>", "<again>"});
  EXPECT(values("whole", "--include-deleted").size() == 6);
  EXPECT(values("before", fmt::format("--to {}", hour(2))).size() == 5);
}

void exact_time_range(Site& site) {
  back_up(site, 0);
  const Handle producer =
      open_client(RD_KAFKA_PRODUCER, site, 1, {{"linger.ms", "1000"}, {"compression.type", "lz4"}});
  for (const Ids& batch : {Ids{1, 3, 9}, Ids{8, 7}, Ids{2, 4, 6}}) {
    for (const int number : batch)
      send_record(producer, {"orders", 0}, {}, std::to_string(number), hour(number));
    EXPECT(rd_kafka_flush(producer.get(), 10'000) == 0);
  }
  wait_for_upload("orders", 8);
  says(site.attempt("restore orders --into span --from {} --to {} --wait", hour(3), hour(6)), 0,
       {"restored 2 records"});
  EXPECT(site.read("span") == Words{"3", "4"});
  EXPECT(counted(site, {{"from", std::to_string(hour(3))}, {"to", std::to_string(hour(6))}}) == 2);
}

// The markers have the time of the commit, which is after the time range.
void transactions_end_after_the_range(Site& site) {
  back_up(site, 0);
  Teller good(site, "good"), bad(site, "bad"), late(site, "late");
  good.send("orders", 1, "key", 5);
  bad.send("orders", 2, "key", 5);
  late.send("orders", 3).commit();
  bad.abort();
  good.send("orders", 4).commit();
  wait_for_upload("orders", 7);
  EXPECT(restored(site, "span", "--to -2h") == Words{"<value-1>"});
}

void records_without_timestamps(Site& site) {
  back_up(site, 0);
  Line line(site, 1);
  for (int value = 0; value < 3; ++value)
    EXPECT(line.produce_one({.partitions = {{"orders", 0}}, .value = value}) == ErrorCode::kNone);
  wait_for_upload("orders", 3);
  says(site.attempt("restore orders --into span --from -1h --wait"), 0,
       {"3 records have no timestamp", "restored 3 records"});
  says(site.attempt("replay orders --into again --from -1h --wait"), 0,
       {"without a timestamp", "not copied"});
}

void name_is_taken_again(Site& site) {
  back_up(site, 1, "-c max.message.bytes=500000");
  says(site.attempt("restore orders"), 1, {"the topic exists"});
  site.tool("group seek readers --to-offset 40 --topics orders");
  site.tool("topic delete orders");
  site.tool("topic create orders -p 1");
  site.produce("orders", Range{100, 120});
  wait_for_upload("orders", 20);
  os::sleep(2 * kSecond);
  EXPECT(Json::parse(ask_admin_port(site, 1, "GET", "/v1/topics/orders/timeline"))
             .at("deleted_topic_id")
             .is_string());
  says(site.attempt("restore orders --dry-run"), 0, {"would follow"});
  deny("GET", ".log");
  site.tool("restore orders");
  os::sleep(10 * kSecond);
  admit_all();
  site.tool("restore orders --wait");
  site.expect_records("orders", Range{0, 120});
  EXPECT(site.committed("readers", "orders") == 40 && has(site.tool("config list --topic orders"), "500000"));
  site.produce("orders", Range{120, 130});
  says(site.attempt("restore orders"), 1, {"the topic exists"});
  site.wait_until_healthy();
  os::sleep(2 * kSecond);
  EXPECT(restored(site, "copy") == Words(Range{0, 130}));
}

void mirror_has_the_records_of_a_second_restore(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  fill_hours(eu, "orders", 2);
  centre.expect_records("eu.orders", Range{0, 200});
  const std::string original = eu.json("topic describe orders").at(0).at("topic_id");
  int end = 200;
  for (const std::string& span :
       {fmt::format("--to {}", hour(1)), std::string(), fmt::format("--to {}", hour(0.5))}) {
    eu.tool("topic delete orders");
    eu.tool("restore orders --topic-id={} {} --wait", original, span);
    eu.produce("orders", Range{end, end + 10});
    centre.expect_records("eu.orders", Range{0, end += 10});
  }
}

const Subject kSubject("archive-erasure", {SCENARIO(trimmed_records),
                                           SCENARIO(trimmed_while_the_store_fails),
                                           SCENARIO(purged_by_retention),
                                           SCENARIO(purged_by_restarts),
                                           SCENARIO(trimmed_while_not_archived),
                                           SCENARIO(trim_outlasts_its_topic_and_a_restart),
                                           SCENARIO(restore_waits_for_the_marks_of_a_deleted_topic),
                                           SCENARIO(restore_waits_for_the_mark_of_a_purge),
                                           SCENARIO(promotion_follows_a_trim_to_the_end),
                                           SCENARIO(purged_while_not_archived),
                                           SCENARIO(trims_of_other_topics_leave_the_bucket_alone),
                                           SCENARIO(trim_of_tiered_records_reaches_an_idle_mirror),
                                           SCENARIO(purge_outlasts_restarts_and_an_outage),
                                           SCENARIO(raised_retention_keeps_the_backup),
                                           SCENARIO(tiered_retention_is_raised),
                                           SCENARIO(deleted_keys),
                                           SCENARIO(exact_time_range),
                                           SCENARIO(transactions_end_after_the_range),
                                           SCENARIO(records_without_timestamps),
                                           SCENARIO(name_is_taken_again),
                                           SCENARIO(mirror_has_the_records_of_a_second_restore)});

}  // namespace
}  // namespace tributary::sim::daemon::archive_erasure
