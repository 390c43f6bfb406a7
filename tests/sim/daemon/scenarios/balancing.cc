// A cluster of two brokers in each of three racks grows, loses brokers, and heals. Throughout, every
// partition has all three racks.
#include "scenarios/site.h"

namespace tributary::sim::daemon::balancing {
namespace {

constexpr int kPartitions = 24;
constexpr Nanos kDelay = 10 * kSecond;
constexpr Range kRecords{0, 300, 10'000};

int rack_of(int node) { return (node - 1) % 3; }

void prepare(Site& site) {
  site.settings["lost.broker.replacement.delay.ms"] = std::to_string(kDelay / kMillisecond);
  site.make_brokers({4, 5, 6, 7});
  for (int node = 1; node <= 7; ++node)
    site[node].settings["broker.rack"] = std::string(1, "abc"[rack_of(node)]);
}

// Returns the index of a partition with records that broker 4 has, if there is that broker.
int fill(Site& site) {
  site.tool("topic create orders -p {}", kPartitions);
  const auto partitions = site.partitions("orders");
  const auto on_four =
      std::ranges::find_if(partitions, [](const Placement& one) { return is_in(4, one.replicas); });
  const auto index = static_cast<int>(on_four == partitions.end() ? 0 : on_four - partitions.begin());
  site.produce("orders", kRecords, index);
  return index;
}

int form(Site& site, const Ids& nodes = {1, 2, 3, 4, 5, 6}) {
  prepare(site);
  site.form(nodes);
  return fill(site);
}

std::vector<Ids> replicas(const Site& site) {
  std::vector<Ids> all;
  for (const Placement& one : site.partitions("orders")) {
    std::set<int> racks;
    for (const int node : one.replicas) racks.insert(rack_of(node));
    EXPECT(racks.size() == 3 && one.isr.size() >= 2);
    all.push_back(sorted(one.replicas));
  }
  return all;
}

int count_on(const Site& site, int node) {
  return static_cast<int>(
      std::ranges::count_if(replicas(site), [&](const Ids& one) { return is_in(node, one); }));
}

size_t moves(const Site& site) { return site.json("topic moves").size(); }

void slow_down(const Site& site) {
  site.tool("config set --broker-defaults reassignment.max.bytes.per.second=1000");
}
void speed_up(const Site& site) {
  site.tool("config unset --broker-defaults reassignment.max.bytes.per.second");
}

void new_brokers_get_their_share(Site& site) {
  form(site, {1, 2, 3});
  site.tool("topic create bids -p 4");
  for (const int partition : {0, 1, 2, 3})
    site.produce("bids", Range{0, partition == 0 ? 900 : 300, 10'000}, partition);
  site.form({4, 5, 6});
  EXPECT(has(site.tool("cluster health"),
             "broker 5 has no replicas. To move replicas to it, run: tributary topic reassign --all"));
  says(site.attempt("topic reassign --all --dry-run"), 0,
       {"broker 4 (rack a): 0B in 0 replicas now", "the moves would copy"});
  site.tool("topic reassign --all --wait");
  for (const int node : {1, 2, 3, 4, 5, 6}) {
    int64_t bytes = 0;
    EVENTUALLY(site.json("broker logs {}", node).size() == static_cast<size_t>(site.broker(node).replicas));
    for (const Json& log : site.json("broker logs {}", node)) bytes += log.at("bytes").get<int64_t>();
    EXPECT(bytes >= 9'000'000 && std::abs(count_on(site, node) - kPartitions / 2) <= 1);
  }
  says(site.attempt("topic reassign --all"), 0, {"nothing to move"});
  EXPECT(!has(site.tool("cluster health"), "WARNING"));
}

void stopped_broker_keeps_its_rack(Site& site) {
  form(site, {1, 2, 3});
  site.tool("config set --broker-defaults balance.mode=spares");
  site.form({4});
  site.stop({2});
  says(site.attempt("topic reassign --all --wait"), 0, {"broker 2 is not running"});
  EXPECT(count_on(site, 2) == kPartitions && count_on(site, 4) == kPartitions / 2);
}

void move_ends_although_writes_are_faster_than_its_rate(Site& site) {
  form(site, {1, 2, 3});
  site.form({4});
  site.tool("config set --broker-defaults reassignment.max.bytes.per.second=200000");
  site.tool("topic reassign orders -p 0 --to 2,3,4");
  THROUGHOUT(2 * kSecond, moves(site) == 1);
  for (int second = 0; moves(site) > 0; ++second) {
    EXPECT(second < 40);
    site.produce("orders", Range{0, 40, 10'000});
    os::sleep(kSecond);
  }
}

void many_small_partitions_keep_the_rate(Site& site) {
  prepare(site);
  site.settings["replica.fetch.response.max.bytes"] = "100000";
  site.form();
  site.tool("topic create orders -p {}", kPartitions);
  site.place("orders", {1, 2, 3});
  for (int partition = 0; partition < kPartitions; ++partition)
    site.produce("orders", Range{0, 8, 10'000}, partition);
  site.form({4});
  slow_down(site);
  site.tool("topic reassign orders --to 1,4,3");
  THROUGHOUT(5 * kSecond, moves(site) >= kPartitions / 2);
}

void mistakes_get_a_warning(Site& site) {
  form(site, {1, 2, 3, 4});
  says(site.attempt("broker replace 2 4 --dry-run"), 0, {"get two replicas in one rack"});
  says(site.attempt("config set --broker-defaults balance.mod=spares"), 0, {"did you mean balance.mode?"});
}

void survivor_takes_over(Site& site) {
  const int filled = form(site);
  const int in_another_rack = count_on(site, 2);
  slow_down(site);
  site.kill({4});
  THROUGHOUT(kDelay / 2, moves(site) == 0);
  EVENTUALLY(moves(site) > 0);
  const int controller = site.controller();
  site.stop({controller});
  site.start({controller});
  EVENTUALLY(site.status(controller) == 200 || moves(site) > 0);
  THROUGHOUT(kDelay + 2 * kSecond, moves(site) <= 10);
  speed_up(site);
  site.wait_until_healthy();
  EVENTUALLY(site.broker(4).state.empty());
  EXPECT(count_on(site, 1) == kPartitions && count_on(site, 2) == in_another_rack);
  site.expect_records("orders", kRecords, filled);
  site.start({4});
  site.wait_for_brokers(6);
  THROUGHOUT(2 * kDelay, count_on(site, 4) == 0);
}

void restarts_move_nothing(Site& site) {
  form(site);
  const auto before = replicas(site);
  for (const int node : {1, 2, 3, 4, 5, 6}) {
    site.stop({node});
    os::sleep(kDelay / 2);
    site.start({node});
    site.wait_for_brokers(6);
    site.wait_until_healthy();
  }
  EXPECT(replicas(site) == before);
}

// This is the mode of a cluster that an earlier version has formed.
void nothing_moves_until_healing_is_turned_on(Site& site) {
  form(site);
  site.tool("config unset --broker-defaults balance.mode");
  const int before = site.broker(4).replicas;
  site.kill({4});
  THROUGHOUT(2 * kDelay, moves(site) == 0 && before > 0 && site.broker(4).replicas == before);
  site.tool("config set --broker-defaults balance.mode=heal");
  EVENTUALLY(count_on(site, 4) == 0);
}

void expect_obstacle(Site& site, std::string_view obstacle) {
  EVENTUALLY(site.count_logs_with(obstacle) > 0);
  THROUGHOUT(4 * kDelay, moves(site) == 0);
  EXPECT(count_of(site.log(site.controller()), "the replicas of lost broker 4 stay") == 1);
}

void lost_rack_is_waited_for(Site& site) {
  form(site);
  site.kill({1, 4});
  expect_obstacle(site, "no other broker in its rack");
}

void many_lost_brokers_are_waited_for(Site& site) {
  form(site);
  site.stop({4});
  site.stop({5});
  site.stop({6});
  expect_obstacle(site, "more than a third");
}

void drained_broker_is_waited_for(Site& site) {
  form(site);
  site.tool("broker drain 4");
  site.stop({4});
  expect_obstacle(site, "it is drained");
}

void lost_target_is_replaced(Site& site) {
  const int filled = form(site, {1, 2, 3, 4, 5, 6, 7});
  slow_down(site);
  site.kill({4});
  const auto target = [&] {
    for (const Json& move : site.json("topic moves"))
      if (move.at("partition") == filled) return is_in(7, move.at("to").get<Ids>()) ? 7 : 1;
    return 0;
  };
  EVENTUALLY(target() > 0);
  const int lost = target();
  site.kill({lost});
  speed_up(site);
  EVENTUALLY(site.broker(4).state.empty() && site.broker(lost).state.empty());
  EXPECT(count_on(site, lost == 1 ? 7 : 1) == kPartitions);
  site.expect_records("orders", kRecords, filled);
}

const Subject kSubject("balancing",
                       {SCENARIO(new_brokers_get_their_share), SCENARIO(stopped_broker_keeps_its_rack),
                        SCENARIO(move_ends_although_writes_are_faster_than_its_rate),
                        SCENARIO(many_small_partitions_keep_the_rate), SCENARIO(mistakes_get_a_warning),
                        SCENARIO(survivor_takes_over), SCENARIO(restarts_move_nothing),
                        SCENARIO(nothing_moves_until_healing_is_turned_on), SCENARIO(lost_rack_is_waited_for),
                        SCENARIO(many_lost_brokers_are_waited_for), SCENARIO(drained_broker_is_waited_for),
                        SCENARIO(lost_target_is_replaced)});

}  // namespace
}  // namespace tributary::sim::daemon::balancing
