// `platform status` names each difference from the description, and `platform apply` removes it.
#include "scenarios/platform.h"

namespace tributary::sim::daemon::platform_differences {
namespace {

void expect_no_difference(const Platform& platform) {
  EXPECT(says(platform.run("status", "--strict --wait 1m"), 0));
}

void expect_fault(const Platform& platform, const char* text) {
  EVENTUALLY(has(platform.run("status").errors, text));
  EXPECT(says(platform.run("status"), 1, {text}));
}

void expect_warning(const Platform& platform, const char* text) {
  EVENTUALLY(has(platform.run("status").output, text));
  EXPECT(says(platform.run("status", "--wait 1m"), 0));
  EXPECT(says(platform.run("status", "--strict"), 1, {text}));
}

void expect_all_bids(const Platform& platform) {
  platform.at("eu").produce("bids", {"loss", "win"});
  EVENTUALLY(platform.values("central", "bids") == Words{"loss", "win"});
}

void resumed_link_follows_the_file(Site& site) {
  Platform platform(site);
  platform.begin();
  platform.at("central").tool("link pause eu");
  platform.link()["flows"][0].erase("filter");
  platform.render();
  platform.deploy("central");
  expect_fault(platform, "link eu -> central: paused");
  platform.at("central").tool("link resume eu");
  expect_no_difference(platform);
  expect_all_bids(platform);
}

void resumed_link_keeps_what_was_altered(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator centre = platform.at("central");
  centre.tool("link pause eu");
  centre.tool("link alter eu --source {} --topic bids --mode gather", site.address(1));
  EVENTUALLY(centre.json("link describe eu").at("state") != "paused");
  centre.tool("link pause eu");
  EVENTUALLY(centre.json("link describe eu").at("state") == "paused");
  EXPECT(says(centre.attempt("link resume eu"), 0, {"was changed at run time"}));
  expect_fault(platform, "link eu (flow whole) is missing; run 'tributary platform apply'");
  EXPECT(says(platform.run("apply"), 0));
  expect_no_difference(platform);
  centre.tool("link delete eu");
  expect_fault(platform, "link eu is missing");
  EXPECT(says(platform.run("apply"), 0));
  expect_no_difference(platform);
}

void apply_comes_before_the_files(Site& site) {
  Platform platform(site);
  platform.begin();
  platform.link()["flows"][0].erase("filter");
  platform.cluster("eu")["topics"]["orders"] = {{"partitions", 3}, {"config", {{"retention.ms", "30d"}}}};
  platform.cluster("eu")["topics"]["late"] = Json::object();
  const Outcome dry = platform.run("apply", "--dry-run");
  EXPECT(says(dry, 0) && count_of(dry.output, "WOULD-") == 4);
  expect_fault(platform, "link eu (flow wins: filter) is not value");
  expect_fault(platform, "eu: missing topic late");
  EXPECT(says(platform.run("apply"), 0));
  expect_warning(platform, "will not affect it; deploy the rendered files");
  expect_all_bids(platform);
  EXPECT(platform.at("central").partitions("eu.orders").size() == 3);
  platform.render();
  platform.deploy("central");
  EXPECT(says(platform.run("apply"), 0));
  expect_no_difference(platform);
  EXPECT(count_of(platform.run("apply").output, "nothing to change") == 2);
}

void apply_leaves_another_cluster_alone(Site& site) {
  Platform platform(site);
  platform.begin();
  platform.cluster("eu")["id"] = "MkU3OEVBNTcwNTJENDM2Qg";
  platform.cluster("eu")["topics"]["late"] = platform.cluster("central")["topics"]["late"] = Json::object();
  EXPECT(says(platform.run("apply"), 1, {"eu: the cluster at its address has ID"}));
  EXPECT(!has(platform.at("eu").tool("topic list"), "late"));
  EVENTUALLY(has(platform.at("central").tool("topic list"), "late"));
}

void brokers_differ(Site& site) {
  Platform platform(site);
  platform.begin();
  platform.description["version"] = "0.1.0";
  expect_warning(platform, "not 0.1.0; deploy the rendered files");
  platform.description["version"] = "stable";
  expect_no_difference(platform);
  platform.cluster("eu")["settings"]["log.retention.ms"] = "1d";
  platform.render();
  EXPECT(says(platform.run("apply"), 1, {"eu: setting log.retention.ms: deploy the rendered files"}));
  site.stop({1});
  site.start({1});
  expect_warning(platform, "on brokers 2, 3, not 86400000; a rolling restart or reload is unfinished");
  platform.deploy("eu");
  expect_no_difference(platform);
  platform.at("central").tool("config set --broker-defaults log.retention.ms=2000");
  expect_warning(platform,
                 "setting log.retention.ms is 2000, but not in the platform file; it was set at run time");
  platform.at("central").tool("link create other --source {} --topic orders", site.address(1));
  expect_warning(platform, "link other is running, but not in the platform file");
}

// No declaration names this topic.
void promoted_mirror_is_a_fault(Site& site) {
  Platform platform(site);
  platform.link()["flows"][1]["topics"] = "orders.*";
  platform.begin();
  platform.at("eu").tool("topic create orders-more -p 2");
  expect_no_difference(platform);
  const Operator centre = platform.at("central");
  EVENTUALLY(!has(centre.attempt("link pause eu --topic eu.orders-more").errors, "is not a mirror"));
  expect_fault(platform, "does not copy orders-more: eu.orders-more-0 is in the state paused");
  centre.tool("link failover eu --topic eu.orders-more");
  expect_fault(platform, "does not copy orders-more: eu.orders-more was promoted");
  EVENTUALLY(centre.attempt("topic delete eu.orders-more"));
  THROUGHOUT(10 * kSecond, platform.run("status").code == 1);
}

// By the steps of docs/deploy/platform.md.
void centre_stands_in_and_gives_back(Site& site) {
  Platform platform(site);
  platform.cluster("central")["topics"]["campaigns"] = {{"partitions", 1}};
  platform.description["links"].push_back(Json::parse(R"({"from": "central", "to": "eu", "flows": [
      {"topics": "campaigns"}, {"topics": "{cluster}.orders", "into": "{link}.{topic}"}]})"));
  platform.begin();
  const Operator region = platform.at("eu"), centre = platform.at("central");
  centre.produce("campaigns", Range{0, 3});
  region.expect_records("campaigns", Range{0, 3});
  region.produce("orders", Range{0, 10});
  centre.expect_records("eu.orders", Range{0, 10});
  site.kill(Platform::nodes("eu"));
  centre.tool("link failover eu");
  EVENTUALLY(centre.feed("10\n").attempt("produce eu.orders"));
  platform.start("eu");
  expect_fault(platform, "does not copy orders: eu.orders was promoted");
  EVENTUALLY(region.attempt("link failback central"));
  region.expect_records("orders", Range{0, 11});
  EVENTUALLY(region.attempt("link promote central --topic orders"));
  EVENTUALLY(region.feed("11\n").attempt("produce orders"));
  EVENTUALLY(centre.attempt("link failback eu --topic eu.orders"));
  centre.expect_records("eu.orders", Range{0, 12});
  expect_no_difference(platform);
}

// The link back takes the new topic for one of the centre's own, and mirrors it.
void promoted_copy_is_deleted_and_created_again(Site& site) {
  Platform platform(site);
  platform.description["links"].push_back(Json::parse(
      R"({"from": "central", "to": "eu", "flows": [{"topics": "{cluster}.orders", "into": "{link}.{topic}"}]})"));
  platform.begin();
  const Operator region = platform.at("eu"), centre = platform.at("central");
  centre.tool("link failover eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  centre.tool("topic delete eu.orders");
  EVENTUALLY(centre.attempt("topic create eu.orders -p 1"));
  EVENTUALLY(region.attempt("topic describe central.eu.orders"));
  centre.tool("topic delete eu.orders");
  centre.tool("link delete eu");
  EVENTUALLY(platform.run("apply").code == 0);
  const auto follow_advice = [&] {
    expect_fault(platform, "delete this mirror");
    region.tool("topic delete central.eu.orders");
    region.tool("config unset --broker-defaults tributary.mirror.central.eu.orders");
  };
  follow_advice();
  // A known limit: until its next metadata refresh, the link can create the mirror again.
  os::sleep(10 * kSecond);
  if (has(region.tool("topic list"), "central.eu.orders")) follow_advice();
  // The link reports a possible loss if it has not read to the end of the deleted topic.
  // It is a warning if nothing else is wrong.
  const auto status = platform.run("status");
  if (has(status.errors + status.output, "link waive central")) region.tool("link waive central");
  expect_no_difference(platform);
}

// By the steps of docs/deploy/platform.md.
void region_is_renamed_and_removed(Site& site) {
  Platform platform(site);
  platform.begin();
  const Operator centre = platform.at("central");
  Json& clusters = platform.description["clusters"];
  clusters["emea"] = Json(clusters["eu"]);
  clusters.erase("eu");
  platform.link()["from"] = "emea";
  EXPECT(says(platform.run("render", "--dir out"), 1, {"formerly: eu"}));
  clusters["emea"]["formerly"] = "eu";
  EXPECT(says(platform.run("render", "--dir out"), 0));
  for (const char* name : {"eu", "central"}) platform.deploy(name);
  expect_no_difference(platform);
  platform.at("eu").produce("orders", Range{0, 10});
  centre.tool("link promote eu");
  EVENTUALLY(has(centre.tool("link describe eu"), "promoted"));
  centre.tool("link delete eu");
  clusters.erase("emea");
  platform.description.erase("links");
  EXPECT(says(platform.run("render", "--dir out"), 0));
  platform.deploy("central");
  expect_no_difference(platform);
  centre.expect_records("eu.orders", Range{0, 10});
}

const Subject kSubject("platform-differences",
                       {SCENARIO(resumed_link_follows_the_file),
                        SCENARIO(resumed_link_keeps_what_was_altered), SCENARIO(apply_comes_before_the_files),
                        SCENARIO(apply_leaves_another_cluster_alone), SCENARIO(brokers_differ),
                        SCENARIO(promoted_mirror_is_a_fault), SCENARIO(centre_stands_in_and_gives_back),
                        SCENARIO(promoted_copy_is_deleted_and_created_again),
                        SCENARIO(region_is_renamed_and_removed)});

}  // namespace
}  // namespace tributary::sim::daemon::platform_differences
