// Producers write to a topic while a failback runs. It must delete no record that it has not counted, and it
// must not leave the topic blocked without saying so.
#include "scenarios/clients.h"
#include "scenarios/failed_over.h"

namespace tributary::sim::daemon::late_writes {
namespace {

constexpr const char* kBlocking = "blocking writes to orders";

ErrorCode write(const Site& site, int leader, int value) {
  return Line(site, leader).produce_one({{{"orders", 0}}, value});
}

// Returns in the moment in which the command has done its first check, and asks the brokers to block writes.
os::Process& begin_failback(const Operator& eu, const char* options) {
  os::Process& command = eu.begin("link failback central {}", options);
  while (command.runs() && !has(command.errors, kBlocking)) os::sleep(100 * os::kMicrosecond);
  EXPECT(command.runs());
  return command;
}

// Returns when the leader rejects writes.
os::Process& block_writes(const Site& site, const Operator& eu, int leader) {
  os::Process& command = begin_failback(eu, "");
  while (command.runs() && write(site, leader, 2) == ErrorCode::kNone) {
  }
  EXPECT(command.runs());
  return command;
}

void failback_counts_the_records_of_a_running_producer(Site& site) {
  Platform platform(site);
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  Line producer(site, eu.partition("orders").leader);
  os::Process& command = eu.begin("link failback central --output json");
  int acknowledged = 0;
  while (command.runs()) acknowledged += producer.produce_one({{{"orders", 0}}, 2}) == ErrorCode::kNone;
  const Outcome done = outcome_of(command);
  EXPECT(says(done, 0) && acknowledged > 0 && done.json().at(0).at("cut_records") >= acknowledged);
  EVENTUALLY(eu.attempt("link promote central"));
  eu.wait_until_healthy();
  EVENTUALLY(write(site, eu.partition("orders").leader, 2) == ErrorCode::kNone);
}

void lossless_failback_keeps_a_record_after_its_first_check(Site& site) {
  Platform platform(site);
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  const int controller = eu.controller(), leader = others(controller).first;
  eu.place("orders", {leader, others(controller).second});
  Line producer(site, leader);
  producer.greet();
  os::Process& command = begin_failback(eu, "--lossless");
  site.pause({controller});
  EXPECT(producer.produce_one({{{"orders", 0}}, 2}) == ErrorCode::kNone);
  site.resume({controller});
  EXPECT(says(outcome_of(command), 1, {"orders-0 has 1 record that the other cluster lacks"}));
  eu.produce("orders", Range{3, 4});
  EXPECT(eu.read("orders").size() == 4);
  eu.wait_until_healthy();
}

// The record is above the high watermark, where no consumer sees it.
void failback_waits_for_an_uncommitted_record(Site& site) {
  site.settings["replica.lag.time.max.ms"] = "120000";
  Platform platform(site);
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  const auto [leader, follower] = others(eu.controller());
  eu.place("orders", {leader, follower});
  site.cut(follower, leader);
  eu.feed("2\n").tool("produce orders --acks 1");
  const char* doubt = "the leader of orders-0 has not confirmed";
  EXPECT(says(eu.attempt("link failback central --lossless"), 1, {doubt, "No topic was changed"}));
  eu.feed("3\n").tool("produce orders --acks 1");
  EXPECT(says(eu.attempt("link failback central --force"), 0, {doubt}));
}

void killed_failback_is_reported_and_can_be_ended(Site& site) {
  Platform platform(site);
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  const int leader = eu.partition("orders").leader;
  const auto kill_a_failback = [&] {
    os::kill(block_writes(site, eu, leader));
    EXPECT(write(site, leader, 2) == ErrorCode::kNotEnoughReplicas);
    EVENTUALLY(has(eu.attempt("cluster health").output, "tributary.failback.orders"));
  };
  kill_a_failback();
  EXPECT(says(eu.feed("late\n").attempt("produce orders --delivery-timeout 2s"), 1, {"failback"}));
  EXPECT(says(eu.attempt("link failback central --dry-run"), 0, {"an earlier failback still blocks"}));
  eu.tool("config unset --broker-defaults tributary.failback.orders");
  EVENTUALLY(write(site, leader, 2) == ErrorCode::kNone);
  kill_a_failback();
  eu.tool("link failback central");
  eu.expect_records("orders", Range{0, 2});
  eu.wait_until_healthy();
}

void suspended_failback_stops_if_its_block_has_ended(Site& site) {
  Platform platform(site);
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  os::Process& command = block_writes(site, eu, eu.partition("orders").leader);
  os::pause(command);
  eu.tool("config unset --broker-defaults tributary.failback.orders");
  eu.produce("orders", Range{3, 4});
  os::resume(command);
  EXPECT(says(outcome_of(command), 1, {"another command has ended the block"}));
  eu.produce("orders", Range{4, 5});
  EXPECT(is_in(std::string("3"), eu.read("orders")));
}

void aggregation_flow_waits_while_its_topic_is_blocked(Site& site) {
  Platform platform(site);
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  centre.tool("topic create more --partitions 1");
  eu.tool("link create more --source {} --topic more --mode gather --into orders", site.address(4));
  centre.produce("more", Range{3, 4});
  EVENTUALLY(is_in(std::string("3"), eu.read("orders")));
  os::kill(block_writes(site, eu, eu.partition("orders").leader));
  centre.produce("more", Range{4, 5});
  EVENTUALLY(has(eu.attempt("link describe more").output, "a failback blocks writes"));
  EVENTUALLY(eu.json("link describe more").at("lag_seconds") > 5);
  EXPECT(!is_in(std::string("4"), eu.read("orders")));
  eu.tool("config unset --broker-defaults tributary.failback.orders");
  EVENTUALLY(is_in(std::string("4"), eu.read("orders")));

  // The failback deletes both records with their positions, so the flow copies them again.
  EXPECT(says(eu.attempt("link failback central"), 0, {"an aggregation flow writes into orders"}));
  eu.expect_records("orders", Range{0, 2});
  centre.produce("more", Range{5, 6});
  EVENTUALLY(eu.attempt("link promote central"));
  EVENTUALLY(eu.read("orders") == Words({"0", "1", "3", "4", "5"}));
}

void block_needs_the_right_to_change_links(Site& site) {
  Platform platform(site);
  platform.use_acls();
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  eu.tool("acl add User:ANONYMOUS -o all --cluster --force");
  eu.tool("acl add User:ANONYMOUS -o alter --cluster --deny --force");
  os::sleep(kSecond);  // until all brokers have the ACL
  const char* denial = "CLUSTER_AUTHORIZATION_FAILED";
  EXPECT(says(eu.attempt("config set --broker-defaults tributary.failback.orders=x"), 1, {denial}));
  const Outcome failback = eu.attempt("link failback central");
  EXPECT(says(failback, 1, {denial}) && !has(failback.errors, "may still be blocked"));
  eu.produce("orders", Range{2, 3});
}

const Subject kSubject("late-writes", {SCENARIO(failback_counts_the_records_of_a_running_producer),
                                       SCENARIO(lossless_failback_keeps_a_record_after_its_first_check),
                                       SCENARIO(failback_waits_for_an_uncommitted_record),
                                       SCENARIO(killed_failback_is_reported_and_can_be_ended),
                                       SCENARIO(suspended_failback_stops_if_its_block_has_ended),
                                       SCENARIO(aggregation_flow_waits_while_its_topic_is_blocked),
                                       SCENARIO(block_needs_the_right_to_change_links)});

}  // namespace
}  // namespace tributary::sim::daemon::late_writes
