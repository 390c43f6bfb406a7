// A recovery brings back the last state of the cluster, also when its operator makes mistakes.
#include <csignal>
#include <fstream>

#include "scenarios/archived.h"
#include "scenarios/clients.h"
#include "scenarios/platform.h"
#include "tributary/ops/configs.h"

namespace tributary::sim::daemon::recovery_slips {
namespace {

constexpr const char* kOtherId = "EOOK7ipRRr6F0uyLkdVAqA";

void begin_with_records(Platform& platform) {
  platform.use_archive();
  platform.begin();
  for (const char* topic : {"orders", "bids"}) platform.at("eu").produce(topic, Range{0, 100});
  for (const char* topic : {"eu.orders", "bids"}) EVENTUALLY(platform.values("central", topic).size() == 100);
  for (const char* name : {"eu", "central"}) platform.wait_until_archived(name);
}

void abandoned_command(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  platform.start_empty("eu");
  eu.produce("orders", Range{100, 110});
  overload("GET", ".log");
  says(platform.run("recover", "eu", 20 * kSecond), -SIGKILL);
  const Outcome health = eu.attempt("cluster health");
  EXPECT(health.code == 1 && has(health.output + health.errors, "writes are rejected"));
  platform.deploy_unhealthy("eu");
  admit_all();
  eu.wait_until_healthy();
  eu.produce("orders", Range{110, 120});
  eu.expect_records("orders", Range{0, 120});
  says(platform.run("status"), 1, {"platform recover"});
  says(platform.run("recover", "eu"), 0, {"restored: 2 topics"});
  platform.at("central").expect_records("eu.orders", Range{0, 120});
}

// The second command begins at any time during the first.
void two_commands_at_once(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  eu.tool("group seek billing --to-offset 40 -t orders");
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  eu.produce("orders", Range{100, 110});
  os::Thread& first =
      os::start_thread(os::current_process(), [&] { says(platform.run("recover", "eu"), 0); });
  os::sleep(static_cast<int>(os::chance().below(1500)) * kMillisecond);
  says(platform.run("recover", "eu"), 0);
  os::join(first);
  platform.at("central").expect_records("eu.orders", Range{0, 110});
  EXPECT(eu.read("orders") == Words(Range{0, 110}) && eu.committed("billing", "orders") == 40);
  EVENTUALLY(!has(eu.tool("topic list --internal"), "__tributary_"));
}

// Without a key, the records of the hold cannot go back into the compacted topic.
void operator_gives_up_the_records_aside(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu");
  eu.tool("topic create budgets -p 1 -c cleanup.policy=compact");
  eu.produce_with_keys("budgets", Range{0, 10});
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  eu.tool("topic create budgets -p 1");
  eu.produce("budgets", Range{10, 20});
  says(platform.run("recover", "eu"), 1, {"has no key"});
  eu.tool("topic delete __tributary_aside_budgets");
  eu.wait_until_healthy();
  eu.produce_with_keys("budgets", Range{20, 30});
  says(platform.run("recover", "eu"), 0);
  EXPECT(eu.read("budgets").size() == 20);
}

void damaged_topic_blocks_no_other(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  platform.start_empty("eu");
  eu.produce("orders", Range{100, 110});
  const Objects whole = lose({stored_segments("orders").front()});
  put_back({{whole.begin()->first, whole.begin()->second.substr(0, 70)}});
  says(platform.run("recover", "eu"), 1, {"orders", "Put the object back", "is still awaiting recovery"});
  eu.produce("bids", Range{100, 110});
  eu.expect_records("bids", Range{0, 110});
  EXPECT(!eu.is_healthy());
  put_back(whole);
  eu.expect_records("orders", Range{0, 110});
  says(platform.run("recover", "eu"), 0);
  says(platform.run("verify", "--deep"), 0);
}

void id_of_another_cluster(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  platform.start_empty("eu");
  says(platform.run("recover", "eu --cluster=" + platform.id_of("central")), 2, {"is the ID of central"});
  says(platform.run("recover", "eu"), 0);
  EXPECT(platform.values("eu", "bids") == sorted(Words(Range{0, 100})));
}

// Its links have gathered and mirrored what the region still has.
void centre_with_a_new_id(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const std::string lost = platform.id_of("central");
  platform.at("eu").tool("topic trim-prefix bids -p 0 -o 50 --no-confirm");
  platform.cluster("central")["id"] = kOtherId;
  platform.render();
  platform.start_empty("central");
  EVENTUALLY(platform.values("central", "bids").size() == 50);
  const Outcome recovered = platform.run("recover", "central --cluster=" + lost);
  says(recovered, 0);
  for (const char* topic : {"orders", "bids"}) platform.at("eu").produce(topic, Range{100, 110});
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == sorted(Words(Range{0, 110})));
  // The trim can keep the link from checking its source. Then the command keeps what was set aside, and says
  // so.
  EXPECT(has(platform.at("central").tool("topic list --internal"), "__tributary_") ==
         has(recovered.errors, "remain in __tributary_aside_"));
}

void start_without_archive(Platform& platform, const std::string& name) {
  const Json archive = platform.description.at("archive");
  platform.description.erase("archive");
  platform.render();
  platform.start_empty(name);
  platform.description["archive"] = archive;
  platform.render();
}

void centre_gets_its_archive_late(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  start_without_archive(platform, "central");
  EVENTUALLY(platform.values("central", "bids").size() == 100);
  platform.deploy("central");
  says(platform.run("recover", "central"), 0);
  platform.at("eu").produce("bids", Range{100, 110});
  EVENTUALLY(platform.values("central", "bids") == sorted(Words(Range{0, 110})));
  says(platform.run("verify", "--deep"), 0);
}

void region_gets_its_archive_late(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  start_without_archive(platform, "eu");
  for (const char* topic : {"orders", "bids"}) platform.at("eu").produce(topic, Range{100, 110});
  EVENTUALLY(has(platform.run("status").errors, "without its archive"));
  platform.deploy("eu");
  says(platform.run("recover", "eu"), 0);
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == sorted(Words(Range{0, 110})));
  says(platform.run("verify", "--deep"), 0);
}

// The second time, the right archive has a higher incarnation than the empty cluster.
void first_start_has_a_wrong_prefix(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  int end = 100;
  for (const std::string name : {"eu", "eu", "central"}) {
    platform.description["archive"]["s3"]["prefix"] = fmt::format("typo-{}/", end);
    platform.render();
    platform.start_empty(name);
    for (const char* topic : {"orders", "bids"}) platform.at("eu").produce(topic, Range{end, end + 10});
    end += 10;
    os::sleep(3 * kSecond);
    if (name == "eu") EVENTUALLY(has(platform.run("status").errors, "a different bucket or prefix"));
    says(platform.run("recover", name), 1, {"the bucket and the prefix"});
    platform.description["archive"]["s3"].erase("prefix");
    platform.render();
    platform.deploy(name);
    says(platform.run("recover", name), 0);
    for (const char* topic : {"eu.orders", "bids"})
      EVENTUALLY(platform.values("central", topic) == sorted(Words(Range{0, end})));
    for (const char* each : {"eu", "central"}) platform.wait_until_archived(each);
  }
  says(platform.run("verify", "--deep"), 0);
}

void running_region_gets_another_prefix(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  int end = 100;
  for (const char* prefix : {"second/", ""}) {
    platform.cluster("eu")["archive"]["s3"]["prefix"] = prefix;
    platform.render();
    platform.deploy("eu");
    platform.at("eu").produce("orders", Range{end, end + 10});
    platform.at("central").expect_records("eu.orders", Range{0, end += 10});
    platform.wait_until_archived("eu");
  }
}

// The records of the hold begin the log, behind a control batch without a recent timestamp.
void first_offset_is_no_record(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  platform.start_empty("eu");
  EVENTUALLY(eu.partitions("bids").size() == 2);
  eu.produce("bids", Range{100, 110}, 1);
  says(platform.run("recover", "eu"), 0);
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 0);
  EXPECT(eu.partition("bids", 1).start == 0);
}

void emptied_topic_is_recovered_twice(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  for (const char* topic : {"orders", "bids"})
    platform.at("eu").tool("topic trim-prefix {} -p 0 -o end --no-confirm", topic);
  for (int turn = 0; turn < 2; ++turn) {
    platform.wait_until_archived("eu");
    platform.start_empty("eu");
    says(platform.run("recover", "eu"), 0, {"with 0 records"});
    EXPECT(platform.at("eu").partition("orders").end == 100);
  }
  says(platform.run("verify", "--deep"), 0);
}

void mirrors_of_earlier_topics_are_no_loss(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = "order.*";
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  eu.tool("topic create orders2 -p 1");
  eu.produce("orders2", Range{0, 10});
  platform.at("central").expect_records("eu.orders2", Range{0, 10});
  eu.tool("topic delete orders2");
  for (const char* name : {"eu", "central"}) platform.wait_until_archived(name);
  for (const char* name : {"eu", "central"}) {
    platform.start_empty(name);
    says(platform.run("recover", name), 0, {"except for the mirrors of deleted topics"});
  }
  eu.tool("topic create orders2 -p 1");
  eu.produce("orders2", Range{0, 1});
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  EXPECT(!has(platform.run("recover", "eu --timeout 5s").errors, "leftovers"));
}

void region_has_failed_over(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  platform.start_empty("eu");
  platform.at("central").tool("link failover eu");
  EVENTUALLY(has(platform.at("central").tool("config get --broker-defaults tributary.mirror.eu.orders"),
                 "promoted"));
  EXPECT(has(platform.run("recover", "eu --timeout 5s").errors, "have failed over to central: orders"));
}

void region_begins_anew_without_its_archive(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  start_without_archive(platform, "eu");
  platform.at("eu").produce("bids", Range{100, 110});
  EVENTUALLY(has(platform.run("status").errors, "config unset --broker-defaults tributary.hold.seen.eu"));
  platform.at("central").tool("config unset --broker-defaults tributary.hold.seen.eu");
  EVENTUALLY(platform.values("central", "bids") == sorted(Words(Range{0, 110})));
}

void held_source_without_its_topics_has_not_deleted_them(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  platform.cluster("eu")["topics"] = {{"clicks", {{"partitions", 1}}}};
  platform.link()["flows"][0]["topics"] = "bid.*";
  platform.link()["flows"][1]["topics"] = "order.*";
  platform.render();
  platform.lose("eu");
  site.start(Platform::nodes("eu"));
  EVENTUALLY(platform.at("central").json("link describe eu").at("state") == "held");
  EXPECT(!has(platform.run("status").errors, "waive"));
}

// The first time they cannot reach the archive, and only the centre knows that they were replaced.
void old_machines_return(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  const Platform::Disks old_disks = platform.take_disks("eu");
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 0);
  eu.produce("orders", Range{100, 110});
  platform.at("central").expect_records("eu.orders", Range{0, 110});
  platform.wait_until_archived("eu");
  const Platform::Disks new_disks = platform.take_disks("eu");
  deny();
  platform.start_with(old_disks);
  EVENTUALLY(eu.attempt("topic describe orders"));
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{500, 510});
  EVENTUALLY(has(platform.run("status").errors, "has been replaced by another cluster"));
  const Words stored = keys_with({});
  admit_all();
  EVENTUALLY(has(eu.attempt("cluster health").output, "has replaced this one"));
  EVENTUALLY(says(platform.run("recover", "eu"), 1, {"has replaced this one"}));  // each broker finds it out
  THROUGHOUT(3 * kSecond, keys_with({}) == stored);
  platform.take_disks("eu");
  platform.start_with(new_disks);
  says(platform.run("status", "--wait 1m"), 0);
  eu.produce("orders", Range{110, 120});
  platform.at("central").expect_records("eu.orders", Range{0, 120});
  EXPECT(platform.values("central", "bids").size() == 100);
}

void old_machines_become_the_cluster_again(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu"), central = platform.at("central");
  const Platform::Disks old_disks = platform.take_disks("eu");
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 0);
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{100, 110});
  central.expect_records("eu.orders", Range{0, 110});
  platform.wait_until_archived("eu");
  platform.take_disks("eu");
  platform.start_with(old_disks);
  EVENTUALLY(has(eu.attempt("cluster health").output, "has replaced this one"));
  EVENTUALLY(eu.attempt("archive resume"));
  for (const char* topic : {"orders", "bids"}) eu.produce(topic, Range{110, 130});
  for (const char* topic : {"eu.orders", "bids"})
    EVENTUALLY(platform.values("central", topic) == sorted(Words(Range{0, 130})));
  says(platform.run("status", "--wait 1m"), 0);
  platform.wait_until_archived("eu");
  const Words before = eu.read("orders");
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 0);
  EXPECT(eu.read("orders") == before);
}

// Nothing reads the objects of the expired hours, and they stay there for replays.
void expired_and_trimmed_records_stay_away(Site& site) {
  Platform platform(site);
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu");
  fill_hours(eu, "orders", 3);
  eu.produce("orders", Range{300, 400});
  eu.produce("bids", Range{0, 100});
  eu.tool("topic alter-config orders -s retention.ms=3600000");
  eu.tool("topic trim-prefix bids -p 0 -o 40 --no-confirm");
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  deny("GET", objects_of_hour("orders", 0).front());
  says(platform.run("recover", "eu"), 0, {"restored: 2 topics with 160 records"});
  EXPECT(eu.read("orders") == Words(Range{300, 400}) && eu.read("bids") == Words(Range{40, 100}));
  admit_all();
  platform.wait_until_archived("eu");
  eu.tool("restore orders --into history --wait");
  EXPECT(eu.read("history") == Words(Range{0, 400}));
  eu.tool("topic create again -p 1");
  eu.tool("replay orders --into again --from 2000-01-01 --wait");
  EXPECT(eu.read("again") == Words(Range{0, 400}));
}

void deleted_declarations_stay_deleted(Site& site) {
  Platform platform(site);
  platform.use_acls();
  platform.cluster("eu")["topics"]["clicks"] = {{"partitions", 1}};
  platform.cluster("eu")["quotas"] = Json::parse(R"([{"client.id": "slow", "producer_byte_rate": 1000}])");
  std::ofstream("people.yaml") << "users: {bidder: {password: leaked}, billing: {password: secret}}\n"
                                  "acls: [{principal: 'User:bidder', operations: read, group: wins}]\n";
  for (const int node : Platform::nodes("eu")) site[node].base_files.emplace_back("people.yaml");
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  for (const char* line : {"user delete bidder", "acl remove User:bidder --group wins", "topic delete clicks",
                           "quota unset --for-client-id slow producer_byte_rate"})
    eu.tool("{}", line);
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  EVENTUALLY(has(eu.tool("user list"), "bidder"));
  says(platform.run("recover", "eu"), 0, {"deleted again", "user bidder", "topic clicks"});
  platform.deploy("eu");
  THROUGHOUT(3 * kSecond, !has(eu.tool("user list") + eu.tool("acl list"), "bidder"));
  EXPECT(has(eu.tool("user list"), "billing") && !has(eu.tool("quota list"), "slow"));
  EXPECT(!eu.attempt("topic describe clicks"));
}

void each_kind_of_config_comes_back(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  eu.tool("topic create pairs -p 1 -r 2");
  eu.tool("config set --group workers share.isolation.level=read_committed");
  const ops::ConfigResource metrics{ops::ConfigResource::Type::kClientMetrics, "all"};
  const client::ClusterOptions access{{{site[1].name(), kClientPort}}, std::chrono::seconds(10)};
  client::Cluster before(access), after(access);
  std::vector<ops::ConfigOutcome> outcomes;
  EXPECT(ops::change_configs(before, {metrics}, {{ops::ConfigOperation::kSet, "interval.ms", "77000"}},
                             ops::Commitment::kReally, outcomes));
  eu.tool("config set --broker 1 log.cleaner.backoff.ms=7000");
  eu.tool("link create back --source {} --topic bids --into copy", site.address(4));
  EVENTUALLY(platform.values("eu", "copy").size() == 100);
  platform.wait_until_archived("eu");
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 0, {"not restored: log.cleaner.backoff.ms"});
  EXPECT(eu.partition("pairs").replicas.size() == 2);
  EXPECT(has(eu.tool("config get --group workers share.isolation.level"), "read_committed"));
  EXPECT(ops::read_config(after, metrics, "interval.ms").value() == "77000");
  eu.produce("bids", Range{100, 110});
  EVENTUALLY(platform.values("eu", "copy") == sorted(Words(Range{0, 110})));
}

// The archive has the offset of the second transaction, but not its record.
void job_repeats_the_input_of_a_torn_transaction(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  Teller job(site, "job");
  job.send("orders", 1).send_offset("job", "bids", 50).commit();
  platform.wait_until_archived("eu");
  deny("PUT", "/orders/");
  os::sleep(2 * kSecond);
  job.send("orders", 2).send_offset("job", "bids", 100).commit();
  os::sleep(3 * kSecond);
  platform.start_empty("eu");
  platform.run("recover", "eu");
  EXPECT(eu.committed("job", "bids") == 50 && eu.read("orders").back() == "<value-1>");
}

// The broker with the offsets is behind the one with the record, and the transaction takes less than that.
void torn_transaction_under_different_clocks(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  const Operator eu = platform.at("eu");
  Teller job(site, "job");
  job.send("orders", 1).send_offset("job", "bids", 50).commit();
  const int coordinator = eu.json("group describe job").at(0).at("coordinator");
  eu.place("orders", {coordinator % 3 + 1, (coordinator + 1) % 3 + 1, coordinator});
  platform.wait_until_archived("eu");
  deny("PUT", "/orders/");
  site[coordinator].machine.wall_offset -= kSecond;
  EXPECT(has(eu.attempt("cluster health").output, "the clock of broker"));
  site[coordinator].machine.wall_offset += kSecond - 90 * kMillisecond;
  job.send("orders", 2).send_offset("job", "bids", 100).commit();
  os::sleep(3 * kSecond);
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 1, {"in doubt"});
  EXPECT(eu.committed("job", "bids") == 50);
}

void torn_transaction_is_reported(Site& site) {
  Platform platform(site);
  begin_with_records(platform);
  Teller teller(site, "teller");
  teller.send("orders", 1).send("bids", 1).commit();
  platform.wait_until_archived("eu");
  deny("PUT", "/orders/");
  teller.send("orders", 2).send("bids", 2).commit();
  os::sleep(3 * kSecond);
  platform.start_empty("eu");
  says(platform.run("recover", "eu"), 1, {"transactions in doubt in bids"});
}

const Subject kSubject("recovery-slips", {SCENARIO(abandoned_command),
                                          SCENARIO(two_commands_at_once),
                                          SCENARIO(operator_gives_up_the_records_aside),
                                          SCENARIO(old_machines_become_the_cluster_again),
                                          SCENARIO(damaged_topic_blocks_no_other),
                                          SCENARIO(id_of_another_cluster),
                                          SCENARIO(first_offset_is_no_record),
                                          SCENARIO(first_start_has_a_wrong_prefix),
                                          SCENARIO(running_region_gets_another_prefix),
                                          SCENARIO(emptied_topic_is_recovered_twice),
                                          SCENARIO(mirrors_of_earlier_topics_are_no_loss),
                                          SCENARIO(region_has_failed_over),
                                          SCENARIO(torn_transaction_under_different_clocks),
                                          SCENARIO(region_begins_anew_without_its_archive),
                                          SCENARIO(centre_with_a_new_id),
                                          SCENARIO(centre_gets_its_archive_late),
                                          SCENARIO(region_gets_its_archive_late),
                                          SCENARIO(held_source_without_its_topics_has_not_deleted_them),
                                          SCENARIO(old_machines_return),
                                          SCENARIO(expired_and_trimmed_records_stay_away),
                                          SCENARIO(deleted_declarations_stay_deleted),
                                          SCENARIO(each_kind_of_config_comes_back),
                                          SCENARIO(job_repeats_the_input_of_a_torn_transaction),
                                          SCENARIO(torn_transaction_is_reported)});

}  // namespace
}  // namespace tributary::sim::daemon::recovery_slips
