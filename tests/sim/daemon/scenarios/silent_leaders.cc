// A leader's machine goes silent. The other brokers make its producers ask for the new leaders, and disturb
// nobody else.
#include "scenarios/clients.h"

namespace tributary::sim::daemon::silent_leaders {
namespace {

using Errors = std::vector<ErrorCode>;
constexpr ErrorCode kNone = ErrorCode::kNone, kNotLeader = ErrorCode::kNotLeaderOrFollower;

// Returns the partition of `orders` that broker 2 leads.
Partition prepare(Site& site) {
  site.form();
  return {"orders", site.create_led_by("orders", 2)};
}

// Of a topic of which broker 1 leads nothing.
Partition other_partition(Site& site) {
  site.tool("topic create a b c");
  for (const char* topic : {"a", "b", "c"}) {
    if (site.partition(topic).leader == 2) return {topic, 0};
  }
  unmet("broker 2 leads none of three topics");
}

Line connect(Site& site) {
  Line line(site, 2);
  line.greet();
  return line;
}

void lose_broker(Site& site, bool silently, bool is_announced) {
  constexpr const char* kNotice = "broker 1 is unresponsive: producers";
  for (const int node : silently ? Ids{2, 3} : Ids{}) site.cut(1, node);
  site.kill({1});
  EVENTUALLY(std::ranges::none_of(site.partitions("orders"),
                                  [](const Placement& one) { return is_in(1, one.isr); }));
  if (is_announced) EVENTUALLY(has(site.log(2), kNotice));
  THROUGHOUT(1500 * kMillisecond, has(site.log(2), kNotice) == is_announced);
}

void told_once_and_in_order(Site& site) {
  const Partition orders = prepare(site), other = other_partition(site);
  Line idempotent = connect(site), plain = connect(site), unconcerned = connect(site);
  lose_broker(site, true, true);
  EXPECT(idempotent.produce({{{orders}, 0, ProducerId{7}}, {{orders}, 1, ProducerId{7}}}) ==
         Errors{kNone, kNone});
  EXPECT(plain.produce({{{orders}, 2}, {{orders}, 3}}) == Errors{kNotLeader});
  EXPECT(connect(site).produce({{{orders}, 2}, {{orders}, 3}}) == Errors{kNone, kNone});
  EXPECT(unconcerned.produce_one({{other}, 0}) == kNone);
  site.expect_records("orders", Range{0, 4}, orders.second);
}

// A producer repeats the requests without a response, and some repeat all batches of a request in which one
// has failed.
void nothing_is_doubled(Site& site) {
  const Partition orders = prepare(site), other = other_partition(site);
  Line line = connect(site);
  lose_broker(site, true, true);
  site.pause({3});  // so the first request waits
  os::at(os::after(300 * kMillisecond), [&] { os::resume(*site[3].process); });
  EXPECT(line.produce({{{other}, 1}, {{other, orders}, 2}, {{other}, 3}}) == Errors{kNone, kNotLeader});
  site.produce(other.first, {"4"});
  site.expect_records(other.first, {"1", "4"});
}

void expect_no_notice(Site& site, bool silently) {
  const Partition orders = prepare(site);
  Line line = connect(site);
  lose_broker(site, silently, false);
  EXPECT(line.produce_one({{orders}, 0}) == kNone);
}

void only_the_process_ends(Site& site) { expect_no_notice(site, false); }

void turned_off(Site& site) {
  site.settings["silent.leader.notice.enable"] = "false";
  expect_no_notice(site, true);
}

const Subject kSubject("silent-leaders", {SCENARIO(told_once_and_in_order), SCENARIO(nothing_is_doubled),
                                          SCENARIO(only_the_process_ends), SCENARIO(turned_off)});

}  // namespace
}  // namespace tributary::sim::daemon::silent_leaders
