// An aggregate topic means what its sources mean, and the link's positions do not get in the way.
#include <fstream>

#include "os/network.h"
#include "scenarios/clients.h"
#include "scenarios/schema_calls.h"
#include "tributary/base/text.h"

namespace tributary::sim::daemon::aggregates {
namespace {

constexpr int kEu = 1, kUs = 2, kCentre = 5;
using Table = std::map<std::string, std::string>;

// Three single nodes.
struct Regions {
  explicit Regions(Site& all) : site(all), eu(all.via(kEu)), us(all.via(kUs)), centre(all.via(kCentre)) {
    site.settings.insert({{"log.retention.check.interval.ms", "500"}, {"log.cleaner.backoff.ms", "500"}});
    for (const int node : {kEu, kUs, kCentre}) site.start_alone(node);
  }
  void link(int region, Json flow = Json::object()) const {
    flow.emplace("topics", "users");
    flow.emplace("mode", "gather");
    std::ofstream("link.json") << Json{{"bootstrap", {site.address(region)}}, {"flows", {flow}}}.dump();
    centre.tool("link create {} --file link.json", region == kEu ? "eu" : "us");
  }
  std::string setting(const std::string& name) const {
    return centre.json("config get --topic users {}", name).at(0).at("configs").at(0).at("value");
  }
  // Each partition is a table of its own. Keys are in base64.
  Table table() const {
    std::map<std::pair<std::string, std::string>, std::string> parts;
    for (const std::string& line :
         lines_of(centre.tool(R"(consume users -o :end -f %p:%k{{base64}}:%v\n)"))) {
      const size_t first = line.find(':'), second = line.find(':', first + 1);
      parts[{from_base64(line.substr(first + 1, second - first - 1)).value(), line.substr(0, first)}] =
          line.substr(second + 1);
    }
    Table live;
    for (const auto& [place, value] : parts)
      if (!value.empty()) live[place.first] += value;
    return live;
  }

  Site& site;
  const Operator eu, us, centre;
};

// An empty value is a tombstone.
void put(const Operator& cluster, const Table& records, int partition = 0) {
  std::string lines;
  for (const auto& [key, value] : records) lines += fmt::format("{} {}\n", to_base64(key), value);
  cluster.feed(lines).tool(R"(produce users -p {} -Z -f '%k{{base64}} %v\n')", partition);
}

void compacted_sources_give_a_table(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users -p 2 -c cleanup.policy=compact");
  all.us.tool("topic create users -p 3 -c cleanup.policy=compact");
  put(all.eu, {{"moved", "eu"}, {"stays", "eu"}}, 1);
  all.link(kEu);
  EVENTUALLY(all.table().size() == 2);
  EXPECT(all.setting("cleanup.policy") == "compact");
  all.link(kUs);
  put(all.us, {{"moved", ""}}, 2);
  EVENTUALLY(all.table() == Table{{"stays", "eu"}});
}

void source_with_history_ends_compaction(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users -c cleanup.policy=compact");
  all.us.tool("topic create users");
  all.link(kEu);
  EVENTUALLY(has(all.centre.tool("topic list"), "users"));
  EXPECT(all.setting("cleanup.policy") == "compact");
  all.link(kUs);
  all.us.produce("users", {"no key"});
  all.centre.expect_records("users", {"no key"});
  EXPECT(all.setting("cleanup.policy") == "delete" && all.setting("retention.ms") == "-1");
  os::sleep(kSecond);
  all.centre.tool("topic alter-config users --set cleanup.policy=compact");
  THROUGHOUT(10 * kSecond, all.setting("cleanup.policy") == "compact");
}

void existing_topic_keeps_live_keys(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users -c cleanup.policy=compact");
  all.centre.tool("topic create users");
  put(all.eu, {{"stays", "1"}});
  all.link(kEu);
  EVENTUALLY(all.setting("retention.ms") == "-1");
  EXPECT(all.setting("cleanup.policy") == "delete");
  all.centre.tool("topic alter-config users --set retention.ms=1d");
  EVENTUALLY(has(all.centre.tool("link describe eu"), "deletes keys that its compacted source users keeps"));
}

void filter_erases_what_no_longer_matches(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users -c cleanup.policy=compact");
  all.link(kEu, {{"filter", R"(key starts_with "user" and json("") == 1)"}});
  put(all.eu, {{"user1", "1"}, {"user2", "1"}, {"user3", "1"}});
  EVENTUALLY(all.table().size() == 3);
  put(all.centre, {{"local", "1"}});
  put(all.eu, {{"local", "0"}, {"user1", "0"}, {"user2", ""}, {"user4", "1"}});
  EVENTUALLY(all.table() == Table{{"local", "1"}, {"user3", "1"}, {"user4", "1"}});
}

// The partitions have to remember the ids through a restart.
void keys_with_schemas_meet_in_one_partition(Site& site) {
  site.settings["schema.registry.listen"] = "0.0.0.0:8081";
  const Regions all(site);
  all.centre.tool("topic create users -p 4 -c cleanup.policy=compact");
  all.eu.tool("topic create users -p 2 -c cleanup.policy=compact");
  all.us.tool("topic create users -p 3 -c cleanup.policy=compact");
  const int in_eu = register_schema(site, kEu, "users-key", 1),
            in_us = register_schema(site, kUs, "users-key", 1);
  const int other = register_schema(site, kUs, "users-key", 2);
  EXPECT(in_eu != in_us && other > 0);
  Table written, erased, expected;
  for (const std::string& user : Words(Range{0, 20})) {
    written[value_with_schema(in_eu, user)] = written[user] = "eu";
    erased[value_with_schema(in_us, user)] = erased[user] = "";
  }
  erased[value_with_schema(other, "0")] = expected[value_with_schema(other, "0")] = "us";
  put(all.eu, written, 1);
  all.link(kEu);
  EVENTUALLY(all.table() == written);
  site.stop({kCentre});
  site.start_alone(kCentre);
  put(all.us, erased, 2);
  all.link(kUs);
  EVENTUALLY(all.table() == expected);
}

void unreadable_records_are_kept_by_default(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users");
  all.link(kEu, {{"filter", R"(json("") > 0)"}});
  all.eu.produce("users", {"1", "0"});
  all.centre.expect_records("users", {"1"});
  EXPECT(!has(all.centre.tool("topic list"), "unparsable"));
  all.eu.produce("users", {"{cut", "2"});
  all.centre.expect_records("users", {"1", "2"});
  all.centre.expect_records("users.unparsable", {"{cut"});
}

// The large batches would be sent from the file.
void old_consumers_get_no_positions(Site& site) {
  const Regions all(site);
  const Words values = Range{0, 300, 1000};
  all.eu.tool("topic create users");
  all.eu.produce("users", values);
  all.link(kEu);
  all.centre.expect_records("users", values);
  all.centre.tool("replay users --into again --wait");
  all.us.tool("link create centre --source {} --topic users", site.address(kCentre));
  all.us.expect_records("users", values);
  all.centre.tool("link delete eu");
  site.stop({kCentre});
  site.start_alone(kCentre);
  for (const int32_t max_bytes : {1, 1 << 20}) {
    EXPECT(Line(site, kCentre).read_naively("users", max_bytes) == values);
    EXPECT(Line(site, kCentre).read_naively("again", max_bytes) == values);
    EXPECT(Line(site, kUs).read_naively("users", max_bytes) == values);
  }
}

void idle_topic_expires(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users");
  all.eu.produce("users", Range{0, 10});
  all.link(kEu);
  all.centre.expect_records("users", Range{0, 10});
  os::sleep(10 * kSecond);
  all.centre.tool("topic alter-config users --set retention.ms=20s");
  WITHIN(15 * kSecond, all.centre.partition("users").start > 10);
  site[kCentre].cut_power();
  site.start_alone(kCentre);
  all.eu.produce("users", {"10"});
  all.centre.expect_records("users", {"10"});
}

void power_fails_after_a_trim(Site& site) {
  const Regions all(site);
  all.eu.tool("topic create users");
  all.link(kEu);
  for (int round = 0; round < 4; ++round) {
    all.eu.produce("users", {std::to_string(round)});
    all.centre.expect_records("users", {std::to_string(round)});
    all.centre.tool("topic trim-prefix users -o end --no-confirm");
    os::sleep(os::between(0, 70 * kSecond));
    site[kCentre].cut_power();
    site.start_alone(kCentre);
    all.centre.tool("topic trim-prefix users -o end --no-confirm");
    THROUGHOUT(5 * kSecond, all.centre.read("users").empty());
  }
}

void unchecked_rollback_is_reported(Site& site, const char* mode) {
  const Regions all(site);
  const auto is_reported = [&] {
    return has(all.centre.tool("link list"), "without a check for a rollback");
  };
  const auto restart = [&] { site.stop({kCentre}), site.start_alone(kCentre); };
  all.eu.tool("topic create users");
  all.eu.produce("users", Range{0, 10});
  all.link(kEu, {{"mode", mode}});
  all.centre.expect_records("users", Range{0, 10});
  site.stop({kCentre});
  all.eu.tool("topic trim-prefix users -o end --no-confirm");
  site.start_alone(kCentre);
  EVENTUALLY(is_reported());
  all.eu.produce("users", {"10"});
  EVENTUALLY(is_in<std::string>("10", all.centre.read("users")));
  restart();
  EVENTUALLY(is_reported());
  EXPECT(says(all.centre.attempt("link waive eu"), 0, {"if the source was rolled back"}));
  EVENTUALLY(!is_reported());
  restart();
  THROUGHOUT(5 * kSecond, !is_reported());
}
void unchecked_gathering_is_reported(Site& site) { unchecked_rollback_is_reported(site, "gather"); }
void unchecked_mirror_is_reported(Site& site) { unchecked_rollback_is_reported(site, "mirror"); }

const Subject kSubject(
    "aggregates", {SCENARIO(compacted_sources_give_a_table), SCENARIO(source_with_history_ends_compaction),
                   SCENARIO(existing_topic_keeps_live_keys), SCENARIO(filter_erases_what_no_longer_matches),
                   SCENARIO(keys_with_schemas_meet_in_one_partition),
                   SCENARIO(unreadable_records_are_kept_by_default), SCENARIO(old_consumers_get_no_positions),
                   SCENARIO(idle_topic_expires), SCENARIO(power_fails_after_a_trim),
                   SCENARIO(unchecked_gathering_is_reported), SCENARIO(unchecked_mirror_is_reported)});

}  // namespace
}  // namespace tributary::sim::daemon::aggregates
