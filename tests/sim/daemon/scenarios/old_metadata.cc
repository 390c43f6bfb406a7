// A client asks a broker that has not stored the newest metadata yet.
#include "scenarios/site.h"

namespace tributary::sim::daemon::old_metadata {
namespace {

// Broker 4 needs a few seconds to store the news.
void create_unseen(Site& site, const char* topic) {
  site.make_brokers({4});
  site.form({1, 2, 3, 4});
  site.tool("topic create orders -p 2");
  site.produce_with_keys("orders", Range{0, 20});
  Disk& disk = site[4].disk(site[4].log_dirs[0]);
  disk.before_change = [until = os::after(kSecond)](const std::string& path) {
    if (has(path, "__cluster_metadata") && os::now() < until) os::sleep(until - os::now());
  };
  site.via(1).tool("topic create {} -p 7", topic);
  EXPECT(!has(site.via(4).tool("topic list"), topic));
}

void deletion_if_it_exists(Site& site) {
  create_unseen(site, "fresh");
  site.via(4).tool("topic delete fresh --if-exists");
  EVENTUALLY(!has(site.via(1).tool("topic list"), "fresh"));
}

void dry_run_of_a_deletion(Site& site) {
  create_unseen(site, "fresh");
  says(site.via(4).attempt("topic delete fresh --if-exists --dry-run"), 0, {"fresh would be deleted"});
}

void only_a_controller_knows_what_is_missing(Site& site) {
  site.form();
  site.tool("topic delete missing --if-exists");
  says(site.attempt("topic delete 'no name' --if-exists"), 1, {"no name"});
  const int controller = site.controller();
  site.kill({controller, controller % 3 + 1});
  says(site.attempt("topic delete missing --if-exists --timeout 5s"), 1,
       {"no controller could confirm whether missing"});
}

void target_of_a_replay(Site& site) {
  create_unseen(site, "target");
  const Outcome done = site.via(4).attempt("replay orders --into target --wait");
  EXPECT(done && !has(done.errors, "the replay creates it"));
}

// A producer of librdkafka that hears of the new leader, the old one and the new one again can stay with the
// old one.
void follower_does_not_name_the_old_leader(Site& site) {
  site.make_brokers({4});
  site.form({1, 2, 3, 4});
  site.tool("topic create orders -p 1");
  site.place("orders", {1, 2, 4});
  site.stop({1});
  site.start({1});
  EVENTUALLY(site.partition("orders").isr.size() == 3);
  client::Cluster client = site.cluster.connect(30 * kSecond);
  wire::MetadataRequest request;
  request.topics.emplace().emplace_back().name = "orders";
  const auto leader_at = [&](int32_t broker) {
    return client.ask<wire::MetadataResponse>(broker, request)
        .value()
        ->topics.at(0)
        .partitions.at(0)
        .leader_id;
  };
  EXPECT(leader_at(2) == 2 && leader_at(4) == 2);
  site[4].disk(site[4].log_dirs[0]).before_change = [until = Nanos{0}](const std::string& path) mutable {
    if (!has(path, "__cluster_metadata")) return;
    if (os::now() > until + 100 * kMillisecond) until = os::after(200 * kMillisecond);
    if (os::now() < until) os::sleep(until - os::now());
  };
  os::Process& election = site.via(2).begin("topic elect orders");
  while (leader_at(2) != 1) os::sleep(kMillisecond);
  os::sleep(10 * kMillisecond);
  EXPECT(leader_at(4) == 1);
  says(outcome_of(election), 0);
}

const Subject kSubject("old-metadata",
                       {SCENARIO(deletion_if_it_exists), SCENARIO(dry_run_of_a_deletion),
                        SCENARIO(only_a_controller_knows_what_is_missing), SCENARIO(target_of_a_replay),
                        SCENARIO(follower_does_not_name_the_old_leader)});

}  // namespace
}  // namespace tributary::sim::daemon::old_metadata
