// Moves of replicas can be repeated, redirected and cancelled, keep the number of replicas, and say what they
// wait for.
#include "scenarios/site.h"

namespace tributary::sim::daemon::moves {
namespace {

void form(Site& site, Ids brokers) {
  site.make_brokers(brokers);
  brokers.insert(brokers.begin(), {1, 2, 3});
  site.form(brokers);
}

void create(Site& site, const char* topic, const char* replicas) {
  site.tool("topic create {} -r {}", topic, count_of(replicas, ",") + 1);
  EVENTUALLY(site.attempt("topic reassign {} --to {} --wait", topic, replicas));
}

void expect_replicas(Site& site, const Ids& replicas) {
  EVENTUALLY(sorted(site.partition("orders").replicas) == replicas);
}

void repeated_redirected_and_cancelled(Site& site) {
  constexpr Range kRecords{0, 4000, 1000};
  form(site, {4, 5});
  create(site, "orders", "1,2,3");
  site.produce("orders", kRecords);
  site.tool("config set --broker-defaults leader.{0}=1000 follower.{0}=1000", "replication.throttled.rate");
  site.tool("config set --topic orders leader.{0}=* follower.{0}=*", "replication.throttled.replicas");
  EXPECT(!site.json("broker replace 3 4").empty());
  for (const char* line : {"broker replace 3 4", "broker decommission 3", "topic reassign orders"})
    EXPECT(site.json("{}", line) == Json::array());
  for (const char* line :
       {"broker drain 1", "broker undrain 1", "broker undrain 3", "topic add-partitions orders --num 1"})
    site.tool("{}", line);
  EVENTUALLY(site.partitions("orders").size() > 1);
  EXPECT(site.partition("orders", 1).replicas.size() == 3);
  site.kill({4});
  EVENTUALLY(has(site.json("topic moves").at(0).at("reason").dump(), "broker 4"));
  site.tool("broker replace 3 5");
  EXPECT(sorted(site.json("topic moves").at(0).at("to").get<Ids>()) == Ids{1, 2, 5});
  site.tool("topic cancel-moves orders -p 0");
  expect_replicas(site, {1, 2, 3});
  site.tool("config unset --broker-defaults leader.{0} follower.{0}", "replication.throttled.rate");
  site.tool("broker replace 3 5 --wait");
  expect_replicas(site, {1, 2, 5});
  site.expect_records("orders", kRecords);
}

void move_that_can_never_end(Site& site) {
  form(site, {4});
  create(site, "lonely", "4");
  site.kill({4});
  site.wait_for_brokers(3);
  says(site.attempt("broker decommission 4 --wait"), 1, {"lonely-0", "cannot finish"});
  site.tool("topic elect lonely --unclean");
  site.tool("topic moves --wait");
  site.produce("lonely", Range{0, 10});
  EVENTUALLY(site.attempt("broker decommission 4"));
  EVENTUALLY(site.json("broker list").size() == 3);
}

// Only an old and a new replica have the last records. Neither a cancel nor another target may delete one of
// them.
void second_copy_stays(Site& site) {
  form(site, {4, 5, 6, 7});
  create(site, "orders", "1,4,5");
  site.stop({7});
  site.tool("topic reassign orders --to 1,6,7");
  EVENTUALLY(is_in(6, site.partition("orders").isr));
  site.stop({4, 5});
  site.produce("orders", Range{1000, 1100});
  const Words before = site.read("orders");
  EXPECT(has(site.attempt("topic cancel-moves orders").errors, "fewer than min.insync.replicas"));
  site.tool("topic reassign orders --to 6,4,5");
  site.kill({6});
  site.files(6).wipe();
  site.start({4, 5, 6});
  expect_replicas(site, {4, 5, 6});
  site.expect_records("orders", before);
}

void decommission_takes_the_vote(Site& site) {
  site.form();
  site.form({4});
  site.kill({2});
  EXPECT(!site.attempt("broker decommission 3") && site.voter_ids() == Ids{1, 2, 3});  // one is no majority
  site.start({2});
  site.wait_until_healthy();
  site.tool("broker decommission 3 --wait");
  EVENTUALLY(site.voter_ids() == Ids{1, 2, 4});
  site.tool("quorum remove 3");  // as scripts for version 0.1.0 do
  site.stop({3});
  EVENTUALLY(has(site.attempt("broker decommission 3").errors, "no longer part"));
  site.tool("quorum remove 3");
  EXPECT(!site.attempt("quorum remove 9"));
  site.wait_until_healthy();
}

void drain_and_new_topics(Site& site) {
  site.form();
  EXPECT(has(site.attempt("broker drain 3").errors, "cannot be created"));
  EVENTUALLY(has(site.attempt("topic create new --dry-run").errors, "undrain 3"));
}

void takeover_after_a_new_topic(Site& site) {
  site.settings["lost.broker.replacement.delay.ms"] = "10000";
  form(site, {4});
  create(site, "orders", "1,2,4");
  create(site, "other", "3");
  site.kill({4});
  site.make_brokers({5});
  site.start({5});
  EVENTUALLY(site.status(5, "/servingz") == 200);
  site.tool("topic create meanwhile -p 4");
  expect_replicas(site, {1, 2, 5});
}

void log_to_another_disk(Site& site) {
  site[1].log_dirs.push_back("/disk1/data");
  site.form();
  site.tool("topic create orders");
  Json logs;
  EVENTUALLY(!(logs = site.json("broker logs 1")).empty());
  const char* other = logs[0].at("log_dir") == "/disk0/data" ? "/disk1/data" : "/disk0/data";
  says(site.attempt("broker move-log 1 orders 0 /no/such/disk"), 1);
  site.tool("broker move-log 1 orders 0 {}", other);
  EVENTUALLY((logs = site.json("broker logs 1")).size() == 1 && logs[0].at("log_dir") == other &&
             logs[0].at("state") == "CURRENT");
}

void feature_levels(Site& site) {
  constexpr const char* kFeature = "eligible.leader.replicas.version";
  const auto level = [&] {
    for (const Json info = site.json("cluster info"); const Json& one : info.at("features")) {
      if (one.at("name") == kFeature)
        return one.at("finalized").is_null() ? 0 : one.at("finalized").get<int>();
    }
    return -1;
  };
  site.form();
  says(site.attempt("cluster set-feature {} 0", kFeature), 1);
  site.tool("cluster set-feature {} 0 --downgrade", kFeature);
  EVENTUALLY(level() == 0);
  site.tool("cluster set-feature {} 1", kFeature);
  EVENTUALLY(level() == 1);
}

// A fourth broker brings a third rack. It takes a replica of each partition, at the rate that is allowed.
void new_rack(Site& site) {
  constexpr int kPartitions = 24;
  constexpr size_t kLargeBytes = 30'000'000;
  for (const int node : {1, 2, 3, 4}) site[node].settings["broker.rack"] = std::string(1, "-aabc"[node]);
  site.form();
  site.tool("topic create placed --partitions {}", kPartitions);
  site.feed(fmt::format("{}\n", fmt::join(Words(Range{0, 5000}), "\n"))).tool("produce placed");
  site.tool("topic create large");
  site.produce("large", Range{0, 3000, 10'000});
  site.tool("config set --broker-defaults rack.spread.max.bytes.per.second=1000");
  site.make_brokers({4});
  site.start({4});
  EVENTUALLY(site.broker(4).replicas == kPartitions + 1);
  // The first fetch uses up the rate of many seconds. The small partitions need only one.
  THROUGHOUT(kSecond, site.files(4).content("large-0").size() <= kLargeBytes / 2);
  site.tool("config unset --broker-defaults rack.spread.max.bytes.per.second");
  EVENTUALLY(site.files(4).content("large-0").size() >= kLargeBytes);
  site.tool("topic delete large");
  site.tool("cluster health --wait 50s");
  EXPECT(site.broker(3).replicas == kPartitions &&
         site.broker(1).replicas + site.broker(2).replicas == kPartitions);
  EXPECT(sorted(lines_of(site.tool(R"(consume placed -o :end -f %v\n)"))) ==
         sorted<std::string>(Range{0, 5000}));
}

const Subject kSubject("moves",
                       {SCENARIO(repeated_redirected_and_cancelled), SCENARIO(move_that_can_never_end),
                        SCENARIO(second_copy_stays), SCENARIO(decommission_takes_the_vote),
                        SCENARIO(drain_and_new_topics), SCENARIO(takeover_after_a_new_topic),
                        SCENARIO(log_to_another_disk), SCENARIO(feature_levels), SCENARIO(new_rack)});

}  // namespace
}  // namespace tributary::sim::daemon::moves
