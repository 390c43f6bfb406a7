// A link repairs nothing by deleting, and the deletions that an operator asks for arrive.
#include <fstream>

#include "scenarios/archived.h"
#include "scenarios/platform.h"

namespace tributary::sim::daemon::kept_copies {
namespace {

const Json kCompacted = {{"cleanup.policy", "compact"},
                         {"segment.ms", 1000},
                         {"min.cleanable.dirty.ratio", 0.01},
                         {"delete.retention.ms", 1000}};

// The region keeps three days, and the centre thirty.
struct Month : Platform {
  explicit Month(Site& site) : Platform(site), eu(at("eu")), centre(at("central")) {
    site.settings.insert({{"log.retention.check.interval.ms", "500"}, {"log.cleaner.backoff.ms", "500"}});
    cluster("eu")["settings"]["log.retention.ms"] = "3d";
    cluster("central")["settings"]["log.retention.ms"] = "30d";
  }
  Json& mirror_flow() { return link()["flows"][1]; }
  std::string setting(const std::string& name) const {
    return centre.json("config get --topic eu.orders {}", name).at(0).at("configs").at(0).at("value");
  }
  void put(const std::string& topic, const std::string& lines) const {
    eu.feed(lines).tool(R"(produce {} -Z -f '%k %v\n')", topic);
  }
  bool has_key(const Operator& cluster, const std::string& topic, const std::string& key) const {
    bool is_there = false;
    for (const std::string& line : lines_of(cluster.tool(R"(consume {} -o :end -f '%k=%v\n')", topic)))
      if (line.starts_with(key + "=")) is_there = line.size() > key.size() + 1;
    return is_there;
  }
  void clean_away(const std::string& topic, const std::string& key) const {
    EVENTUALLY(put(topic, "other 1\n"), os::sleep(kSecond),
               !has(eu.tool("consume {} -o :end -f %k", topic), key));
  }
  // Afterwards only the centre has the orders 0 to 99.
  void outlive_the_region() const {
    write_hour(eu, "orders", 0);
    centre.expect_records("eu.orders", Range{0, 100});
    eu.tool("topic alter-config orders --set retention.ms=1h");
    EVENTUALLY(eu.partition("orders").start == 100);
  }

  const Operator eu, centre;
};

void region_frees_its_disks(Site& site) {
  Month platform(site);
  platform.begin();
  EXPECT(
      says(platform.eu.attempt("topic alter-config orders --set retention.ms=1h --dry-run"), 0, {"mirrors"}));
  platform.outlive_the_region();
  platform.eu.tool("topic alter-config orders --set retention.bytes=1");
  EVENTUALLY(has(platform.centre.tool("link describe eu"), "does not adopt the lower limit of 3600000"));
  THROUGHOUT(5 * kSecond, platform.centre.partition("eu.orders").start == 0);
  EXPECT(platform.setting("retention.bytes") == "-1");
  EXPECT(says(platform.eu.attempt("topic trim-prefix orders -o end --dry-run"), 0, {"mirrors"}));
  platform.eu.tool("topic trim-prefix orders -o @-20d --no-confirm");
  platform.eu.produce("orders", Range{100, 110});
  platform.centre.expect_records("eu.orders", Range{0, 110});
}

void size_limit_of_the_region(Site& site) {
  Month platform(site);
  platform.mirror_flow()["retention_ms"] = -1;
  platform.cluster("eu")["settings"]["log.retention.bytes"] = "2MiB";
  platform.begin();
  EXPECT(platform.setting("retention.bytes") == "-1" && platform.setting("retention.ms") == "-1");
}

void mirror_without_own_retention_follows(Site& site) {
  Month platform(site);
  platform.cluster("central").erase("settings");
  platform.begin();
  platform.outlive_the_region();
  EVENTUALLY(platform.setting("retention.ms") == "3600000" &&
             platform.centre.partition("eu.orders").start == 100);
}

void retention_of_an_operator_stays(Site& site) {
  Month platform(site);
  platform.cluster("central").erase("settings");
  platform.begin();
  platform.centre.tool("topic alter-config eu.orders --set retention.ms=700d");
  platform.outlive_the_region();
  platform.deploy("central");
  EVENTUALLY(has(platform.centre.tool("link describe eu"), "because an operator has set it"));
  EXPECT(platform.setting("retention.ms") == "60480000000" &&
         platform.centre.partition("eu.orders").start == 0);
  EXPECT(says(platform.centre.attempt("topic alter-config eu.orders --set segment.ms=1d"), 0,
              {"reverts segment.ms"}));
  platform.centre.tool("topic alter-config eu.orders --delete retention.ms");
  EVENTUALLY(platform.setting("retention.ms") == "3600000");
}

void shorter_retention_is_announced(Site& site) {
  Month platform(site);
  platform.begin();
  write_hour(platform.eu, "orders", 0);
  platform.centre.expect_records("eu.orders", Range{0, 100});
  platform.mirror_flow()["retention_ms"] = "2h";
  EXPECT(says(platform.run("apply"), 1, {"this would delete records of eu.orders", "100 records"}));
  platform.cluster("eu")["settings"]["log.retention.ms"] = "1d";
  EXPECT(says(platform.run("render", "--dir out"), 0,
              {"retention_ms of flow whole", "log.retention.ms changes from 3d to 1d"}));
  Json definition = platform.centre.json("link describe eu").at("definition");
  definition["flows"][1]["retention_ms"] = "2h";
  std::ofstream("link.json") << definition.dump();
  EXPECT(says(platform.centre.attempt("link alter eu --file link.json --dry-run"), 0, {"100 records"}));
  EXPECT(platform.centre.partition("eu.orders").start == 0);
  platform.centre.tool("topic alter-config eu.orders --set retention.ms=2h");
  EXPECT(has(platform.run("apply").output, "1 of 1 differences applied"));
}

void flow_stops_reading_the_archive(Site& site) {
  Platform platform(site, {"eu"});
  platform.use_archive();
  platform.link()["flows"][1]["archive"] = true;
  platform.begin();
  const Operator eu = platform.at("eu"), centre = platform.at("central");
  eu.produce("orders", Range{0, 100});
  centre.expect_records("eu.orders", Range{0, 100});
  eu.tool("topic trim-prefix orders -o 60 --no-confirm");
  EXPECT(says(eu.attempt("restore orders --into again --dry-run"), 0, {"had been deleted from the topic"}));
  platform.link()["flows"][1].erase("archive");
  EXPECT(says(platform.run("apply"), 1, {"this would delete records of eu.orders"}));
  EXPECT(centre.partition("eu.orders").start == 0);
  Json definition = centre.json("link describe eu").at("definition");
  definition["flows"][1].erase("archive");
  std::ofstream("link.json") << definition.dump();
  EXPECT(says(centre.attempt("link alter eu --file link.json --dry-run"), 0, {"are deleted from eu.orders"}));
  centre.tool("link alter eu --file link.json");
  centre.expect_records("eu.orders", Range{60, 100});
  EVENTUALLY(platform.run("apply"));
}

void one_partition_has_too_few_replicas(Site& site) {
  Platform platform(site, {"eu"});
  platform.begin();
  EVENTUALLY(platform.run("status", "--strict"));
  platform.at("eu").tool("topic reassign bids -p 1 --to 1,2 --wait");
  EVENTUALLY(says(platform.run("status", "--strict"), 1, {"topic bids (replication.factor) is 2, not 3"}));
}

void source_becomes_compacted(Site& site) {
  Month platform(site);
  platform.begin();
  platform.outlive_the_region();
  platform.eu.tool("topic alter-config orders --set cleanup.policy=compact");
  EVENTUALLY(has(platform.centre.tool("link list"), "its source is compacted now"));
  EXPECT(platform.setting("cleanup.policy") == "delete" && says(platform.run("status"), 1));
  platform.centre.tool("topic alter-config eu.orders --set retention.ms=-1");
  EVENTUALLY(platform.centre.json("link describe eu").at("state") == "running");
}

void deleted_mirror_waits_for_its_restore(Site& site) {
  Month platform(site);
  platform.use_archive();
  platform.begin();
  platform.outlive_the_region();
  platform.wait_until_archived("central");
  platform.centre.tool("topic delete eu.orders");
  EVENTUALLY(says(platform.run("status"), 1, {"tributary restore eu.orders"}));
  platform.eu.produce("orders", Range{100, 110});
  platform.centre.tool("restore eu.orders --wait");
  platform.centre.expect_records("eu.orders", Range{0, 110});
  EVENTUALLY(platform.run("status"));
  platform.wait_until_archived("eu");
  platform.eu.tool("topic delete bids");
  EVENTUALLY(has(platform.run("status").output, "'tributary restore bids' restores its records"));
  EXPECT(has(platform.run("apply", "--dry-run").errors, "Run 'tributary restore bids' before"));
}

void compacted_mirror_keeps_the_last_copy(Site& site) {
  Month platform(site);
  platform.cluster("eu")["topics"]["orders"]["config"] = kCompacted;
  platform.use_archive();
  platform.begin();
  platform.put("orders", "first 1\n");
  platform.wait_until_archived("eu");
  deny("PUT", platform.id_of("eu"));
  platform.put("orders", "only 1\n");
  EVENTUALLY(platform.has_key(platform.centre, "eu.orders", "only"));
  platform.lose("eu");
  admit_all();
  platform.start("eu");
  EXPECT(platform.run("recover", "eu --timeout 20s").code <= 1);
  platform.put("orders", "next 1\n");
  EVENTUALLY(platform.has_key(platform.centre, "eu.orders", "next"));
  platform.centre.tool("link pause eu");
  platform.deploy("eu");
  platform.put("orders", "first \n");
  platform.clean_away("orders", "first");
  platform.centre.tool("link resume eu");
  EVENTUALLY(says(platform.run("status"), 1, {"records that only the mirror has"}));
  EXPECT(platform.has_key(platform.centre, "eu.orders", "only"));
  platform.centre.tool("replay eu.orders --into saved --wait");
  EXPECT(platform.has_key(platform.centre, "saved", "only"));
}

void erasure_outlasts_a_restart(Site& site) {
  Month platform(site);
  platform.begin();
  platform.eu.produce("orders", Range{0, 100});
  platform.centre.expect_records("eu.orders", Range{0, 100});
  platform.centre.tool("link pause eu");
  os::sleep(kSecond);
  platform.eu.tool("topic trim-prefix orders -o 50 --no-confirm");
  platform.deploy("eu");
  platform.centre.tool("link resume eu");
  platform.eu.expect_records("orders", Range{50, 100});
  platform.centre.expect_records("eu.orders", Range{50, 100});
}

// The trim is made while the link is away, and another leader reports it.
void trim_spares_what_only_the_mirror_has(Site& site) {
  Month platform(site);
  platform.begin();
  platform.outlive_the_region();
  platform.eu.produce("orders", Range{100, 110});
  platform.centre.expect_records("eu.orders", Range{0, 110});
  platform.centre.tool("link pause eu");
  platform.eu.tool("topic trim-prefix orders -o 105 --no-confirm");
  site.kill({platform.eu.partition("orders").leader});
  platform.centre.tool("link resume eu");
  EVENTUALLY(has(platform.centre.tool("link describe eu"), "topic trim-prefix eu.orders -p 0 -o 105"));
  EXPECT(platform.centre.partition("eu.orders").start == 0);
  platform.centre.tool("topic trim-prefix eu.orders -p 0 -o 105 --no-confirm");
  EVENTUALLY(!has(platform.centre.tool("link describe eu"), "trim-prefix"));
}

void table_with_several_partitions_is_verified(Site& site) {
  Month platform(site);
  platform.cluster("eu")["topics"]["profiles"] = {{"partitions", 2}, {"config", kCompacted}};
  platform.cluster("central")["topics"]["profiles"] = {{"partitions", 3}};
  platform.link()["flows"].push_back(
      {{"name", "profiles"}, {"topics", "profiles"}, {"mode", "gather"}, {"filter", R"(json("") == 1)"}});
  platform.begin();
  for (int user = 0; user < 10; ++user)
    platform.put("profiles", fmt::format("user{0} 1\nuser{0} {1}\n", user, user % 2));
  EVENTUALLY(platform.has_key(platform.centre, "profiles", "user9"));
  EXPECT(says(platform.run("verify", "--deep"), 0) && says(platform.run("verify"), 0));
}

void erasure_ends_inside_an_uncopied_batch(Site& site) {
  Month platform(site);
  platform.mirror_flow()["lost"] = "gap";
  platform.begin();
  platform.eu.produce("orders", Range{0, 10});
  platform.centre.expect_records("eu.orders", Range{0, 10});
  platform.centre.tool("link pause eu");
  os::sleep(kSecond);
  platform.eu.produce("orders", Range{10, 20});
  platform.eu.tool("topic trim-prefix orders -o 15 --no-confirm");
  platform.centre.tool("link resume eu");
  platform.centre.expect_records("eu.orders", Range{15, 20});
}

void tombstones_pass_a_filter(Site& site) {
  Month platform(site);
  platform.cluster("eu")["topics"]["profiles"] = {{"partitions", 1}, {"config", kCompacted}};
  platform.cluster("central")["topics"]["profiles"] = {{"partitions", 1},
                                                       {"config", {{"cleanup.policy", "compact"}}}};
  platform.link()["flows"].push_back({{"name", "profiles"},
                                      {"topics", "profiles"},
                                      {"mode", "gather"},
                                      {"filter", R"(key starts_with "user" and json("/consent") == true)"}});
  platform.begin();
  platform.centre.feed("local 1\n").tool(R"(produce profiles -f '%k %v\n')");
  platform.put("profiles", "user1 {\"consent\":true}\nuser1 \nlocal \nuser2 {\"consent\":true}\n");
  EVENTUALLY(platform.has_key(platform.centre, "profiles", "user2"));
  EXPECT(!platform.has_key(platform.centre, "profiles", "user1") &&
         platform.has_key(platform.centre, "profiles", "local"));
  EXPECT(says(platform.run("verify", "--deep"), 0));
  platform.centre.tool("link pause eu");
  os::sleep(kSecond);
  platform.put("profiles", "user2 \n");
  platform.clean_away("profiles", "user2");
  platform.centre.tool("link resume eu");
  EVENTUALLY(has(platform.centre.attempt("link describe eu").output, "may keep deleted keys"));
  platform.link()["flows"].back()["lost"] = "gap";
  EXPECT(says(platform.run("apply"), 0));
  EVENTUALLY(says(platform.run("verify", "--deep"), 1,
                  {"the source has deleted keys that profiles-0 still serves"}));
  platform.put("profiles", "user2 \n");
  EVENTUALLY(platform.run("verify", "--deep"));
}

void compacted_topic_is_left_out_of_the_archive(Site& site) {
  Month platform(site);
  const Operator& eu = platform.eu;
  platform.cluster("eu")["topics"]["profiles"] = {{"partitions", 1}, {"config", kCompacted}};
  platform.use_archive();
  platform.begin();
  platform.put("profiles", "erased 1\nkept 1\ngone 1\ngone \n");
  platform.clean_away("profiles", "gone");
  platform.deploy("eu");
  platform.wait_until_archived("eu");
  eu.tool("config set --broker-defaults tributary.archive.topics=orders");
  os::sleep(kSecond);
  platform.put("profiles", "erased \n");
  platform.clean_away("profiles", "erased");
  eu.tool("config unset --broker-defaults tributary.archive.topics");
  platform.wait_until_archived("eu");
  EVENTUALLY(eu.attempt("archive verify"));
  eu.tool("restore profiles --into again --wait");
  const std::string keys = eu.tool(R"(consume again -o :end -f %k\n)");
  EXPECT(has(keys, "kept") && !has(keys, "erased"));
}

const Subject kSubject(
    "kept-copies",
    {SCENARIO(region_frees_its_disks), SCENARIO(size_limit_of_the_region),
     SCENARIO(mirror_without_own_retention_follows), SCENARIO(retention_of_an_operator_stays),
     SCENARIO(shorter_retention_is_announced), SCENARIO(flow_stops_reading_the_archive),
     SCENARIO(one_partition_has_too_few_replicas), SCENARIO(source_becomes_compacted),
     SCENARIO(deleted_mirror_waits_for_its_restore), SCENARIO(compacted_mirror_keeps_the_last_copy),
     SCENARIO(erasure_outlasts_a_restart), SCENARIO(trim_spares_what_only_the_mirror_has),
     SCENARIO(table_with_several_partitions_is_verified), SCENARIO(erasure_ends_inside_an_uncopied_batch),
     SCENARIO(tombstones_pass_a_filter), SCENARIO(compacted_topic_is_left_out_of_the_archive)});

}  // namespace
}  // namespace tributary::sim::daemon::kept_copies
