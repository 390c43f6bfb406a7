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
    eu_.tool("link create central --source {} --topic eu.orders", site_.address(4));
    EVENTUALLY(eu_.attempt("link failback central"));
    eu_.expect_records("orders", Range{0, count_});
    eu_.tool("link promote central");
    await_promotion(eu_, "central");
    EVENTUALLY(centre_.attempt("link failback eu --topic eu.orders"));
    eu_.tool("link delete central");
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
    eu_.tool("link create central --source {} --topic eu.orders", site_.address(4));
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

void stray_mirror_prevents_a_failback(Site& site) {
  const Orders orders(site, 500);
  orders.leave_a_stray_mirror();
  const Operator eu = orders.at("eu");
  const std::string way_out = "config unset --broker-defaults tributary.mirror.eu.orders";
  EVENTUALLY(says(eu.attempt("link failback central --topic orders"), 2, {way_out}));
  eu.tool("topic delete eu.orders");
  eu.tool("{}", way_out);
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

const Subject kSubject("replaced-topics", {SCENARIO(with_frequent_uploads), SCENARIO(with_rare_uploads),
                                           SCENARIO(source_has_forgotten_its_first_topics),
                                           SCENARIO(stray_mirror_prevents_a_failback),
                                           SCENARIO(topic_is_deleted_before_its_first_upload)});

}  // namespace
}  // namespace tributary::sim::daemon::replaced_topics
