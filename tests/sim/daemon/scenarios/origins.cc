// Links go on exactly when a region or the centre is lost and restored, and when partitions are added.
#include "os/network.h"
#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::origins {
namespace {

constexpr const char* kOtherId = "cmVzdG9yZWQtcmVnaW9uMQ";

void send(const Platform& platform, Range values) {
  for (const char* topic : {"bids", "orders"}) platform.at("eu").produce(topic, values);
}

Words joined(Words first, const Words& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

void expect_in_centre(const Platform& platform, const Words& values) {
  for (const char* topic : {"bids", "eu.orders"}) platform.at("central").expect_records(topic, values);
}

std::string first_unread(const Operator& site, const char* topic) {
  return site.tool("consume {} -p 0 -o {} -n 1 -f %v", topic, site.committed("billing", topic));
}

// The files of a deleted topic do not wait for the end of the hour.
void expect_all_rows(const Operator& centre, const Ids& rows) {
  EVENTUALLY(centre.read("eu.orders").size() == 2);
  centre.tool("link pause eu");
  centre.tool("topic delete bids eu.orders");
  EVENTUALLY(hourly_rows() == rows);
  THROUGHOUT(5 * kSecond, hourly_rows() == rows);
}

// The archive gets the first 100 records, and the centre `copied`.
void begin_with_records(Platform& platform, int copied) {
  platform.use_archive("bids|eu.orders");
  platform.begin();
  send(platform, {0, std::min(copied, 100)});
  expect_in_centre(platform, Range{0, std::min(copied, 100)});
  if (copied < 100) {
    platform.at("central").tool("link pause eu");
    os::sleep(kSecond);
    send(platform, {copied, 100});
  }
  platform.wait_until_archived("eu");
  if (copied <= 100) return;
  deny("PUT", platform.id_of("eu"));
  send(platform, {100, copied});
  expect_in_centre(platform, Range{0, copied});
}

void restore(Platform& platform, const std::string& name, const char* new_id = nullptr) {
  const std::string lost = platform.id_of(name);
  platform.lose(name);
  admit_all();
  if (new_id != nullptr) platform.cluster(name)["id"] = new_id;
  platform.render();
  platform.start(name);
  platform.at(name).tool("restore --all --cluster {} --wait", lost);
  platform.at(name).tool("archive resume");
}

void region_is_ahead_of_the_centre(Site& site) {
  Platform platform(site);
  begin_with_records(platform, 60);
  restore(platform, "eu", kOtherId);
  platform.at("central").tool("link resume eu");
  send(platform, {1000, 1010});
  expect_in_centre(platform, joined(Range{0, 100}, Range{1000, 1010}));
}

void centre_is_restored_with_a_new_id(Site& site) {
  Platform platform(site);
  begin_with_records(platform, 100);
  platform.wait_until_archived("central");
  platform.link()["paused"] = true;  // with a new id, nothing else keeps it from creating the topics
  restore(platform, "central", kOtherId);
  platform.link().erase("paused");
  platform.render();
  platform.deploy("central");
  send(platform, {100, 110});
  expect_in_centre(platform, Range{0, 110});
}

void region_is_shorter_than_the_centre(Site& site) {
  Platform platform(site);
  platform.link()["groups"] = "billing";
  begin_with_records(platform, 120);
  restore(platform, "eu");
  send(platform, {1000, 1050});
  Words all = joined(Range{0, 120}, Range{1000, 1050});
  expect_in_centre(platform, all);
  const Operator centre = platform.at("central");
  for (const auto& [offset, next] : {std::pair(50, "50"), {100, "100"}, {110, "1010"}}) {
    platform.at("eu").tool("group seek billing --to-offset {} -t bids:0 -t orders", offset);
    for (const char* topic : {"bids", "eu.orders"}) EVENTUALLY(first_unread(centre, topic) == next);
  }
  // The second loss goes back to the middle of the new records, and then the centre is lost, too.
  platform.wait_until_archived("eu");
  deny("PUT", platform.id_of("eu"));
  send(platform, {1050, 1060});
  expect_in_centre(platform, all = joined(all, Range{1050, 1060}));
  restore(platform, "eu", kOtherId);
  send(platform, {2000, 2030});
  expect_in_centre(platform, all = joined(all, Range{2000, 2030}));
  platform.wait_until_archived("central");
  restore(platform, "central");
  send(platform, {3000, 3010});
  expect_in_centre(platform, joined(all, Range{3000, 3010}));
}

void await_role(const Operator& site, const char* topic, const char* state) {
  EVENTUALLY(has(site.tool("config get --broker-defaults tributary.mirror.{}", topic),
                 fmt::format(R"("state":"{}")", state)));
  os::sleep(2 * kSecond);  // the other cluster learns of it
}

// The centre has 20 records more than the region, and a history that the region no longer has.
void shifted_mirror_fails_over_and_back(Site& site) {
  Platform platform(site);
  platform.cluster("eu")["settings"]["log.retention.ms"] = "3d";
  platform.cluster("central")["settings"]["log.retention.ms"] = "30d";
  platform.link()["flows"].push_back(
      {{"name", "sales"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "sales"}});
  begin_with_records(platform, 120);
  restore(platform, "eu");
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  Words in_centre = Range{0, 120}, in_region = Range{0, 100};
  const auto write = [&](const Operator& at, const char* topic, Range values) {
    at.produce(topic, values);
    in_centre = joined(in_centre, values);
    in_region = joined(in_region, values);
    centre.expect_records("eu.orders", in_centre);
  };
  const auto fail_over = [&] {
    centre.tool("link failover eu");
    await_role(centre, "eu.orders", "promoted");
  };
  write(eu, "orders", {1000, 1010});
  fail_over();
  centre.produce("eu.orders", {"given up"});
  centre.tool("link failback eu --topic eu.orders");
  for (const int first : {2000, 3000}) {
    write(eu, "orders", {first, first + 10});
    fail_over();
    write(centre, "eu.orders", {first + 100, first + 110});
    EVENTUALLY(eu.attempt("link failback central"));
    await_role(eu, "orders", "mirror");
    eu.tool("link promote central");
    await_role(eu, "orders", "promoted");
    centre.tool("link failback eu");
    await_role(centre, "eu.orders", "mirror");
  }
  write(eu, "orders", {4000, 4010});
  eu.expect_records("orders", in_region);
  centre.expect_records("sales", in_centre);
  EXPECT(has(eu.tool("config get --topic orders retention.ms"), " 259200000 "));
  EXPECT(says(platform.run("verify", "--deep"), 0));
}

// The mirror has the beginning of a transaction whose end no cluster will ever write.
void mirror_ends_a_lost_transaction(Site& site) {
  Platform platform(site);
  begin_with_records(platform, 100);
  deny("PUT", platform.id_of("eu"));
  Teller teller(site, "teller");
  teller.send("orders", 7);
  EVENTUALLY(platform.at("central").partition("eu.orders").end == 101);
  restore(platform, "eu");
  send(platform, {1000, 1010});
  EVENTUALLY(platform.values("central", "eu.orders") == sorted(joined(Range{0, 100}, Range{1000, 1010})));
}

void centre_is_held_until_it_is_restored(Site& site) {
  Platform platform(site);
  platform.use_archive("bids|eu.orders");
  platform.begin();
  const Operator centre = platform.at("central");
  Teller teller(site, "teller");
  teller.send("bids", 1, "key", 3).send("orders", 2, "key", 3).commit();
  EVENTUALLY(hourly_rows() == Ids{1, 2});
  centre.tool("user create billing --generate");
  teller.send("orders", 3, "key", 3);
  platform.wait_until_archived("central");
  const std::string id = platform.id_of("central");
  platform.lose("central");
  const Words before = keys_with({id});
  platform.start("central");
  teller.send("bids", 4, "key", 3).commit();
  EVENTUALLY(centre.json("link describe eu").at("state") == "held");
  status_says(centre, 1, {"has started empty", "platform recover", "archive resume"});
  THROUGHOUT(20 * kSecond, keys_with({id}).size() <= before.size() + 3 && hourly_rows() == Ids{1, 2});
  EXPECT(says(platform.run("status"), 1, {"started empty"}));
  centre.tool("restore --all --wait");
  centre.tool("archive resume");
  EVENTUALLY(platform.values("central", "eu.orders") == Words{"<value-2>", "<value-3>"});
  EVENTUALLY(platform.values("central", "bids") == Words{"<value-1>", "<value-4>"});
  EXPECT(has(centre.tool("user list"), "billing"));
  EXPECT(!centre.feed("own\n").attempt("produce eu.orders"));
  expect_all_rows(centre, {1, 2, 3, 4});
}

void empty_region_starts_anew(Site& site) {
  Platform platform(site);
  begin_with_records(platform, 100);
  platform.lose("eu");
  platform.start("eu");
  platform.at("eu").produce("bids", Range{1000, 1010});
  const Operator centre = platform.at("central");
  EVENTUALLY(has(centre.json("link describe eu").at("reason").dump(), "the source is awaiting recovery"));
  platform.deploy("eu");
  THROUGHOUT(10 * kSecond, centre.read("bids").size() == 100);
  EXPECT(says(platform.at("eu").attempt("archive resume --dry-run"), 0, {"would resume"}));
  platform.at("eu").tool("archive resume");
  centre.expect_records("bids", joined(Range{0, 100}, Range{1000, 1010}));
  status_says(platform.at("eu"), 0);
  // From now on its links do not depend on the store.
  deny();
  platform.deploy("eu");
  platform.at("eu").produce("bids", {"more"});
  EVENTUALLY(centre.read("bids").size() == 111);
}

void link_keeps_away_from_an_unrelated_cluster(Site& site) {
  for (const int node : {1, 4}) site.start_alone(node);
  const Operator source = site.via(1), target = site.via(4);
  const auto fill = [&](Range values) {
    source.tool("topic create bids -p 1");
    source.produce("bids", values);
  };
  fill({0, 10});
  target.tool("link create eu --source {} --topic bids --mode gather", site.address(1));
  target.expect_records("bids", Range{0, 10});
  site.kill({1, 4});
  site[1].erase(site[1].log_dirs);
  for (const int node : {1, 4}) site.start_alone(node);
  fill({10, 20});
  EVENTUALLY(target.json("link describe eu").at("state") == "refused");
  THROUGHOUT(10 * kSecond, target.read("bids").size() == 10);
  target.tool("link delete eu");
  target.tool("link create eu --source {} --topic bids --mode gather", site.address(1));
  target.expect_records("bids", Range{0, 20});
}

void partitions_are_added_on_both_sides(Site& site) {
  Platform platform(site);
  platform.cluster("eu")["topics"]["bids"]["partitions"] = 4;
  platform.use_archive();
  platform.begin();
  int next = 0;
  const auto send_to = [&](int partitions) {
    for (int i = 0; i < partitions; ++i, next += 10)
      platform.at("eu").produce("bids", Range{next, next + 10}, i);
    EVENTUALLY(platform.values("central", "bids") == sorted(Words(Range{0, next})));
  };
  send_to(4);
  platform.at("central").tool("topic add-partitions bids --num 4");
  send_to(4);
  platform.at("eu").tool("topic add-partitions bids --num 2");
  send_to(6);
  EXPECT(platform.at("central").read("bids", 5).size() == 10);
  platform.wait_until_archived("central");
  restore(platform, "central");
  send_to(6);
}

void deleted_targets_get_no_second_rows(Site& site) {
  Platform platform(site);
  platform.use_archive("bids|eu.orders");
  platform.begin();
  const Operator centre = platform.at("central");
  Teller teller(site, "teller");
  teller.send("bids", 1, "key", 3).send("orders", 2, "key", 3).commit();
  EVENTUALLY(hourly_rows() == Ids{1, 2});
  centre.tool("topic delete bids eu.orders");
  teller.send("bids", 3, "key", 3).send("orders", 4, "key", 3).commit();
  EVENTUALLY(has(centre.json("link describe eu").at("reason").dump(), "tributary restore bids"));
  centre.tool("restore bids --wait");
  EVENTUALLY(platform.values("central", "bids") == Words{"<value-1>", "<value-3>"});
  expect_all_rows(centre, {1, 2, 3, 4});
}

void producers_wait_while_records_are_aside(Site& site) {
  site.start_alone();
  site.tool("topic create orders -p 1");
  const Write write{{{"orders", 0}}};
  Line line(site, 1);
  EXPECT(line.produce_one(write) == ErrorCode::kNone);
  site.tool("topic create __tributary_aside_orders -p 1");
  EXPECT(line.produce_one(write) == ErrorCode::kNotEnoughReplicas);
  Teller(site, "teller").send_in_vain("orders", 1).abort();
  THROUGHOUT(2 * kSecond, site.partition("orders").end == 1);  // or the copy would be outdated
  site.tool("topic delete __tributary_aside_orders");
  EVENTUALLY(line.produce_one(write) == ErrorCode::kNone);
}

const Subject kSubject(
    "origins",
    {SCENARIO(region_is_ahead_of_the_centre), SCENARIO(region_is_shorter_than_the_centre),
     SCENARIO(shifted_mirror_fails_over_and_back), SCENARIO(mirror_ends_a_lost_transaction),
     SCENARIO(centre_is_held_until_it_is_restored), SCENARIO(empty_region_starts_anew),
     SCENARIO(link_keeps_away_from_an_unrelated_cluster), SCENARIO(partitions_are_added_on_both_sides),
     SCENARIO(deleted_targets_get_no_second_rows), SCENARIO(producers_wait_while_records_are_aside),
     SCENARIO(centre_is_restored_with_a_new_id)});

}  // namespace
}  // namespace tributary::sim::daemon::origins
