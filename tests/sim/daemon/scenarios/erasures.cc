// An erasure takes one customer's records from every disk and every object, and leaves all others. Its proof
// waits for what it cannot reach.
#include <re2/re2.h>

#include "scenarios/erased.h"
#include "scenarios/failed_over.h"
#include "unit/table/table_reader.h"

namespace tributary::sim::daemon::erasures {
namespace {

using namespace erased;

Words rows_in_table(const std::string& topic) {
  const Words versions = keys_with({"tables/", fmt::format("/{}/metadata/", topic)});
  if (versions.empty()) return {};
  Words values;
  for (const Json& row : table::test::TableContent(bucket().objects.objects(),
                                                   versions[0].substr(0, versions[0].rfind('/') + 1))
                             .rows)
    values.push_back(row["value_text"].get<std::string>());
  return sorted(values);
}

void logs_lose_only_the_customer(Site& site) {
  site.form();
  site.tool("topic create orders -p 2");
  produce_plain(site, "orders", orders(0, 100));
  site.produce("orders", orders(100, 200), 1);
  EXPECT(
      says(site.attempt("topic erase orders {} --no-confirm", kCustomer), 1, {"20 of the 200", "--force"}));
  EXPECT(says(site.attempt("topic erase orders {} --force", kCustomer), 2, {"--no-confirm"}));
  EXPECT(says(site.attempt("topic erase orders --key nobody --no-confirm"), 1, {"matches no record"}));
  EXPECT(says(site.attempt("topic erase orders --filter 'offset == 3' --no-confirm"), 2, {"offset"}));
  EXPECT(says(site.attempt("topic erase order {} --no-confirm", kCustomer), 1, {"no topic order"}));
  EXPECT(site.json("topic erase orders {} --dry-run", kCustomer)[0]["found"] == 20 &&
         site.json("erasure list").empty());
  site.expect_records("orders", orders(0, 100));

  const std::string id = erase(site);
  expect_state(site, id, "done");
  EXPECT(site.json("erasure status {}", id)["places"][0]["erased"] == 20);
  expect_no_trace(site);
  site.kill({1, 2, 3});
  site.form();
  site.expect_records("orders", orders(0, 100, false));
  site.expect_records("orders", orders(100, 200, false), 1);
  EXPECT(site.partition("orders").end == 100);
}

void later_records_stay(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  site.stop({3});
  const std::string id = erase(site);
  produce_plain(site, "orders", orders(10, 20));
  site.form({3});
  expect_state(site, id, "done");
  Words expected = orders(0, 10, false);
  expected.append_range(orders(10, 20));
  site.expect_records("orders", expected);
}

void proof_waits_for_a_broker(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 100));
  site.kill({3});
  EVENTUALLY(site.broker(3).state != "up" && site.partition("orders").isr.size() == 2);
  const std::string id = erase(site);
  site.expect_records("orders", orders(0, 100, false));
  os::sleep(2 * kMinute);
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"broker 3", "it is down", "pending"}));
  site.kill({1, 2});
  site.form();
  expect_state(site, id, "done");
  expect_no_trace(site);
}

void cancelling_deletes_the_filter(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  site.stop({3});
  const std::string id = erase(site);
  site.expect_records("orders", orders(0, 10, false));
  site.tool("erasure cancel {}", id);
  expect_state(site, id, "cancelled");
  EVENTUALLY(files_with(site, 1, "/customer").empty() && files_with(site, 2, "/customer").empty());
}

void archive_files_and_table(Site& site) {
  use_hourly_files(site, "orders");
  site.form();
  site.tool("topic create orders -p 1 -c tributary.table=records {}", kTiered);
  for (int n = 0; n < 200; n += 50) {
    std::string lines;
    for (const std::string& value : orders(n, n + 50)) lines += fmt::format("{} {}\n", hour(n / 50), value);
    site.feed(lines).tool(R"(produce orders -z none -f '%d %v\n')");
    wait_for_upload("orders", n + 50);
  }
  leave_disks(site, "orders", 150);
  site.expect_records("orders", orders(0, 200));
  EVENTUALLY(rows_in_table("orders") == sorted(orders(0, 200)) &&
             keys_with({"orders/hourly", ".avro"}).size() == 4);
  const Words files = keys_with({"orders/hourly", ".avro"});
  Objects originals;
  for (const std::string& key : stored_segments("orders")) originals[key] = object_at(key);

  deny("PUT", ".log");
  const std::string id = erase(site);
  EVENTUALLY(says(site.attempt("erasure status {}", id), 1, {"archive", "AccessDenied"}));
  admit_all();
  expect_state(site, id, "done");
  expect_no_trace(site);
  EXPECT(keys_with({"orders/hourly", ".avro"}) == files &&
         rows_in_table("orders") == sorted(orders(0, 200, false)));
  EXPECT(keys_with({"tables/", ".parquet"}).size() <= 8);
  site.expect_records("orders", orders(0, 200, false));
  site.tool("archive verify --deep");
  site.tool("table verify orders");

  put_back(originals);
  site.tool("restore orders --into again --include-deleted --wait");
  site.expect_records("again", orders(0, 200, false));
}

void tag_of_an_hourly_file_has_only_digits(Site& site) {
  use_hourly_files(site, "orders");
  site.start_alone();
  site.tool("topic create orders -p 1");
  site.feed(fmt::format("{} {}\n", hour(0), orders(3, 4)[0])).tool(R"(produce orders -z none -f '%d %v\n')");
  EVENTUALLY(!keys_with({"orders/hourly", ".avro"}).empty());
  auto [key, content] = Objects::value_type(*lose(keys_with({"orders/hourly", ".avro"})).begin());
  const std::string renamed = key.substr(0, key.size() - std::strlen("12345678.avro")) + "12345678.avro";
  put_back({{renamed, content}});
  expect_state(site, erase(site), "done");
  EXPECT(object_at(renamed) != content);
}

void deleted_segment_does_not_return_after_a_power_cut(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  site.start_alone();
  site.tool("topic create orders -p 1 -c retention.ms=5000 -c file.delete.delay.ms=20000");
  produce_plain(site, "orders", orders(0, 10));
  EVENTUALLY(std::ranges::any_of(files_with(site, 1, "secret"),
                                 [](const std::string& path) { return path.ends_with(".deleted"); }));
  expect_state(site, erase(site), "done");
  site[1].cut_power();
  expect_no_trace(site, {1});
}

void archive_has_moved(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  wait_for_upload("orders", 10);
  site.stop({1, 2, 3});
  site.settings["tributary.archive.s3.prefix"] = "moved/";
  site.form();
  const std::string id = erase(site);
  expect_state(site, id, "incomplete");
  const std::string errors = site.attempt("erasure status {}", id).errors;
  std::string way_out;
  EXPECT(re2::RE2::PartialMatch(errors, "earlier archive.*'tributary (config unset [^']*)'", &way_out));
  for (const std::string& key : keys_with({}))
    if (!key.starts_with("moved/")) EXPECT(bucket().objects.remove(key));
  site.tool("{}", way_out);
  expect_state(site, erase(site), "done");
  expect_no_trace(site);
}

void changed_values_need_a_second_confirmation(Site& site) {
  site.form();
  site.tool("topic create orders -p 1");
  std::ofstream("ids.txt") << "4200\r\n4.201E+03\r\n4202.0\r\n4203;\r\n12e34\r\n";
  EXPECT(says(site.attempt("topic erase orders --values-file ids.txt --no-confirm"), 1,
              {"3 of the 5 lines", "--force"}));
}

void earlier_value_of_a_key_does_not_return(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1 -c cleanup.policy=compact -c tributary.table=latest");
  const auto write = [&](const char* key, const std::string& value) {
    site.feed(value + "\n").tool("produce orders -z none -k {}", key);
  };
  write("a", orders(0, 1)[0]);
  write("b", orders(1, 2)[0]);
  write("a", orders(3, 4)[0]);
  EVENTUALLY(rows_in_table("orders").size() == 2);
  expect_state(site, erase(site), "done");
  site.expect_records("orders", orders(1, 2));
  EXPECT(rows_in_table("orders") == orders(1, 2));
  site.tool("restore orders --into again --wait");
  site.expect_records("again", orders(1, 2));
}

void what_stays_is_named(Site& site) {
  use_bucket(site, "orders");
  site.form();
  site.tool("topic create orders -p 1");
  produce_plain(site, "orders", orders(0, 10));
  wait_for_upload("orders", 10);
  deny("DELETE", ".log");
  std::string id = erase(site);
  expect_state(site, id, "incomplete");
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"archive", "incomplete", "AccessDenied"}));
  admit_all();
  expect_state(site, erase(site), "done");

  produce_plain(site, "orders", {"secret, but not JSON"});
  id = erase(site);
  expect_state(site, id, "incomplete");
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"cannot read", "offset 10 of partition 0"}));
  site.tool(R"(topic erase orders --filter 'contains("secret")' --no-confirm --force)");
  expect_no_trace(site);
  site.expect_records("orders", orders(0, 10, false));
}

std::string erase_everywhere(const Platform& platform) {
  return platform
      .run("erase",
           R"(orders bids --filter 'contains("secret")' --no-confirm --force --wait 0s --output json)")
      .json()["id"];
}

// It goes down right after the order, with records that the centre has not copied yet.
void region_is_down_for_a_day(Site& site) {
  Platform platform(site);
  platform.use_archive("bids");
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(0, 20));
  EVENTUALLY(platform.values("central", "bids").size() == 20);
  centre.tool("link pause eu");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(20, 40));
  const std::string id = erase_everywhere(platform);
  site.kill(Platform::nodes("eu"));
  centre.tool("link resume eu");
  EVENTUALLY(platform.values("central", "bids") == sorted(orders(0, 20, false)));
  for (Node* node : site.cluster.nodes) node->machine.wall_offset += 24 * kHour;
  os::sleep(3 * kMinute);
  EXPECT(says(platform.run("erasure", id), 1, {"pending"}));
  platform.deploy("central");
  platform.start("eu");
  WITHIN(5 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  for (const char* topic : {"eu.orders", "bids"})
    EXPECT(platform.values("central", topic) == sorted(orders(0, 40, false)));
  EVENTUALLY(platform.run("verify", "--deep"));

  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  EVENTUALLY(platform.run("recover", "eu"));
  EXPECT(platform.values("eu", "orders") == sorted(orders(0, 40, false)));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void region_is_down_at_the_order(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = "orders|again|dlq.*";
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(0, 20));
  eu.tool("replay orders --into again --wait");
  eu.tool("topic create dlq.a -p 1 -c errors.deadletterqueue.group.enable=true");
  write_letter(eu, "dlq.a", "again", orders(3, 4)[0]);
  EVENTUALLY(centre.attempt("topic describe eu.again") && centre.attempt("topic describe eu.dlq.a"));
  EVENTUALLY(platform.values("central", "eu.dlq.a").size() == 1);
  EVENTUALLY(platform.values("central", "eu.again").size() == 20);
  centre.tool("link pause eu");
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(20, 40));
  write_letter(eu, "dlq.a", "orders", orders(3, 4)[0]);
  site.kill(Platform::nodes("eu"));
  centre.tool("link resume eu");
  const std::string id = erase_everywhere(platform);
  for (Node* node : site.cluster.nodes) node->machine.wall_offset += 24 * kHour;
  os::sleep(3 * kMinute);
  platform.deploy("central");
  platform.start("eu");
  WITHIN(5 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  for (const char* topic : {"eu.orders", "bids"})
    EXPECT(platform.values("central", topic) == sorted(orders(0, 40, false)));
  EXPECT(platform.values("central", "eu.again") == sorted(orders(0, 20, false)));
}

void failed_over_region_gets_the_order(Site& site) {
  Platform platform(site);
  platform.begin();
  produce_plain(platform.at("eu"), "orders", orders(0, 10));
  EVENTUALLY(platform.at("central").attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.orders").size() == 10);
  site.kill(Platform::nodes("eu"));
  EVENTUALLY(platform.run("failover", "eu"));
  const std::string filter = R"(orders --filter 'contains("secret")' --no-confirm --wait 0s --output json)";
  produce_plain(platform.at("central"), "eu.orders", Words(200, "other"));
  const std::string careful = platform.run("erase", filter).json()["id"];
  platform.start("eu");
  WITHIN(5 * kMinute, says(platform.run("erasure", careful), 1, {"incomplete", "1 of the 10"}));
  EXPECT(platform.values("eu", "orders").size() == 10);

  site.kill(Platform::nodes("eu"));
  const std::string forced = platform.run("erase", filter + " --force").json()["id"];
  os::sleep(3 * kMinute);
  platform.start("eu");
  WITHIN(5 * kMinute, platform.run("erasure", forced));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void copies_are_known_after_recoveries(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  EVENTUALLY(centre.attempt("topic describe all"));
  EVENTUALLY(platform.values("central", "all").size() == 10);
  platform.wait_until_archived("eu");
  eu.tool("restore orders --into restored --wait");
  eu.tool("replay orders --into replayed --wait");
  platform.link()["flows"].erase(2);
  platform.render();
  platform.deploy("central");
  for (const char* cluster : {"eu", "central", "eu"}) {
    os::sleep(5 * kSecond);
    platform.wait_until_archived(cluster);
    platform.start_empty(cluster);
    EVENTUALLY(platform.run("recover", cluster));
  }
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  for (const char* topic : {"restored", "replayed"})
    EXPECT(platform.values("eu", topic) == sorted(orders(0, 10, false)));
  EXPECT(platform.values("central", "all") == sorted(orders(0, 10, false)));
}

void records_that_a_failback_has_saved(Site& site) {
  Platform platform(site);
  fail_over_orders(platform);
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  produce_plain(centre, "eu.orders", orders(10, 20));
  EVENTUALLY(platform.run("failback", "eu"));
  EXPECT(platform.values("eu", "orders.saved-1") == sorted(orders(0, 10)));
  const std::string id = erase_everywhere(platform);
  WITHIN(5 * kMinute, platform.run("erasure", id));
  EXPECT(platform.values("eu", "orders.saved-1") == sorted(orders(0, 10, false)));
  EXPECT(platform.values("eu", "orders").size() == 11 &&
         platform.values("eu", "orders") == platform.values("central", "eu.orders"));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

// After a restart, a log no longer knows whether compaction has removed tombstones.
void link_copies_on_through_erased_batches(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu");
  produce_plain(eu, "orders", orders(0, 10));
  EVENTUALLY(platform.at("central").attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.orders").size() == 10);
  site.kill(Platform::nodes("central"));
  produce_plain(eu, "orders", orders(10, 20));
  const std::string missed = erase_everywhere(platform);
  EVENTUALLY(eu.attempt("erasure status {}", missed));
  platform.deploy("eu");
  platform.start("central");
  EVENTUALLY(platform.values("central", "eu.orders").size() == 19);
  for (const int node : Platform::nodes("central")) EXPECT(!has(site.log(node), "copies them again"));
  WITHIN(3 * kMinute, says(platform.run("erasure", missed), 1) &&
                          has(platform.run("erasure", missed).output, "incomplete"));
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void failback_copies_nothing_twice(Site& site) {
  Platform platform(site);
  platform.cluster("central")["topics"]["all"] = {{"partitions", 1}};
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  produce_plain(eu, "orders", orders(0, 10));
  EVENTUALLY(centre.attempt("topic describe eu.orders"));
  EVENTUALLY(platform.values("central", "eu.orders").size() == 10 &&
             platform.values("central", "all").size() == 10);
  site.kill(Platform::nodes("eu"));
  EVENTUALLY(platform.run("failover", "eu"));
  produce_plain(centre, "eu.orders", orders(10, 20));
  erase_everywhere(platform);
  EVENTUALLY(platform.values("central", "eu.orders").size() == 18);
  platform.deploy_unhealthy("central");
  platform.start("eu");
  EVENTUALLY(platform.run("failback", "eu"));
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  EXPECT(platform.values("central", "all") == sorted(orders(0, 20, false)));
  EXPECT(platform.values("eu", "orders") == sorted(orders(0, 20, false)));
  EVENTUALLY(platform.run("verify", "--deep"));
}

// Each cluster has then been the source of the other one.
void region_was_failed_back_and_recovered(Site& site) {
  Platform platform(site);
  platform.use_archive();
  fail_over_orders(platform);
  const Operator eu = platform.at("eu");
  EVENTUALLY(platform.run("failback", "eu"));
  produce_plain(eu, "orders", orders(0, 10));
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  EVENTUALLY(platform.run("recover", "eu"));
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
  EVENTUALLY(platform.run("failover", "eu --handover"));
}

void centre_awaits_recovery(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  for (const char* topic : {"orders", "bids"}) produce_plain(platform.at("eu"), topic, orders(0, 10));
  EVENTUALLY(platform.values("central", "bids").size() == 10 &&
             platform.values("central", "eu.orders").size() == 10);
  platform.wait_until_archived("central");
  platform.start_empty("central");
  const std::string early = erase_everywhere(platform);
  EVENTUALLY(platform.at("eu").attempt("erasure status {}", early));
  EXPECT(says(platform.run("erasure", early), 1, {"central", "awaiting recovery"}));

  site.kill(Platform::nodes("eu"));
  platform.run("recover", "central --timeout 20s");
  erase_everywhere(platform);
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == sorted(orders(0, 10, false)));
  platform.start("eu");
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  os::sleep(3 * kMinute);  // for the erasure that the region has missed
  expect_no_trace(site, {1, 2, 3, 4, 5, 6});
}

void centre_has_started_with_another_archive(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  produce_plain(platform.at("eu"), "bids", orders(0, 10));
  EVENTUALLY(platform.values("central", "bids").size() == 10);
  platform.wait_until_archived("central");
  for (const int node : Platform::nodes("central"))
    site[node].settings["tributary.archive.s3.prefix"] = "typo/";
  platform.start_empty("central");
  EXPECT(
      says(platform.run("erase", "bids --key 1 --no-confirm --force"), 1, {"central", "s3.prefix", "typo/"}));
  EXPECT(platform.at("eu").json("erasure list").empty());
}

void links_compare_an_erased_last_batch(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu");
  for (const char* topic : {"orders", "bids"}) {
    produce_plain(eu, topic, orders(0, 3));
    produce_plain(eu, topic, orders(3, 4));
  }
  EVENTUALLY(platform.values("central", "bids").size() == 4);
  const std::string id = erase_everywhere(platform);
  WITHIN(3 * kMinute, platform.run("erasure", id));
  for (const char* cluster : {"eu", "central"}) platform.deploy(cluster);
  EVENTUALLY(platform.run("failover", "eu"));
  EVENTUALLY(platform.run("failback", "eu"));
  for (const char* topic : {"orders", "bids"}) produce_plain(eu, topic, orders(4, 5));
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == orders(0, 5, false));
  for (int node = 1; node <= 6; ++node) EXPECT(!has(site.log(node), "without a check for a rollback"));
}

void decommissioned_broker_stays_in_the_proof(Site& site) {
  site.separate({1}, {2, 3, 4, 5});
  site.form({1, 2, 3, 4, 5});
  site.tool("topic create orders -p 4");
  produce_plain(site, "orders", orders(0, 10));
  site.kill({5});
  EVENTUALLY(site.broker(5).state == "OFFLINE");
  const std::string id = erase(site);
  EVENTUALLY(has(site.attempt("erasure status {}", id).errors, "broker 5"));
  site.tool("broker decommission 5 --wait");
  expect_state(site, id, "incomplete");
  EXPECT(says(site.attempt("erasure status {}", id), 1, {"broker 5", "wipe its disks"}));
  expect_state(site, erase(site), "done");
}

const Subject kSubject("erasures", {SCENARIO(logs_lose_only_the_customer),
                                    SCENARIO(later_records_stay),
                                    SCENARIO(proof_waits_for_a_broker),
                                    SCENARIO(cancelling_deletes_the_filter),
                                    SCENARIO(archive_files_and_table),
                                    SCENARIO(tag_of_an_hourly_file_has_only_digits),
                                    SCENARIO(deleted_segment_does_not_return_after_a_power_cut),
                                    SCENARIO(archive_has_moved),
                                    SCENARIO(changed_values_need_a_second_confirmation),
                                    SCENARIO(earlier_value_of_a_key_does_not_return),
                                    SCENARIO(what_stays_is_named),
                                    SCENARIO(region_is_down_for_a_day),
                                    SCENARIO(region_is_down_at_the_order),
                                    SCENARIO(failed_over_region_gets_the_order),
                                    SCENARIO(copies_are_known_after_recoveries),
                                    SCENARIO(records_that_a_failback_has_saved),
                                    SCENARIO(link_copies_on_through_erased_batches),
                                    SCENARIO(failback_copies_nothing_twice),
                                    SCENARIO(region_was_failed_back_and_recovered),
                                    SCENARIO(centre_awaits_recovery),
                                    SCENARIO(centre_has_started_with_another_archive),
                                    SCENARIO(links_compare_an_erased_last_batch),
                                    SCENARIO(decommissioned_broker_stays_in_the_proof)});

}  // namespace
}  // namespace tributary::sim::daemon::erasures
