// The brokers carry out a failback: they save what they cut, lower the offsets of groups, and need no command
// to finish.
#include "os/network.h"
#include "scenarios/clients.h"
#include "scenarios/failed_over.h"

namespace tributary::sim::daemon::failbacks {
namespace {

constexpr const char* kBlocking = "blocking writes to orders";

ErrorCode write(const Site& site, const Operator& cluster, int value, const char* topic = "orders") {
  return Line(site, cluster.partition(topic).leader).produce_one({{{topic, 0}}, value});
}

// The region has the records 2 and 3, and the centre 10 to 19.
Operator fail_over_with_tail(Platform& platform) {
  fail_over_orders(platform);
  platform.at("eu").produce("orders", Range{2, 4});
  EVENTUALLY(platform.at("central").feed("10\n").attempt("produce eu.orders"));
  platform.at("central").produce("eu.orders", Range{11, 20});
  return platform.at("eu");
}

Words after_outage() {
  Words all = Range{10, 20};
  all.insert(all.begin(), {"0", "1"});
  return all;
}

// The order cannot get past `closing` until the transaction ends.
os::Process& begin_waiting_failback(const Operator& eu) {
  os::Process& command = eu.begin("link failback central");
  EVENTUALLY(has(eu.attempt("link describe central").output, "waiting for an open transaction"));
  return command;
}

void saves_the_tail_with_its_origin(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  EXPECT(says(eu.attempt("link failback central --dry-run"), 0,
              {"2 records", "would be saved in orders.saved-1"}));
  EXPECT(says(eu.attempt("link failback central --lossless"), 1, {"orders-0 has 2 records"}));
  EXPECT(says(eu.attempt("link failback central"), 0, {"replay orders.saved-1 --into orders"}));
  eu.expect_records("orders", after_outage());
  EXPECT(eu.read("orders.saved-1") == Words({"2", "3"}));
  const std::string first = eu.tool("consume orders.saved-1 -o start -n 1 --output json");
  EXPECT(has(first, platform.id_of("eu")) && has(first, R"({"name":"tributary.origin.offset","value":"2"})"));
  EXPECT(eu.json("link describe central").at("failbacks").at(0).at("saved_topic") == "orders.saved-1");
  EVENTUALLY(eu.attempt("link promote central"));
  EVENTUALLY(eu.attempt("replay orders.saved-1 --into orders --wait"));
  EXPECT(eu.read("orders").size() == 14);
}

void waits_for_the_first_answer_of_the_source(Site& site) {
  Platform platform(site);
  fail_over_orders(platform);
  site.pause(Platform::nodes("central"));
  platform.deploy_unhealthy("eu");
  const Operator eu = platform.at("eu");
  EVENTUALLY(eu.attempt("link describe central"));
  os::Process& command = eu.begin("link failback central");
  os::sleep(kSecond);
  EXPECT(command.runs());
  site.resume(Platform::nodes("central"));
  EXPECT(says(outcome_of(command), 0));
}

void deleted_link_promotes_nothing(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator centre = platform.at("central");
  EVENTUALLY(centre.attempt("topic describe eu.orders"));
  centre.tool("link delete eu");
  EVENTUALLY(says(centre.attempt("link promote eu --dry-run"), 1, {"is deleted", "link failover"}));
  centre.tool("link failover eu");
}

void saves_the_records_of_a_running_producer(Site& site) {
  Platform platform(site);
  fail_over_orders(platform);
  const Operator eu = platform.at("eu");
  Line producer(site, eu.partition("orders").leader);
  os::Process& command = eu.begin("link failback central");
  Words acknowledged;
  for (int value = 2; command.runs(); ++value)
    if (producer.produce_one({{{"orders", 0}}, value}) == ErrorCode::kNone)
      acknowledged.push_back(std::to_string(value));
  EXPECT(says(outcome_of(command), 0) && !acknowledged.empty() && eu.read("orders.saved-1") == acknowledged);
}

void lossless_failback_keeps_a_record_after_its_first_check(Site& site) {
  Platform platform(site);
  fail_over_orders(platform);
  const Operator eu = platform.at("eu");
  eu.produce("orders", Range{2, 3});
  const Json order{{"link", "central"},
                   {"id", 1},
                   {"step", "closing"},
                   {"lossless", true},
                   {"topic_id", eu.json("topic describe orders").at(0).at("topic_id")}};
  eu.tool("config set --broker-defaults 'tributary.failback.orders={}'", order.dump());
  EVENTUALLY(
      has(eu.tool("config get --broker-defaults tributary.failback.orders"), "the other cluster lacks"));
  EVENTUALLY(write(site, eu, 3) == ErrorCode::kNone);
  eu.wait_until_healthy();
}

// The record is above the high watermark, where no consumer sees it.
void waits_for_an_uncommitted_record(Site& site) {
  site.settings["replica.lag.time.max.ms"] = "120000";
  Platform platform(site);
  fail_over_orders(platform);
  const Operator eu = platform.at("eu");
  const auto [leader, follower] = others(eu.controller());
  eu.place("orders", {leader, follower});
  site.cut(follower, leader);
  eu.feed("2\n").tool("produce orders --acks 1");
  os::Process& command = eu.begin("link failback central");
  THROUGHOUT(3 * kSecond, command.runs());
  os::heal_network();
  EXPECT(says(outcome_of(command), 0) && eu.read("orders.saved-1") == Words{"2"});
}

void goes_on_without_its_command(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  os::Process& command = eu.begin("link failback central");
  while (command.runs() && !has(command.errors, kBlocking)) os::sleep(kMillisecond);
  os::kill(command);
  site.kill(Platform::nodes("eu"));
  platform.start("eu");
  eu.expect_records("orders", after_outage());
  eu.expect_records("orders.saved-1", Range{2, 4});
}

void can_be_cancelled_before_the_cut(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  Teller open(site, "open");
  open.send("orders", 1);
  for (const char* cancel :
       {"config unset --broker-defaults tributary.failback.orders", "link failover central"}) {
    os::Process& command = begin_waiting_failback(eu);
    EXPECT(write(site, eu, 4) == ErrorCode::kNotEnoughReplicas);
    EXPECT(says(eu.feed("late\n").attempt("produce orders --delivery-timeout 2s"), 1, {"failback"}));
    EXPECT(has(eu.attempt("cluster health").output, "tributary.failback.orders") &&
           eu.attempt("broker can-stop 1"));
    eu.tool("{}", cancel);
    EXPECT(says(outcome_of(command), 1, {"orders is unchanged: its failback was cancelled"}));
    EXPECT(write(site, eu, 4) == ErrorCode::kNone);
  }
  open.commit();
  eu.wait_until_healthy();
}

void waits_for_a_transaction_and_saves_it(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  Teller open(site, "open"), aborting(site, "aborting");
  open.send("orders", 1);
  aborting.send("orders", 2);
  os::Process& command = begin_waiting_failback(eu);
  open.commit();
  aborting.abort();
  EXPECT(says(outcome_of(command), 0, {"3 records"}));
  EXPECT(eu.read("orders.saved-1") == Words({"2", "3", "<value-1>"}));
}

void aggregation_flow_waits_while_its_topic_is_blocked(Site& site) {
  Platform platform(site);
  fail_over_orders(platform);
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  centre.tool("topic create more --partitions 1");
  eu.tool("link create more --source {} --topic more --mode gather --into orders", site.address(4));
  centre.produce("more", Range{3, 4});
  EVENTUALLY(is_in(std::string("3"), eu.read("orders")));
  Teller open(site, "open");
  open.send("orders", 1);
  os::Process& command = begin_waiting_failback(eu);
  centre.produce("more", Range{4, 5});
  EVENTUALLY(has(eu.attempt("link describe more").output, "a failback blocks writes"));
  open.abort();

  // The failback cuts the record with its position, so the flow copies it again.
  EXPECT(says(outcome_of(command), 0, {"an aggregation flow writes into orders"}));
  eu.expect_records("orders", Range{0, 2});
  EVENTUALLY(eu.attempt("link promote central"));
  EVENTUALLY(eu.read("orders") == Words({"0", "1", "3", "4"}));
}

void needs_the_right_to_change_links(Site& site) {
  Platform platform(site);
  platform.use_acls();
  fail_over_orders(platform);
  const Operator eu = platform.at("eu");
  eu.tool("acl add User:ANONYMOUS -o all --cluster --force");
  eu.tool("acl add User:ANONYMOUS -o alter --cluster --deny --force");
  os::sleep(kSecond);  // until all brokers have the ACL
  const char* denial = "CLUSTER_AUTHORIZATION_FAILED";
  for (const char* key : {"failback", "cut", "standby"})
    EXPECT(says(eu.attempt("config set --broker-defaults tributary.{}.orders=x", key), 1, {denial}));
  EXPECT(says(eu.attempt("link failback central"), 1, {denial}));
  eu.produce("orders", Range{2, 3});
}

// So a failback that an earlier version has begun loses nothing more.
void record_alone_cuts_nothing_unsaved(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  const Json record{{"link", "central"},    {"flow", "@failback"},  {"cluster_id", platform.id_of("central")},
                    {"topic", "eu.orders"}, {"state", "returning"}, {"ends", {2}}};
  eu.tool("config set --broker-defaults 'tributary.mirror.orders={}'", record.dump());
  eu.expect_records("orders", after_outage());
  eu.expect_records("orders.saved-1", Range{2, 4});
}

void lowers_committed_and_pending_offsets(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  eu.tool("group seek audit --topics orders --to end");
  eu.tool("group seek early --topics orders --to-offset 1");
  Teller billing(site, "billing");
  billing.send("bids", 1).send_offset("billing", "orders", 4);
  EXPECT(says(eu.attempt("link failback central"), 0));
  EVENTUALLY(has(eu.tool("link describe central"), R"(open transaction with an offset of group "billing")"));
  billing.commit();
  eu.expect_records("orders", after_outage());
  EXPECT(eu.committed("audit", "orders") == 2 && eu.committed("billing", "orders") == 2);
  EXPECT(eu.committed("early", "orders") == 1);
  eu.tool("group seek audit --topics orders --to-offset 3");
  EXPECT(eu.committed("audit", "orders") == 3);
}

void running_members_skip_nothing(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform);
  os::Process& reader = eu.begin(R"(consume orders --group billing -o start -f %v\n)");
  EVENTUALLY(lines_of(reader.output).size() == 4);
  EXPECT(says(eu.attempt("link failback central"), 0));
  EVENTUALLY(std::ranges::includes(set_of(lines_of(reader.output)), set_of(after_outage())));
}

void wrong_cluster_loses_nothing(Site& site) {
  Platform platform(site);
  fail_over_with_tail(platform);
  const Operator centre = platform.at("central");
  EVENTUALLY(says(centre.attempt("link failback eu"), 1, {"normally belongs in the other one"}));
  EXPECT(says(centre.attempt("link failback eu --topic eu.orders"), 0, {"saved in eu.orders.saved-1"}));
  centre.expect_records("eu.orders", Range{0, 4});
  centre.expect_records("eu.orders.saved-1", Range{10, 20});
}

// The third cluster aggregates the mirror, whose promotion aborts a transaction that the first one commits.
void aggregate_gets_a_reopened_transaction(Site& site) {
  for (const int node : {1, 2, 3}) site.start_alone(node);
  const Operator first = site.via(1), second = site.via(2), third = site.via(3);
  first.tool("topic create orders -p 1");
  second.tool("link create first --source {} --topic orders", site.address(1));
  third.tool("link create second --source {} --topic orders --mode gather", site.address(2));
  first.produce("orders", Range{0, 1});
  Teller teller(site, "teller");
  teller.send("orders", 1);
  EVENTUALLY(second.attempt("topic describe orders") && second.partition("orders").end == 2);
  second.tool("link failover first");
  EVENTUALLY(second.feed("9\n").attempt("produce orders"));
  EVENTUALLY(third.attempt("topic describe orders"));
  third.expect_records("orders", {"0", "9"});
  teller.send("orders", 2).commit();
  second.tool("link failback first --topic orders");
  const Words all{"0", "9", "<value-1>", "<value-2>"};
  third.expect_records("orders", all);
  site.stop({3});
  site.start_alone(3);
  first.produce("orders", Range{5, 6});
  EVENTUALLY(third.read("orders").back() == "5");
  EXPECT(third.read("orders").size() == all.size() + 1);
}

// ---- the commands for a platform

void drill_takes_two_commands(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 2});
  eu.tool("group seek billing --topics orders --to-offset 1");
  EVENTUALLY(centre.committed("billing", "eu.orders") == 1);
  centre.tool("link pause eu");
  os::sleep(kSecond);
  eu.produce("orders", Range{2, 4});
  site.kill(Platform::nodes("eu"));
  centre.tool("link resume eu");
  EXPECT(says(platform.run("failover", "eu --dry-run"), 0, {"would have to use"}));
  EXPECT(write(site, centre, 9, "eu.orders") == ErrorCode::kInvalidRequest);
  for (int run = 0; run < 2; ++run)
    EXPECT(says(platform.run("failover", "eu"), 0, {"must now use", "aggregation of bids has no failover"}));
  centre.produce("eu.orders", Range{10, 20});
  centre.tool("group seek billing --topics eu.orders --to-offset 7");

  site.start(Platform::nodes("eu"));
  site.wait_until_ready(Platform::nodes("eu"));
  EVENTUALLY(says(eu.feed("5\n").attempt("produce orders --delivery-timeout 2s"), 1) &&
             write(site, eu, 5) == ErrorCode::kInvalidRequest);
  EXPECT(has(eu.attempt("cluster health").output, "another cluster has taken over"));
  EVENTUALLY(
      says(centre.attempt("link failback eu --topic eu.orders"), 2, {"Fail back in the source cluster"}));
  EXPECT(says(platform.run("failback", "eu --dry-run"), 0, {"would be saved in orders.saved-1"}));
  for (int run = 0; run < 2; ++run)
    EXPECT(platform.run("failback", "eu --output json").json().at(0).at("saved_topic") == "orders.saved-1");
  EXPECT(eu.read("orders") == after_outage() && eu.read("orders.saved-1") == Words({"2", "3"}));
  EXPECT(eu.committed("billing", "orders") == 7 && write(site, eu, 20) == ErrorCode::kNone);
  EVENTUALLY(centre.read("eu.orders").back() == "20");
  EXPECT(says(platform.run("status", "--wait 1m --strict"), 0));
}

void replaced_region_can_take_over_again(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  EXPECT(says(platform.run("failover", "eu"), 0));
  EVENTUALLY(write(site, eu, 0) == ErrorCode::kInvalidRequest);
  centre.produce("eu.orders", Range{10, 15});
  EXPECT(says(eu.attempt("link failover central"), 1, {"has the newer records", "--replace"}));
  eu.tool("link failover central --replace");
  EVENTUALLY(write(site, eu, 1) == ErrorCode::kNone &&
             write(site, centre, 2, "eu.orders") == ErrorCode::kInvalidRequest);
  for (const char* words : {"eu --dry-run", "eu", "eu"})
    EXPECT(has(platform.run("failback", words).output, "eu.orders.saved-2 in central"));
  centre.expect_records("eu.orders", eu.read("orders"));
  EXPECT(centre.read("eu.orders.saved-2").size() >= 5);
}

void region_that_takes_over_again_keeps_its_open_transaction(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu");
  Teller teller(site, "teller");
  teller.send("orders", 77);
  EXPECT(says(platform.run("failover", "eu"), 0));
  EVENTUALLY(write(site, eu, 0) == ErrorCode::kInvalidRequest);
  eu.tool("link failover central --replace");
  EVENTUALLY(write(site, eu, 1) == ErrorCode::kNone);
  teller.commit();
  EVENTUALLY(is_in(77, numbers_in(eu.tool("consume orders -o :end --read-committed"))));
}

void hand_over_settles_two_writable_topics(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_tail(platform), centre = platform.at("central");
  EXPECT(has(platform.run("failover", "eu --handover").output, "orders.saved-1"));
  eu.expect_records("orders", after_outage());
  eu.tool("link failover central --replace");
  EVENTUALLY(write(site, eu, 20) == ErrorCode::kNone);
  EXPECT(says(platform.run("failover", "eu --handover"), 0));
  EXPECT(centre.read("eu.orders").back() == "20" && write(site, centre, 21, "eu.orders") == ErrorCode::kNone);
}

void unfinished_hand_over_stops_the_opposite_command(Site& site) {
  Platform platform(site);
  platform.begin();
  Teller teller(site, "teller");
  teller.send("orders", 1);
  platform.run("failover", "eu --handover", 3 * kSecond);
  EXPECT(says(platform.run("failback", "eu"), 1, {"the hand-over of orders has not finished"}));
  teller.commit();
  EXPECT(says(platform.run("failover", "eu --handover"), 0));
  Teller other(site, "other", Platform::nodes("central")[0]);
  other.send("eu.orders", 2);
  platform.run("failback", "eu", 5 * kSecond);
  EXPECT(says(platform.run("failover", "eu --handover"), 1, {"run 'tributary platform failback' again"}));
  other.commit();
  EXPECT(says(platform.run("failback", "eu"), 0) && platform.at("eu").read("orders").size() == 2);
}

// The region has one more record in `topic` than the centre, which has taken over.
void diverge(Site& site, const Platform& platform, const char* topic) {
  site.kill(Platform::nodes("central"));
  platform.at("eu").produce_with_keys(topic, {"only-in-eu"});
  site.kill(Platform::nodes("eu"));
  site.start(Platform::nodes("central"));
  EVENTUALLY(platform.run("failover", "eu"));
  site.start(Platform::nodes("eu"));
  site.wait_until_ready(Platform::nodes("eu"));
}

void compacted_topic_is_aggregated_once(Site& site) {
  Platform platform(site);
  platform.cluster("eu")["topics"]["users"] = {{"partitions", 1},
                                               {"config", {{"cleanup.policy", "compact"}}}};
  platform.link()["flows"][1]["topics"] = Words{"orders", "users"};
  platform.link()["flows"].push_back(
      {{"name", "all"}, {"topics", "users"}, {"mode", "gather"}, {"into", "all-users"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  for (const char* value : {"a", "b", "c"}) eu.produce_with_keys("users", {value});
  for (const char* copy : {"eu.users", "all-users"}) centre.expect_records(copy, {"a", "b", "c"});
  diverge(site, platform, "users");
  centre.produce_with_keys("eu.users", {"d"});
  EXPECT(says(platform.run("failback", "eu"), 0, {"users.saved-1"}));
  EVENTUALLY(centre.read("all-users").back() == "d");
  Words all = centre.read("all-users");
  std::erase(all, "only-in-eu");  // the flow may have read it before the failback
  EXPECT(all == Words({"a", "b", "c", "d"}));
}

void expired_records_do_not_stop_the_way_back(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 2});
  centre.expect_records("eu.orders", Range{0, 2});
  diverge(site, platform, "orders");
  centre.produce("eu.orders", Range{10, 20});
  centre.tool("topic alter-config eu.orders --set retention.ms=1");
  EVENTUALLY(centre.partition("eu.orders").start == 12);
  centre.tool("topic alter-config eu.orders --set retention.ms=1d");
  centre.produce("eu.orders", {"20"});
  EXPECT(says(platform.run("failback", "eu"), 0, {"orders.saved-1", "orders lacks 10 offsets"}));
  eu.produce("orders", {"21"});
  centre.expect_records("eu.orders", Range{20, 22});
  EXPECT(eu.read("orders.saved-1") == Words{"only-in-eu"});
  EXPECT(says(platform.run("status", "--wait 1m"), 0));
}

void emptied_copy_keeps_its_offsets(Site& site) {
  site.settings["log.retention.check.interval.ms"] = "1000";
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 2});
  centre.expect_records("eu.orders", Range{0, 2});
  diverge(site, platform, "orders");
  centre.produce("eu.orders", Range{10, 20});
  centre.tool("topic alter-config eu.orders --set retention.ms=1");
  EVENTUALLY(centre.partition("eu.orders").start == 12);
  centre.tool("topic alter-config eu.orders --set retention.ms=1d");
  EXPECT(says(platform.run("failback", "eu"), 0, {"orders lacks 10 offsets"}));
  eu.produce("orders", {"20"});
  EXPECT(eu.partition("orders").end == 13);
  centre.expect_records("eu.orders", Range{20, 21});
  EXPECT(eu.read("orders") == Words{"0", "1", "20"});
  const Outcome status = platform.run("status", "--wait 1m");
  EXPECT(says(status, 0) && !has(status.output, "rollback"));
}

void copy_is_protected_and_may_be_deleted_after_a_hand_over(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = Words{"orders", "ledger.*"};
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.tool("topic create ledger -p 1 -c tributary.protected=true");
  eu.produce("ledger", Range{0, 2});
  EVENTUALLY(centre.attempt("topic describe eu.ledger"));
  centre.expect_records("eu.ledger", Range{0, 2});
  EVENTUALLY(platform.run("failover", "eu --handover"));
  EXPECT(says(centre.attempt("topic delete eu.ledger"), 1, {"protected"}));
  centre.tool("topic alter-config eu.ledger --set tributary.protected=false");
  centre.tool("topic delete eu.ledger");
  EXPECT(says(platform.run("failback", "eu"), 0, {"ledger continues with the records that eu has"}));
  EXPECT(write(site, eu, 2, "ledger") == ErrorCode::kNone);
  EVENTUALLY(centre.attempt("topic describe eu.ledger"));
  EVENTUALLY(centre.read("eu.ledger").size() == 3);
  EXPECT(says(eu.attempt("topic delete ledger"), 1, {"protected"}));
}

void changed_topics_do_not_hold_up_the_others(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = Words{"orders", "app-.*"};
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.tool("topic create app-deleted app-recreated app-grown app-uncopied -p 1");
  for (const char* topic : {"deleted", "recreated", "grown", "uncopied"})
    EVENTUALLY(centre.attempt("topic describe eu.app-{}", topic));
  EXPECT(says(platform.run("failover", "eu"), 0));
  for (const char* topic : {"app-grown", "app-uncopied"})
    EVENTUALLY(write(site, eu, 0, topic) == ErrorCode::kInvalidRequest);
  eu.tool("topic delete app-deleted app-recreated");
  eu.tool("topic create app-recreated -p 1");
  eu.tool("topic add-partitions app-grown -n 1");
  centre.tool("topic delete eu.app-uncopied");
  THROUGHOUT(3 * kSecond, write(site, eu, 0, "app-grown") == ErrorCode::kInvalidRequest);
  EXPECT(says(platform.run("failback", "eu"), 1,
              {"eu.app-deleted stays in central", "app-recreated of eu has not moved",
               "add partitions to eu.app-grown"}));
  for (const char* topic : {"orders", "app-uncopied"}) {
    EVENTUALLY(write(site, eu, 77, topic) == ErrorCode::kNone);
    EVENTUALLY(has(centre.attempt("consume eu.{} -o :end", topic).output, "77"));
  }
  centre.tool("topic add-partitions eu.app-grown -n 1");
  centre.tool("topic delete eu.app-recreated");
  EVENTUALLY(platform.run("failback", "eu"));
  EXPECT(write(site, eu, 1, "app-grown") == ErrorCode::kNone);
}

// A record that the receiver accepts after the giver has accepted a later one would show an overlap.
void hand_over_saves_and_loses_nothing(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  Words acknowledged;
  int value = 0;
  for (const char* verb : {"failover", "failback", "failover", "failback"}) {
    Line region(site, eu.partition("orders").leader), central(site, centre.partition("eu.orders").leader);
    std::optional<Outcome> done;
    os::Thread& command = os::start_thread(os::current_process(), [&] {
      done = platform.run(verb, std::string(verb) == "failover" ? "eu --handover" : "eu", kPatience);
    });
    for (; !done; os::sleep(10 * kMillisecond)) {
      if (region.produce_one({{{"orders", 0}}, ++value}) == ErrorCode::kNone)
        acknowledged.push_back(std::to_string(value));
      if (central.produce_one({{{"eu.orders", 0}}, ++value}) == ErrorCode::kNone)
        acknowledged.push_back(std::to_string(value));
    }
    os::join(command);
    EXPECT(says(*done, 0));
  }
  eu.expect_records("orders", acknowledged);
  centre.expect_records("eu.orders", acknowledged);
  EXPECT(!has(eu.tool("topic list") + centre.tool("topic list"), "saved"));
}

void cancelled_hand_over_opens_the_giver(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  Teller open(site, "open");
  open.send("orders", 1);
  centre.tool("link promote eu --handover");
  eu.tool("link failback central --handover");
  EVENTUALLY(write(site, eu, 0) == ErrorCode::kNotEnoughReplicas);
  centre.tool("link resume eu --topic eu.orders");
  EVENTUALLY(write(site, eu, 0) == ErrorCode::kNone);
  open.commit();
  THROUGHOUT(3 * kSecond, write(site, centre, 1, "eu.orders") == ErrorCode::kInvalidRequest);
}

// ---- the defaults of a link

void groups_follow_unless_they_have_committed_here(Site& site) {
  Platform platform(site);
  platform.link()["group_sync_ms"] = 500;
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  centre.tool("group seek pipeline --topics eu.orders --to-offset 2");
  for (const char* group : {"billing", "pipeline"})
    eu.tool("group seek {} --topics orders --to-offset 8", group);
  EVENTUALLY(centre.committed("billing", "eu.orders") == 8);
  site.kill(Platform::nodes("central"));
  eu.tool("group seek billing --topics orders --to-offset 3");
  platform.start("central");
  EVENTUALLY(centre.committed("billing", "eu.orders") == 3);
  EXPECT(centre.committed("pipeline", "eu.orders") == 2);
}

void failed_partition_makes_health_fail(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  site.kill(Platform::nodes("central"));
  eu.produce("orders", Range{0, 10});
  eu.tool("topic trim-prefix orders -o 5 --no-confirm");
  site.start(Platform::nodes("central"));
  EVENTUALLY(says(centre.attempt("cluster health"), 1, {"link eu has stopped copying into eu.orders-0"}));
  EVENTUALLY(centre.attempt("broker can-stop 4") && centre.attempt("broker can-stop 5"));
}

void centre_is_recovered_during_the_second_failover(Site& site) {
  Platform platform(site);
  platform.use_archive();
  fail_over_orders(platform);
  EVENTUALLY(platform.run("failback", "eu"));
  site.kill(Platform::nodes("eu"));
  EVENTUALLY(platform.run("failover", "eu"));
  platform.at("central").produce("eu.orders", Range{2, 4});
  platform.wait_until_archived("central");
  platform.start_empty("central");
  platform.deploy_unhealthy("eu");
  platform.run("recover", "central --timeout 20s");
  EVENTUALLY(platform.run("failback", "eu"));
  platform.at("eu").produce("orders", Range{4, 6});
  platform.at("eu").expect_records("orders", Range{0, 6});
  platform.at("central").expect_records("eu.orders", Range{0, 6});
}

const Subject kSubject("failbacks", {SCENARIO(saves_the_tail_with_its_origin),
                                     SCENARIO(centre_is_recovered_during_the_second_failover),
                                     SCENARIO(saves_the_records_of_a_running_producer),
                                     SCENARIO(lossless_failback_keeps_a_record_after_its_first_check),
                                     SCENARIO(waits_for_an_uncommitted_record),
                                     SCENARIO(goes_on_without_its_command),
                                     SCENARIO(can_be_cancelled_before_the_cut),
                                     SCENARIO(waits_for_a_transaction_and_saves_it),
                                     SCENARIO(aggregation_flow_waits_while_its_topic_is_blocked),
                                     SCENARIO(needs_the_right_to_change_links),
                                     SCENARIO(record_alone_cuts_nothing_unsaved),
                                     SCENARIO(lowers_committed_and_pending_offsets),
                                     SCENARIO(running_members_skip_nothing),
                                     SCENARIO(wrong_cluster_loses_nothing),
                                     SCENARIO(aggregate_gets_a_reopened_transaction),
                                     SCENARIO(drill_takes_two_commands),
                                     SCENARIO(replaced_region_can_take_over_again),
                                     SCENARIO(region_that_takes_over_again_keeps_its_open_transaction),
                                     SCENARIO(hand_over_settles_two_writable_topics),
                                     SCENARIO(unfinished_hand_over_stops_the_opposite_command),
                                     SCENARIO(compacted_topic_is_aggregated_once),
                                     SCENARIO(expired_records_do_not_stop_the_way_back),
                                     SCENARIO(emptied_copy_keeps_its_offsets),
                                     SCENARIO(copy_is_protected_and_may_be_deleted_after_a_hand_over),
                                     SCENARIO(changed_topics_do_not_hold_up_the_others),
                                     SCENARIO(hand_over_saves_and_loses_nothing),
                                     SCENARIO(cancelled_hand_over_opens_the_giver),
                                     SCENARIO(groups_follow_unless_they_have_committed_here),
                                     SCENARIO(waits_for_the_first_answer_of_the_source),
                                     SCENARIO(deleted_link_promotes_nothing),
                                     SCENARIO(failed_partition_makes_health_fail)});

}  // namespace
}  // namespace tributary::sim::daemon::failbacks
