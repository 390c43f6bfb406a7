// The operator treats a share group like any other, and its start offsets follow their records to other
// clusters.
#include <fstream>

#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"
#include "scenarios/shares/worker.h"
#include "tributary/wire/messages/share_group_heartbeat.h"

namespace tributary::sim::daemon::share_offsets {
namespace {

// -1: there is no such share group, or it has no start offset there.
Offset start_of(const Operator& site, const char* group, const char* topic, int partition = 0) {
  const Outcome described = site.attempt("group describe {} --output json", group);
  if (described.code != 0 || described.json().at(0).at("type") != "share") return -1;
  const Json groups = described.json();
  for (const Json& one : groups.at(0).at("offsets"))
    if (one.at("topic") == topic && one.at("partition") == partition &&
        one.at("committed_offset").is_number())
      return one.at("committed_offset");
  return -1;
}

void seek(const Operator& site, const char* group, const char* topic, Offset offset) {
  site.tool("group seek {} --share --to-offset {} -t {}", group, offset, topic);
}

void fill_jobs(const Operator& site, int partitions) {
  site.tool("topic create jobs -p {}", partitions);
  for (int partition = 0; partition < partitions; ++partition) site.produce("jobs", Range{0, 100}, partition);
}

void link(const Site& site, int to, const char* name, int from, const char* flow) {
  Json definition =
      Json::parse(fmt::format(R"({{"groups": ".*", "group_sync_ms": 1000, "flows": [{}]}})", flow));
  definition["bootstrap"] = site.address(from);
  std::ofstream("link.json") << definition;
  site.via(to).tool("link create {} --file link.json", name);
}

void verbs_and_lag(Site& site) {
  site.settings["group.lag.interval.ms"] = "1000";
  site.start_alone();
  fill_jobs(site, 2);
  site.tool("group seek readers --to-offset 30 -t jobs");
  says(site.attempt("group seek readers --share --to end"), 2, {"is a classic group"});
  site.tool("group seek workers --share --to-group readers");
  site.tool("group delete readers");
  says(site.attempt("group seek workers --shift-by 10 -t jobs:1"), 0, {"skip 10 records"});
  EXPECT(has(site.tool("group describe workers"), "START-OFFSET"));
  EXPECT(site.json("group list --lag --type share").at(0).at("total_lag") == 130);
  EVENTUALLY(site.metric(1, "kafka_consumergroup_lag_sum") == 130);
  EXPECT(site.json("topic clients jobs").at("groups").at(0).at("lag") == 130);
  says(site.attempt("topic trim-prefix jobs -p 0 --offset 50 --dry-run"), 0,
       {"group workers has not read 20"});
  ask_admin_port(site, 1, "PATCH", "/v1/groups/workers/settings",
                 {{"set", {"share.auto.offset.reset=earliest"}}});
  EXPECT(has(site.tool("config list --group workers"), "earliest"));
  EXPECT(has(site.cluster.http(site[1], "/v1/groups/workers/settings").output, "Where a share group begins"));
  says(site.attempt("group delete workers --dry-run"), 0, {"share.auto.offset.reset=latest"});
  says(site.attempt("group offset-delete workers -t jobs:1"), 2, {"only for whole topics"});
  site.tool("group offset-delete workers -t jobs");
  EXPECT(site.json("group describe workers").at(0).at("offsets").empty());
  site.tool("group delete workers");
  EXPECT(site.json("group list").empty());
}

// The first letter is bare.
void start_with_letters(Site& site) {
  site.start_alone();
  site.tool("topic create jobs -p 1");
  site.tool("topic create dlq.jobs -p 1 -c errors.deadletterqueue.group.enable=true");
  Json letter{{"headers", Json::array({{{"key", "__dlq.errors.topic"}, {"value", "jobs"}}})}};
  ask_admin_port(site, 1, "POST", "/v1/topics/dlq.jobs/records", letter);
  letter["value"] = "whole";
  ask_admin_port(site, 1, "POST", "/v1/topics/dlq.jobs/records", letter);
}

void send_letters_back(const Operator& site) {
  says(site.attempt("replay dlq.jobs --into jobs --wait"), 1,
       {"1 dead-letter record without a key or value cannot be sent back"});
  site.expect_records("jobs", {"whole"});
}

void bare_letters_are_not_sent_back(Site& site) {
  start_with_letters(site);
  send_letters_back(site);
}

void replay_of_the_wrong_letters_is_pointed_out(Site& site) {
  start_with_letters(site);
  const Outcome typo = site.attempt(R"(replay dlq.jobs --into jobs --wait --filter 'value == "hwole"')");
  says(typo, 0, {"no record was copied"});
  EXPECT(!has(typo.errors, "all records are copied"));
  site.tool("topic create mail -p 1");
  says(site.attempt("replay dlq.jobs --into mail --dry-run"), 0,
       {"1 dead-letter record that did not come from mail"});
  EXPECT(!has(site.attempt("replay dlq.jobs --into jobs --dry-run").errors, "did not come from"));
}

void unreadable_records_fail_a_replay(Site& site) {
  site.start_alone();
  site.tool("topic create payments");
  const std::string large = R"({"failed":true,"amount":25000000000000000000})";
  site.produce("payments", {large, "no JSON", R"({"failed":false})"});
  says(site.attempt(R"(replay payments --into again --filter 'json("/failed")' --wait)"), 1,
       {"could not read 1 record", "partition 0, offset 1"});
  site.expect_records("again", {large});
  site.tool(R"(replay payments --into later --name later --filter 'json("/failed")')");
  site.expect_records("later", {large});
  EVENTUALLY(has(site.tool("link describe later"), "done"));
  site.stop({1});
  site.start_alone();
  EVENTUALLY(has(site.attempt("link describe later --output json").output, R"("unparsable": 1)"));
}

void letters_whose_configs_are_hidden(Site& site) {
  site.settings["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  site.settings["allow.everyone.if.no.acl.found"] = "true";
  start_with_letters(site);
  site.tool("acl add ANONYMOUS --operation read --topic dlq.jobs");
  EVENTUALLY(!site.attempt("config list --topic dlq.jobs"));
  send_letters_back(site);
}

void mirror_of_letters(Site& site) {
  start_with_letters(site);
  site.start_alone(4);
  const Operator source = site.via(1), target = site.via(4);
  const auto takes_letters = [&] {
    return has(target.attempt("config list --topic dlq.jobs").output, "errors.deadletterqueue.group.enable");
  };
  link(site, 4, "eu", 1, R"({"topics": "dlq.jobs"})");
  EVENTUALLY(takes_letters());
  target.expect_records("dlq.jobs", source.read("dlq.jobs"));
  target.tool("topic create jobs -p 1");
  send_letters_back(target);
  source.tool("config unset --topic dlq.jobs errors.deadletterqueue.group.enable");
  EVENTUALLY(!takes_letters());
}

// The leaders of the partitions each bring their own offsets.
void link_into_a_cluster(Site& site) {
  constexpr int kSource = 7;
  site.form();
  site.start_alone(kSource);
  const Operator source = site.via(kSource), target = site.via({1, 2, 3});
  fill_jobs(source, 3);
  seek(source, "workers", "jobs", 40);
  source.tool("group seek readers --to-offset 10 -t jobs");
  link(site, 1, "eu", kSource, R"({"topics": "jobs"})");
  const auto all_start_at = [&](Offset offset) {
    return std::ranges::all_of(Ids{0, 1, 2},
                               [&](int one) { return start_of(target, "workers", "jobs", one) == offset; });
  };
  EVENTUALLY(all_start_at(40) && target.committed("readers", "jobs") == 10);
  seek(source, "workers", "jobs", 20);
  EVENTUALLY(all_start_at(20));
  seek(source, "workers", "jobs", 100);
  target.tool("link promote eu");
  EVENTUALLY(target.feed("own\n").attempt("produce jobs --timeout 2s"));
  EVENTUALLY(all_start_at(100));
}

void gathering_translates(Site& site) {
  for (const int node : {1, 4}) site.start_alone(node);
  const Operator source = site.via(1), target = site.via(4);
  fill_jobs(source, 1);
  target.tool("topic create all -p 1");
  target.produce("all", Range{1000, 1050});
  seek(source, "workers", "jobs", 40);
  source.tool("group seek readers --to-offset 40 -t jobs");
  link(site, 4, "eu", 1, R"({"topics": "jobs", "mode": "gather", "into": "all"})");
  EVENTUALLY(target.committed("readers", "all") >= 90 &&
             start_of(target, "workers", "all") == target.committed("readers", "all"));
}

client::Cluster connect_to(const Site& site, int node) {
  return client::Cluster({client::parse_addresses(site.address(node)).value(), std::chrono::seconds(5)});
}

// It never fetches, and stays for its session's timeout.
void join_workers(const Site& site, int node) {
  client::Cluster cluster = connect_to(site, node);
  wire::ShareGroupHeartbeatRequest request{.group_id = "workers", .member_id = "member"};
  request.subscribed_topic_names.emplace().emplace_back("jobs");
  const auto answer = cluster.ask<wire::ShareGroupHeartbeatResponse>(node, request);
  EXPECT(answer && (*answer)->error_code == ErrorCode::kNone);
}

void group_with_members_is_left_alone(Site& site) {
  for (const int node : {1, 4}) site.start_alone(node);
  const Operator source = site.via(1), target = site.via(4);
  fill_jobs(source, 1);
  seek(source, "workers", "jobs", 40);
  link(site, 4, "eu", 1, R"({"topics": "jobs"})");
  EVENTUALLY(start_of(target, "workers", "jobs") == 40);
  join_workers(site, 4);
  EXPECT(has(target.tool("group describe workers --members"), "jobs:0"));
  says(target.attempt("group seek workers --to end"), 1, {"NON_EMPTY_GROUP"});
  says(target.attempt("group offset-delete workers -t jobs"), 1, {"NON_EMPTY_GROUP"});
  seek(source, "workers", "jobs", 70);
  THROUGHOUT(5 * kSecond, start_of(target, "workers", "jobs") == 40);
  EXPECT(!has(site.log(4), "are not copied"));
  EVENTUALLY(start_of(target, "workers", "jobs") == 70);
}

void failover_and_back(Site& site) {
  constexpr const char* kNamed = R"({"topics": ".*jobs", "into": "{link}.{topic}"})";
  for (const int node : {1, 4}) site.start_alone(node);
  const Operator eu = site.via(1), centre = site.via(4);
  fill_jobs(eu, 1);
  seek(eu, "workers", "jobs", 60);
  link(site, 4, "eu", 1, kNamed);
  link(site, 1, "centre", 4, kNamed);
  centre.expect_records("eu.jobs", Range{0, 100});
  EVENTUALLY(start_of(centre, "workers", "eu.jobs") == 60);
  centre.tool("link failover eu");
  EVENTUALLY(centre.feed("own\n").attempt("produce eu.jobs --timeout 2s"));
  eu.produce("jobs", Range{500, 550});
  seek(eu, "workers", "jobs", 140);
  EVENTUALLY(eu.attempt("link failback centre"));
  EXPECT(start_of(eu, "workers", "jobs") == 100);
}

void start_with_archive(Site& site) {
  use_bucket(site, "orders,__consumer_offsets");
  site.settings["cluster.id"] = "EOOK7ipRRr6F0uyLkdVAqA";
  site.start_alone();
  create_filled(site, "orders", 1);
}

void wait_for_archive(const Site& site) {
  const auto is_archived = [](const Json& topic) { return topic.at("lag") == 0; };
  THROUGHOUT(kSecond, true);  // new partitions report a moment later
  EVENTUALLY(std::ranges::all_of(site.json("archive status").at("topics"), is_archived));
}

void topic_deleted_by_mistake(Site& site) {
  start_with_archive(site);
  for (const char* group : {"workers", "deleted", "without-offsets"}) seek(site, group, "orders", 90);
  site.tool("group delete deleted");
  site.tool("group offset-delete without-offsets --topic orders");
  site.tool("topic delete orders");
  wait_for_archive(site);
  site.tool("restore orders --wait");
  EXPECT(start_of(site, "workers", "orders") == 90);
  EXPECT(start_of(site, "deleted", "orders") == -1 && start_of(site, "without-offsets", "orders") == -1);
}

// One group has been idle for longer than the span that a restore reads.
void cluster_is_lost(Site& site) {
  site.settings["share.coordinator.state.topic.num.partitions"] = "1";
  start_with_archive(site);
  seek(site, "idle", "orders", 40);
  os::sleep(6 * kMinute);
  site[1].machine.wall_offset += 7 * kHour;
  os::sleep(kHour);
  seek(site, "busy", "orders", 70);
  wait_for_archive(site);
  site.kill({1});
  site[2].machine.wall_offset += 7 * kHour;
  site.start_alone(2);
  site.tool("restore --all");
  EXPECT(start_of(site, "idle", "orders") == 40 && start_of(site, "busy", "orders") == 70);
}

// The region archives the jobs 0 to 99. The group's state is archived although the list does not name it.
void begin_with_jobs(Platform& platform) {
  platform.cluster("eu")["topics"]["jobs"] = {{"partitions", 1}};
  platform.cluster("eu")["archive"]["topics"] = "bids,orders,jobs,__consumer_offsets";
  platform.use_archive();
  platform.begin();
  platform.at("eu").tool("config set --group workers share.auto.offset.reset=earliest");
  platform.at("eu").produce("jobs", Range{0, 100});
}

void start_empty(Site& site, const Platform& platform, const std::string& name) {
  platform.lose(name);
  admit_all();
  site.start(Platform::nodes(name));
  EVENTUALLY(platform.at(name).attempt("topic describe bids --timeout 2s"));
}

void expect_jobs(Worker& worker, const Words& wanted) {
  Words got;
  const auto take_more = [&] {
    worker.take();
    got.insert(got.end(), worker.values.begin(), worker.values.end());
    return got.size() >= wanted.size();
  };
  EVENTUALLY(take_more());
  EXPECT(got == wanted);
}

void region_is_recovered(Site& site) {
  Platform platform(site);
  begin_with_jobs(platform);
  Worker first(connect_to(site, 1));
  expect_jobs(first, Range{0, 100});
  EXPECT(first.accept(0, 39) && first.accept(50, 59));
  platform.wait_until_archived("eu");
  start_empty(site, platform, "eu");
  platform.at("eu").produce("jobs", Range{100, 110});
  says(platform.run("recover", "eu"), 0);
  Worker second(connect_to(site, 1));
  expect_jobs(second, Range{40, 110});
  EXPECT(second.accept(40, 69));
  platform.wait_until_archived("eu");
  start_empty(site, platform, "eu");
  says(platform.run("recover", "eu"), 0);
  Worker third(connect_to(site, 1));
  expect_jobs(third, Range{70, 110});
}

// New jobs get the offsets of lost ones that the group has finished.
void start_is_beyond_the_recovered_records(Site& site) {
  Platform platform(site);
  begin_with_jobs(platform);
  const Operator eu = platform.at("eu");
  platform.wait_until_archived("eu");
  deny("PUT", "/jobs");
  eu.produce("jobs", Range{100, 120});
  Worker first(connect_to(site, 1));
  expect_jobs(first, Range{0, 120});
  EXPECT(first.accept(0, 119));
  os::sleep(10 * kSecond);
  start_empty(site, platform, "eu");
  eu.produce("jobs", Range{500, 530});
  says(platform.run("recover", "eu"), 0, {"gets that offset instead of 120"});
  Worker second(connect_to(site, 1));
  expect_jobs(second, Range{500, 530});
}

void centre_is_recovered(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu"), central = platform.at("central");
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{0, 100});
  for (const char* topic : {"eu.orders", "bids"}) {
    EVENTUALLY(platform.values("central", topic).size() == 100);
    seek(central, "workers", topic, 70);
  }
  platform.wait_until_archived("central");
  start_empty(site, platform, "central");
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{100, 120});
  says(platform.run("recover", "central"), 0);
  EXPECT(start_of(central, "workers", "eu.orders") == 70 && start_of(central, "workers", "bids") == 70);
}

const Subject kSubject(
    "share-offsets",
    {SCENARIO(verbs_and_lag), SCENARIO(bare_letters_are_not_sent_back),
     SCENARIO(replay_of_the_wrong_letters_is_pointed_out), SCENARIO(unreadable_records_fail_a_replay),
     SCENARIO(letters_whose_configs_are_hidden), SCENARIO(mirror_of_letters), SCENARIO(link_into_a_cluster),
     SCENARIO(gathering_translates), SCENARIO(group_with_members_is_left_alone), SCENARIO(failover_and_back),
     SCENARIO(topic_deleted_by_mistake), SCENARIO(cluster_is_lost), SCENARIO(region_is_recovered),
     SCENARIO(start_is_beyond_the_recovered_records), SCENARIO(centre_is_recovered)});

}  // namespace
}  // namespace tributary::sim::daemon::share_offsets
