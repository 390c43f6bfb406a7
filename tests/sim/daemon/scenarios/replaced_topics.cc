// A topic is deleted, restored, moved and moved back, again and again. Its copies must stay exact, and
// `platform verify` must cover all of its records or say which it does not.
#include "scenarios/archived.h"
#include "scenarios/platform.h"
#include "tributary/base/random.h"

namespace tributary::sim::daemon::replaced_topics {
namespace {

// The centre mirrors `orders` as `eu.orders`, and gathers it into `all-orders`.
class Orders : public Platform {
 public:
  Orders(Site& site, int interval_ms) : Platform(site), site_(site), eu_(at("eu")), centre_(at("central")) {
    use_archive();
    description["archive"]["interval.ms"] = interval_ms;
    cluster("central")["topics"]["all-orders"] = {{"partitions", 1}};
    link()["flows"].push_back(
        {{"name", "all"}, {"topics", "orders"}, {"mode", "gather"}, {"into", "all-orders"}});
    begin();
    write();
  }

  void write() {
    eu_.produce("orders", next_records());
    centre_.expect_records("eu.orders", Range{0, count_});
    centre_.expect_records("all-orders", Range{0, count_});
  }

  void restore_source() const { delete_and_restore(eu_, "orders"); }

  void restore_mirror() const {
    centre_.tool("link pause eu");
    os::sleep(kSecond);
    delete_and_restore(centre_, "eu.orders");
    centre_.tool("link resume eu");
  }

  void recreate_mirror() const { centre_.tool("topic delete eu.orders"); }

  void move_and_return() {
    centre_.tool("link promote eu --topic eu.orders");
    await_promotion(centre_, "eu");
    centre_.produce("eu.orders", next_records());
    EVENTUALLY(eu_.attempt("link failback central"));
    eu_.expect_records("orders", Range{0, count_});
    eu_.tool("link promote central");
    await_promotion(eu_, "central");
    EVENTUALLY(centre_.attempt("link failback eu --topic eu.orders"));
    write();
    for (int node = 1; node <= 6; ++node) EXPECT(!has(site_.log(node), "mirror -> returning"));
  }

  // Returns how many records of the aggregate were left unchecked.
  int audit() const {
    const Json audit = run("verify", "--deep --output json").json();
    int found = 0, unchecked = 0;
    for (const Json& flow : audit.at("flows"))
      found += flow.at("flow") == "all" ? flow.at("found").get<int>() : 0;
    for (const Json& one : audit.at("findings")) {
      EXPECT(one.at("kind") == "unchecked");
      unchecked += one.at("last_offset").get<int>() - one.at("first_offset").get<int>() + 1;
    }
    EXPECT(found + unchecked >= count_);
    return unchecked;
  }

  // The link back copies the promoted mirror into a new topic while the original is deleted.
  void leave_a_stray_mirror() const {
    centre_.tool("link promote eu --topic eu.orders");
    await_promotion(centre_, "eu");
    eu_.tool("topic delete orders");
    eu_.tool("link alter central --source {} --topic eu.orders", site_.address(4));
    eu_.expect_records("eu.orders", Range{0, count_});
    eu_.tool("restore orders --wait");
  }

 private:
  static void delete_and_restore(const Operator& cluster, const char* topic) {
    cluster.tool("topic delete {}", topic);
    os::sleep(kSecond);  // for the last upload
    cluster.tool("restore {} --wait", topic);
  }
  static void await_promotion(const Operator& cluster, const char* link) {
    EVENTUALLY(has(cluster.tool("link describe {}", link), "promoted"));
  }
  Range next_records() { return {std::exchange(count_, count_ + 10), count_}; }

  Site& site_;
  const Operator eu_, centre_;
  int count_ = 0;
};

void replace_in_random_order(Site& site, int interval_ms) {
  Orders orders(site, interval_ms);
  Random random = Random::from_system();
  for (int step = 0; step < 12; ++step) {
    switch (random.below(4)) {
      case 0:
        orders.restore_source();
        break;
      case 1:
        orders.restore_mirror();
        break;
      case 2:
        orders.recreate_mirror();
        break;
      default:
        orders.move_and_return();
    }
    orders.write();
    EXPECT(orders.audit() == 0 || step >= 5);  // a topic remembers only its last ancestors
  }
}
void with_frequent_uploads(Site& site) { replace_in_random_order(site, 500); }
void with_rare_uploads(Site& site) { replace_in_random_order(site, 60'000); }

void source_has_forgotten_its_first_topics(Site& site) {
  Orders orders(site, 500);
  for (int step = 0; step < 10; ++step) {
    orders.restore_source();
    orders.write();
    EXPECT(orders.run("verify", "--output json").json().at("missing") == 0);
  }
  EXPECT(orders.audit() > 0);
}

// Unrelated topics take some of the places that the aggregate has for the topics of a name.
void source_is_also_created_anew(Site& site) {
  Orders orders(site, 500);
  const Operator eu = orders.at("eu");
  for (int step = 0; step < 4; ++step) {
    orders.restore_source();
    orders.write();
  }
  const std::string id = eu.json("topic describe orders").at(0).at("topic_id");
  eu.tool("topic delete orders");
  for (int other = 0; other < 2; ++other) {
    EVENTUALLY(eu.attempt("topic create orders -p 1"));
    eu.produce("orders", {"other"});
    os::sleep(10 * kSecond);
    eu.tool("topic delete orders");
  }
  eu.tool("restore orders --topic-id={} --wait", id);
  eu.produce("orders", Range{50, 80});  // verify looks at the last few offsets
  os::sleep(kSecond);
  orders.deploy("central");  // a new leader writes a position that names only the topics that it remembers
  os::sleep(10 * kSecond);
  const std::string findings = orders.run("verify").errors;
  EXPECT(has(findings, "try --deep") && !has(findings, "log starts after"));
}

// The state changes twice before the link plans again, so its plan stays the same.
void mirror_returns_for_a_moment(Site& site) {
  Orders orders(site, 500);
  const Operator centre = orders.at("central");
  const std::string key = "tributary.mirror.eu.orders";
  for (int round = 0; round < 5; ++round) {
    os::sleep(kSecond);
    const std::string text = centre.tool("config get --broker-defaults {}", key);
    Json record = Json::parse(text.substr(text.find('{'), text.find("}  ") - text.find('{') + 1));
    const std::string before = record.dump();
    record["state"] = "returning";
    record["ends"] = {10 * (round + 1)};
    for (const std::string& value : {record.dump(), before})
      centre.tool("config set --broker-defaults '{}={}'", key, value);
    os::sleep(kSecond);
    orders.write();
  }
}

void leader_dies_before_its_first_upload(Site& site) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.interval.ms"] = "3600000";
  site.form();
  const int lost = site.create_led_by("orders", 1);
  for (const int partition : {0, 1, 2}) site.produce("orders", Range{0, 10}, partition);
  bucket().gate = [lost](std::string_view method, const std::string& key) {
    const bool is_refused = method == "PUT" && has(key, "/orders/") && has(key, fmt::format("/{}/", lost));
    return is_refused ? fail(Errc::kDenied, "denied") : Status();
  };
  site.tool("topic delete orders");
  os::sleep(kSecond);
  site.kill({1});
  admit_all();
  site.start({1});
  site.wait_until_healthy();
  EXPECT(says(site.attempt("restore orders --wait"), 0, {"restored 30 records"}));
}

void stray_mirror_prevents_a_failback(Site& site) {
  const Orders orders(site, 500);
  orders.leave_a_stray_mirror();
  const Operator eu = orders.at("eu");
  const std::string way_out = "config unset --broker-defaults tributary.mirror.eu.orders";
  EVENTUALLY(says(eu.attempt("link failback central --topic orders"), 2, {way_out}));
  eu.tool("topic delete eu.orders");
  eu.tool("{}", way_out);
  // A write that the link had begun can bring the mirror's record back. The failback must then say so.
  os::sleep(5 * kSecond);
  if (has(eu.attempt("link failback central --topic orders --dry-run").errors, way_out)) {
    eu.tool("topic delete eu.orders");
    os::sleep(5 * kSecond);
    eu.tool("{}", way_out);
  }
  EVENTUALLY(eu.attempt("link failback central --topic orders"));
}

void topic_is_deleted_before_its_first_upload(Site& site) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.interval.ms"] = "3600000";
  site.start_alone();
  for (const int first : {0, 100}) {
    site.tool("topic create orders -p 2 -c segment.ms={}", 1'000'000 + first);
    site.produce("orders", Range{first, first + 10}, 1);
    site.tool("topic delete orders");
    os::sleep(kSecond);
  }
  EXPECT(says(site.attempt("restore orders --wait"), 0, {"restored 10 records"}));
  site.expect_records("orders", Range{100, 110}, 1);
  EXPECT(has(site.tool("topic describe orders"), "1000100"));
}

void only_broker_dies_before_the_first_upload(Site& site) {
  use_bucket(site, "orders");
  site.settings["tributary.archive.interval.ms"] = "3600000";
  site.start_alone();
  for (const bool dies : {false, true}) {
    site.tool("topic create orders -p 1");
    site.produce("orders", dies ? Range{100, 110} : Range{0, 10});
    os::sleep(2 * kSecond);
    if (dies)
      bucket().gate = [](std::string_view method, const std::string&) {
        return method == "PUT" ? fail(Errc::kDenied, "denied") : Status();
      };
    site.tool("topic delete orders");
    os::sleep(kSecond);
  }
  site.kill({1});
  admit_all();
  site.start_alone();
  EVENTUALLY(says(site.attempt("restore orders --wait"), 0));
  site.expect_records("orders", Range{100, 110});
}

void begin_with_a_link_back(Platform& platform) {
  platform.use_archive();
  platform.description["links"].push_back(Json::parse(R"({"from": "central", "to": "eu",
      "flows": [{"name": "back", "topics": "{cluster}.orders", "into": "{link}.{topic}"}]})"));
  platform.begin();
}

// The new mirror waits for a restore, so nothing in the centre continues the deleted one.
void link_back_does_not_owe_a_deleted_mirror(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["retention_ms"] = -1;
  begin_with_a_link_back(platform);
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  platform.wait_until_archived("central");
  eu.tool("topic trim-prefix orders -p 0 -o 3 --no-confirm");
  centre.tool("topic delete eu.orders");
  EVENTUALLY(has(platform.run("status").errors, "tributary restore eu.orders"));
  os::sleep(3 * kSecond);
  EXPECT(platform.run("verify", "--output json").json().at("missing") == 0);
}

void mirror_of_a_trimmed_new_topic_is_restored(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1].update({{"topics", "orders|jobs"}, {"retention_ms", -1}});
  platform.use_archive();
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.tool("topic create jobs -p 1");
  eu.produce("jobs", Range{0, 10});
  centre.expect_records("eu.jobs", Range{0, 10});
  platform.wait_until_archived("central");
  eu.tool("topic trim-prefix jobs -p 0 -o 3 --no-confirm");
  centre.tool("topic delete eu.jobs");
  EVENTUALLY(has(platform.run("status").errors, "tributary restore eu.jobs"));
  EVENTUALLY(centre.attempt("restore eu.jobs --wait"));
  eu.produce("jobs", Range{10, 20});
  centre.expect_records("eu.jobs", Range{3, 20});
  EXPECT(platform.run("verify", "--output json").json().at("missing") == 0);
  EXPECT(!has(platform.run("status").errors, "first saw it"));
}

void promoted_mirror_is_restored(Site& site) {
  Platform platform(site);
  begin_with_a_link_back(platform);
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  centre.tool("link promote eu --topic eu.orders");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  EVENTUALLY(eu.attempt("link failback central"));
  centre.tool("topic delete eu.orders");
  os::sleep(kSecond);
  centre.tool("restore eu.orders --wait");
  centre.produce("eu.orders", Range{10, 20});
  eu.expect_records("orders", Range{0, 20});
  const Outcome status = platform.run("status");
  EXPECT(!has(status.output + status.errors, "does not copy eu.orders"));
}

void failback_leaves_a_topic_behind(Site& site) {
  Platform platform(site);
  platform.link()["flows"].push_back({{"name", "more"}, {"topics", "bids"}, {"into", "eu.bids"}});
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  centre.tool("link failover eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  eu.tool("topic add-partitions bids -n 1");
  eu.tool("link alter central --source {} --topic eu.orders --topic eu.bids", site.address(4));
  EVENTUALLY(has(eu.attempt("link failback central --dry-run").output, "orders"));
  EXPECT(says(eu.attempt("link failback central"), 1, {"bids is unchanged", "3 partitions"}));
  centre.produce("eu.orders", Range{0, 10});
  eu.expect_records("orders", Range{0, 10});
}

void failback_ignores_topics_that_did_not_fail_over(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.tool("topic create jobs -p 1");
  centre.tool("link create more --source {} --topic jobs", site.address(1));
  EVENTUALLY(centre.attempt("topic describe jobs"));
  centre.tool("link failover eu");
  eu.tool("link alter central --source {} --topic eu.orders --topic jobs", site.address(4));
  EVENTUALLY(says(eu.attempt("link failback central --dry-run"), 0, {"jobs is unchanged"}));
  EXPECT(says(eu.attempt("link failback central"), 0, {"jobs is unchanged"}));
}

void mirror_gets_too_many_partitions(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator centre = platform.at("central");
  EXPECT(says(centre.attempt("topic add-partitions eu.orders -n 1"), 0, {"eu.orders is a mirror"}));
  EVENTUALLY(has(centre.attempt("link describe eu").output, "add partitions to the source topic"));
  EXPECT(
      says(centre.attempt("link promote eu --dry-run"), 0, {"promotion of eu.orders", "2 partitions here"}));
  platform.at("eu").tool("topic add-partitions orders -n 1");
  EVENTUALLY(!has(centre.attempt("link describe eu").output, "degraded"));
}

const Subject kSubject(
    "replaced-topics",
    {SCENARIO(with_frequent_uploads), SCENARIO(with_rare_uploads),
     SCENARIO(source_has_forgotten_its_first_topics), SCENARIO(stray_mirror_prevents_a_failback),
     SCENARIO(source_is_also_created_anew), SCENARIO(mirror_returns_for_a_moment),
     SCENARIO(leader_dies_before_its_first_upload), SCENARIO(topic_is_deleted_before_its_first_upload),
     SCENARIO(only_broker_dies_before_the_first_upload), SCENARIO(promoted_mirror_is_restored),
     SCENARIO(mirror_of_a_trimmed_new_topic_is_restored), SCENARIO(link_back_does_not_owe_a_deleted_mirror),
     SCENARIO(failback_ignores_topics_that_did_not_fail_over), SCENARIO(failback_leaves_a_topic_behind),
     SCENARIO(mirror_gets_too_many_partitions)});

}  // namespace
}  // namespace tributary::sim::daemon::replaced_topics
