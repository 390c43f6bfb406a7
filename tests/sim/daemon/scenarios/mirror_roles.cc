// Groups skip nothing when a topic changes its cluster, and a mirror keeps the retention that it shows.
#include <fstream>

#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::mirror_roles {
namespace {

constexpr int kEu = 1, kCentre = 4, kUs = 7;

void link(const Site& site, int to, const char* name, int from, const char* flow, const char* more = "") {
  Json definition = Json::parse(fmt::format(R"({{"groups": "billing", "flows": [{}] {}}})", flow, more));
  definition["bootstrap"] = site.address(from);
  std::ofstream("link.json") << definition;
  site.via(to).tool("link create {} --file link.json", name);
}

void seek(const Operator& site, const char* topic, Offset offset) {
  site.tool("group seek billing --to-offset {} -t {}", offset, topic);
}

void begin(Site& site, const char* options = "") {
  for (const int node : {kEu, kCentre}) site.start_alone(node);
  site.via(kEu).tool("topic create orders -p 1 {}", options);
  site.via(kEu).produce("orders", Range{0, 100});
}

void wait_until_writable(const Operator& site, const char* topic, const char* value) {
  EVENTUALLY(site.feed(fmt::format("{}\n", value)).attempt("produce {} --timeout 2s", topic));
}

constexpr const char* kNamed = R"({"topics": ".*orders", "into": "{link}.{topic}"})";

void promotion_copies_offsets_a_last_time(Site& site) {
  begin(site);
  link(site, kCentre, "eu", kEu, kNamed, R"(, "group_sync_ms": 3600000)");
  const Operator centre = site.via(kCentre);
  centre.expect_records("eu.orders", Range{0, 100});
  site.via(kEu).produce("orders", Range{100, 110});
  seek(site.via(kEu), "orders", 110);
  centre.tool("link promote eu");
  wait_until_writable(centre, "eu.orders", "own");
  EXPECT(centre.committed("billing", "eu.orders") == 110);
}

void failover_and_back_twice(Site& site) {
  begin(site);
  const Operator eu = site.via(kEu), centre = site.via(kCentre);
  link(site, kCentre, "eu", kEu, kNamed);
  link(site, kEu, "centre", kCentre, kNamed);
  Words all = Range{0, 100};
  for (const char* value : {"first", "second"}) {
    centre.expect_records("eu.orders", all);
    centre.tool("link failover eu");
    wait_until_writable(centre, "eu.orders", value);
    all.emplace_back(value);
    os::sleep(6 * kSecond);  // the other link learns of it
    eu.produce("orders", Range{500, 550});
    seek(eu, "orders", std::ssize(all) + 40);
    EVENTUALLY(
        says(eu.attempt("link failback centre --dry-run"), 0, {"50 records that only this cluster had"}));
    eu.tool("link failback centre");
    EVENTUALLY(eu.committed("billing", "orders") == std::ssize(all) - 1);
    eu.expect_records("orders", all);
    EVENTUALLY(eu.attempt("link promote centre"));
    wait_until_writable(eu, "orders", "home");
    all.emplace_back("home");
    EVENTUALLY(centre.attempt("link failback eu"));
  }
  centre.expect_records("eu.orders", all);
  EXPECT(!has(eu.tool("topic list"), "centre.") && !has(centre.tool("topic list"), "eu.centre"));
}

// The producers have stayed in the region.
void failover_is_given_up(Site& site) {
  begin(site);
  const Operator centre = site.via(kCentre);
  link(site, kCentre, "eu", kEu, kNamed);
  centre.expect_records("eu.orders", Range{0, 100});
  centre.tool("link failover eu");
  wait_until_writable(centre, "eu.orders", "own");
  site.via(kEu).produce("orders", Range{100, 110});
  EVENTUALLY(says(centre.attempt("link failback eu"), 1, {"name the topic with --topic"}));
  centre.tool("link failback eu --topic eu.orders");
  centre.expect_records("eu.orders", Range{0, 110});
  EXPECT(centre.read("eu.orders.saved-1") == Words{"own"});
}

void gathering_goes_on_from_a_stand_in(Site& site) {
  begin(site);
  site.start_alone(kUs);
  const Operator centre = site.via(kCentre), us = site.via(kUs);
  link(site, kCentre, "eu", kEu, R"({"topics": "orders", "mode": "gather", "into": "all"})");
  link(site, kUs, "eu", kEu, kNamed);
  centre.expect_records("all", Range{0, 100});
  centre.tool("link delete eu");
  site.via(kEu).produce("orders", Range{100, 120});
  us.expect_records("eu.orders", Range{0, 120});
  site.kill({kEu});
  us.tool("link failover eu");
  wait_until_writable(us, "eu.orders", "120");
  link(site, kCentre, "us", kUs, R"({"topics": "eu.orders", "mode": "gather", "into": "all"})");
  centre.expect_records("all", Range{0, 121});
}

void copied_offsets_do_not_expire(Site& site) {
  site[kCentre].settings.insert(
      {{"offsets.retention.minutes", "1"}, {"offsets.retention.check.interval.ms", "1000"}});
  begin(site);
  seek(site.via(kEu), "orders", 50);
  link(site, kCentre, "eu", kEu, kNamed);
  EVENTUALLY(site.via(kCentre).committed("billing", "eu.orders") == 50);
  THROUGHOUT(3 * kMinute, site.via(kCentre).committed("billing", "eu.orders") == 50);
}

void one_group_name_in_two_regions(Site& site) {
  constexpr const char* kGathered = R"({"topics": "orders", "mode": "gather"})";
  begin(site);
  site.start_alone(kUs);
  const Operator centre = site.via(kCentre), us = site.via(kUs);
  us.tool("topic create orders -p 1");
  seek(site.via(kEu), "orders", 10);
  link(site, kCentre, "eu", kEu, kGathered);
  centre.expect_records("orders", Range{0, 100});
  link(site, kCentre, "us", kUs, kGathered);
  us.produce("orders", Range{100, 200});
  seek(us, "orders", 50);
  const auto next = [&] {
    return centre.tool("consume orders -o {} -n 1 -f %v", centre.committed("billing", "orders"));
  };
  EVENTUALLY(next() == "10");
  THROUGHOUT(20 * kSecond, next() == "10");
  seek(site.via(kEu), "orders", 100);
  EVENTUALLY(next() == "150");
  centre.tool("link pause eu");
  seek(us, "orders", 60);
  EVENTUALLY(has(centre.json("link describe us").at("reason").dump(), "the source of link eu"));
  EXPECT(next() == "150");
}

std::string setting_of(const Operator& site, const char* topic, const char* name) {
  return words_of(lines_of(site.tool("config get --topic {} {}", topic, name)).back()).at(3);
}

void mirror_outlives_the_retention_of_its_source(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  for (const int node : {1, 2, 3}) site[node].settings["log.retention.ms"] = "120000";
  site[kCentre].settings["log.retention.ms"] = "2592000000";
  site.form();
  site.start_alone(kCentre);
  const Operator eu = site.via(Ids{1, 2, 3}), centre = site.via(kCentre);
  eu.tool("topic create orders -p 1");
  eu.produce("orders", Range{0, 100});
  link(site, kCentre, "eu", kEu, kNamed);
  centre.expect_records("eu.orders", Range{0, 100});
  centre.tool("link pause eu");
  eu.tool("topic trim-prefix orders -o 30 --no-confirm");
  const int leader = eu.partition("orders").leader;
  site.stop({leader});
  site.start({leader});
  WITHIN(5 * kMinute, eu.partition("orders").start == 100);
  centre.tool("link resume eu");
  eu.produce("orders", Range{100, 110});
  centre.expect_records("eu.orders", Range{30, 110});
  EXPECT(setting_of(centre, "eu.orders", "retention.ms") == "2592000000");
  centre.tool("link failover eu");
  wait_until_writable(centre, "eu.orders", "own");
  EVENTUALLY(centre.attempt("link failback eu --topic eu.orders"));
  eu.produce("orders", Range{110, 120});
  centre.expect_records("eu.orders", Range{30, 120});
}

void mirror_gets_the_defaults_of_its_source(Site& site) {
  site[kEu].settings["message.max.bytes"] = "5000000";
  site[kCentre].settings["log.cleanup.policy"] = "compact";
  begin(site, "-c retention.ms=3600000");
  link(site, kCentre, "eu", kEu, R"({"topics": "orders", "into": "copy", "retention_ms": -1})");
  site.via(kCentre).expect_records("copy", Range{0, 100});
  for (const auto& [name, value] :
       {std::pair("max.message.bytes", "5000000"), {"cleanup.policy", "delete"}, {"retention.ms", "-1"}})
    EXPECT(setting_of(site.via(kCentre), "copy", name) == value);
}

void mirror_fills_a_gap_from_the_archive(Site& site) {
  use_bucket(site);
  site[kEu].settings["tributary.archive.topics"] = "orders";
  begin(site, "-c retention.ms=5000");
  const Operator eu = site.via(kEu), centre = site.via(kCentre);
  link(site, kCentre, "eu", kEu, R"({"topics": "orders", "archive": true, "retention_ms": -1})");
  centre.expect_records("orders", Range{0, 100});
  centre.tool("link pause eu");
  eu.produce("orders", Range{100, 200});
  EVENTUALLY(eu.partition("orders").start == 200);
  centre.tool("link resume eu");
  centre.expect_records("orders", Range{0, 200});
}

void mirror_keeps_its_records_before_a_gap(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  begin(site, "-c retention.ms=5000");
  const Operator eu = site.via(kEu), centre = site.via(kCentre);
  link(site, kCentre, "eu", kEu, R"({"topics": "orders", "lost": "gap", "retention_ms": -1})");
  centre.expect_records("orders", Range{0, 100});
  centre.tool("link pause eu");
  eu.produce("orders", Range{500, 600});
  EVENTUALLY(eu.partition("orders").start == 200);
  centre.tool("link resume eu");
  eu.produce("orders", Range{100, 110});
  centre.expect_records("orders", Range{0, 110});
  EXPECT(centre.partition("orders").end == 210);
  site.stop({kCentre});
  site.start_alone(kCentre);
  centre.expect_records("orders", Range{0, 110});
}

void gathering_shows_what_it_waits_for(Site& site) {
  begin(site);
  const Operator eu = site.via(kEu), centre = site.via(kCentre);
  const auto copy = [&] { return centre.json("link describe eu").at("partitions").at(0); };
  centre.tool("topic create orders -p 1 -c max.message.bytes=2000");
  link(site, kCentre, "eu", kEu, R"({"topics": "orders", "mode": "gather"})");
  Teller teller(site, "teller");
  teller.send("orders", 1);
  eu.produce("orders", {std::string(5000, 'x')});
  EVENTUALLY(has(copy().at("reason").dump(), "open at offset 100") && copy().at("lag") == 2);
  teller.abort();
  EVENTUALLY(copy().at("state") == "failed");
  centre.tool("config set --topic orders max.message.bytes=100000");
  WITHIN(5 * kSecond, centre.read("orders").size() == 101);
}

const Subject kSubject("mirror-roles",
                       {SCENARIO(promotion_copies_offsets_a_last_time), SCENARIO(failover_and_back_twice),
                        SCENARIO(failover_is_given_up), SCENARIO(gathering_goes_on_from_a_stand_in),
                        SCENARIO(copied_offsets_do_not_expire), SCENARIO(one_group_name_in_two_regions),
                        SCENARIO(mirror_outlives_the_retention_of_its_source),
                        SCENARIO(mirror_gets_the_defaults_of_its_source),
                        SCENARIO(mirror_fills_a_gap_from_the_archive),
                        SCENARIO(mirror_keeps_its_records_before_a_gap),
                        SCENARIO(gathering_shows_what_it_waits_for)});

}  // namespace
}  // namespace tributary::sim::daemon::mirror_roles
