// Commands that move replicas at the same time do not undo each other, and say when they have not reached
// their goal.
#include <numeric>
#include "scenarios/site.h"

namespace tributary::sim::daemon::overlapping_moves {
namespace {

void form(Site& site, size_t count, size_t voters = 3) {
  Ids nodes(count);
  std::iota(nodes.begin(), nodes.end(), 1);
  const auto first_broker = nodes.begin() + static_cast<ptrdiff_t>(voters);
  site.list_controllers(Ids(nodes.begin(), first_broker));
  site.make_brokers(Ids(first_broker, nodes.end()));
  site.form(nodes);
}

bool is_empty(Site& site, int node) {
  const BrokerRow row = site.broker(node);
  return row.state == "DRAINED" && row.replicas == 0;
}

void expect_three_replicas(Site& site) {
  site.tool("topic moves --wait");
  EVENTUALLY(std::ranges::all_of(site.partitions("orders"),
                                 [](const Placement& one) { return one.replicas.size() == 3; }));
}

void two_decommissions(Site& site) {
  form(site, 5, 5);
  site.tool("topic create orders -p 60");
  site.produce("orders", Range{0, 100});
  for (const Outcome& done : site.together({"broker decommission 1 --wait", "broker decommission 2 --wait"}))
    says(done, 0);
  expect_three_replicas(site);
  EVENTUALLY(is_empty(site, 1) && is_empty(site, 2));
  EXPECT(site.voter_ids() == Ids{3, 4, 5});
  site.expect_records("orders", Range{0, 100});
}

void one_decommission_too_many(Site& site) {
  form(site, 6);
  site.tool("topic create orders -p 60");
  Words lines;
  for (const int node : {3, 4, 5, 6}) lines.push_back(fmt::format("broker decommission {} --wait", node));
  const std::vector<Outcome> ends = site.together(lines);
  expect_three_replicas(site);
  EXPECT(std::ranges::count(ends, 0, &Outcome::code) < 4);
  for (int node = 3; const Outcome& done : ends) {
    if (!done) says(done, 1, {fmt::format("cannot be moved off broker {}", node)});
    EVENTUALLY(done ? is_empty(site, node) : site.broker(node).state == "RUNNING");
    ++node;
  }
}

void different_commands(Site& site) {
  form(site, 6);
  site.tool("topic create orders -p 60");
  const std::vector<Outcome> ends =
      site.together({"broker decommission 6 --wait", "broker decommission 6 --wait", "broker drain 5",
                     "topic reassign --all", "broker replace 6 4 --wait"});
  for (const size_t i : {0U, 1U, 3U, 4U}) says(ends[i], 0);
  expect_three_replicas(site);
  EVENTUALLY(is_empty(site, 6));
  EXPECT(has(site.attempt("broker replace 4 5").errors, "undrain 5"));
}

void dead_broker_comes_back_drained(Site& site) {
  form(site, 4);
  site.tool("topic create lonely -r 1");
  site.place("lonely", {4});
  site.produce("lonely", Range{0, 10});
  site.kill({4});
  site.wait_for_brokers(3);
  site.tool("broker decommission 4");
  site.start({4});
  WITHIN(20 * kSecond, is_empty(site, 4));
  site.expect_records("lonely", Range{0, 10});
}

void wait_for_a_topic_that_is_deleted(Site& site) {
  form(site, 4);
  site.stop({4});
  for (const auto& [topic, verb, said] :
       {std::array{"gone", "delete", "was deleted"}, {"kept", "cancel-moves", "was canceled"}}) {
    site.tool("topic create {} -r 1", topic);
    os::Process& waiting = site.begin("topic reassign {} --to 4 --wait", topic);
    EVENTUALLY(!site.json("topic moves").empty());
    site.tool("topic {} {}", verb, topic);
    says(outcome_of(waiting), 1, {said});
  }
}

// Each time the node gets a new id. All but the last leave the cluster.
void empty_again_and_again(Site& site) {
  site.settings["lost.broker.replacement.delay.ms"] = "8000";
  form(site, 4);
  site.tool("topic create orders -r 4");
  site.forget_id(4);
  for (const int id : {5, 6, 7}) {
    site.kill({4});
    site.files(4).wipe();
    site.start({4});
    EVENTUALLY(site.broker(id).state == "RUNNING");
  }
  WITHIN(30 * kSecond, site.json("broker list").size() == 4);
  for (const int id : {1, 2, 3, 7}) EXPECT(!site.broker(id).state.empty());
}

const Subject kSubject("overlapping-moves",
                       {SCENARIO(two_decommissions), SCENARIO(one_decommission_too_many),
                        SCENARIO(different_commands), SCENARIO(dead_broker_comes_back_drained),
                        SCENARIO(wait_for_a_topic_that_is_deleted), SCENARIO(empty_again_and_again)});

}  // namespace
}  // namespace tributary::sim::daemon::overlapping_moves
