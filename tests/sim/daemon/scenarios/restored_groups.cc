// A restored topic gets the offsets that groups had committed for it, and none that would make them skip.
#include "scenarios/archived.h"

namespace tributary::sim::daemon::restored_groups {
namespace {

// -1: the group has none.
Offset offset_of(const Site& site, const std::string& group) {
  const Outcome described = site.attempt("group describe {} --output json", group);
  if (described.code != 0) return -1;
  const Json groups = described.json();
  for (const Json& one : groups.at(0).at("offsets"))
    if (one.at("topic") == "orders" && one.at("committed_offset").is_number())
      return one.at("committed_offset");
  return -1;
}

void seek(const Site& site, const std::string& group, Offset offset) {
  site.tool("group seek {} --to-offset {} --topics orders", group, offset);
}

void wait_for_archive(const Site& site) {
  const auto is_archived = [](const Json& topic) { return topic.at("lag") == 0; };
  THROUGHOUT(kSecond, true);  // new partitions report a moment later
  EVENTUALLY(std::ranges::all_of(site.json("archive status").at("topics"), is_archived));
}

void start_with_orders(Site& site, const char* archived, int hours) {
  use_bucket(site, archived);
  site.settings["cluster.id"] = "EOOK7ipRRr6F0uyLkdVAqA";
  site.start_alone();
  create_filled(site, "orders", hours);
}

void deleted_by_mistake(Site& site) {
  start_with_orders(site, "orders,__consumer_offsets", 1);
  for (const char* group : {"billing", "deleted", "without-offsets"}) seek(site, group, 90);
  site.tool("group delete deleted");
  site.tool("group offset-delete without-offsets --topic orders");
  site.tool("topic delete orders");
  EVENTUALLY(offset_of(site, "billing") == -1);
  wait_for_archive(site);
  site.tool("restore orders --into copy --wait");
  site.tool("restore orders --wait");
  EXPECT(offset_of(site, "billing") == 90);
  EXPECT(offset_of(site, "deleted") == -1 && offset_of(site, "without-offsets") == -1);
  EXPECT(site.json("topic list").size() == 2);
  site.tool("group delete billing");
  site.tool("group restore");
  EXPECT(offset_of(site, "billing") == -1);
}

void offsets_that_are_not_archived(Site& site) {
  start_with_orders(site, "orders", 1);
  seek(site, "billing", 90);
  site.tool("topic delete orders");
  site.tool("restore orders --wait");
  EXPECT(offset_of(site, "billing") == 90);
}

void namesakes(Site& site) {
  start_with_orders(site, "orders,__consumer_offsets", 1);
  const std::string first = site.json("topic describe orders").at(0).at("topic_id");
  for (const char* group : {"both", "first"}) seek(site, group, 90);
  site.tool("topic delete orders");
  EVENTUALLY(offset_of(site, "both") == -1 && offset_of(site, "first") == -1);
  site.tool("topic create orders -p 1");
  site.produce("orders", Range{0, 200});
  says(site.attempt("group restore"), 1, {"different topics with the same names: orders"});
  for (const char* group : {"both", "second"}) seek(site, group, 95);
  wait_for_archive(site);
  site.tool("topic delete orders");
  site.tool("restore orders --topic-id={} --wait", first);
  EXPECT(offset_of(site, "both") == 90 && offset_of(site, "first") == 90 && offset_of(site, "second") == -1);
}

void hidden_topics(Site& site) {
  site.settings.insert({{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
                        {"allow.everyone.if.no.acl.found", "true"}});
  start_with_orders(site, "orders,__consumer_offsets", 1);
  seek(site, "billing", 90);
  wait_for_archive(site);
  for (const char* topic : {"orders", "tributary.restored-offsets"}) {
    site.tool("acl add User:other -o read --topic {} --force", topic);
    EXPECT(says(site.attempt("group restore"), 1, {fmt::format("{}: TOPIC_AUTHORIZATION_FAILED", topic)}));
  }
  site.tool("topic create other");
  site.tool("group seek billing --topics other --to end");
  EXPECT(says(site.attempt("group seek billing --to start"), 0, {"may not describe are not moved"}));
}

void shorter_topic_with_new_records(Site& site) {
  start_with_orders(site, "orders,__consumer_offsets", 2);
  seek(site, "ahead", 190);
  seek(site, "behind", 30);
  site.tool("topic delete orders");
  site.tool("restore orders --to {}", hour(0.9));
  EVENTUALLY(!has(site.tool("link list"), "@archive"));
  site.produce("orders", Range{1000, 1200});
  says(site.attempt("group restore"), 0, {"instead of 190"});
  EXPECT(offset_of(site, "ahead") == 100 && offset_of(site, "behind") == 30);
}

void consumers_that_ran_meanwhile(Site& site) {
  start_with_orders(site, "orders,__consumer_offsets", 1);
  for (const char* group : {"early", "running"}) seek(site, group, 40);
  site.tool("topic delete orders");
  site.tool("topic create other");
  site.begin("consume other -g running");
  EVENTUALLY(has(site.attempt("group describe running").output, "Stable"));
  site.tool("restore orders");
  EVENTUALLY(!has(site.tool("link list"), "@archive"));
  seek(site, "early", 100);
  says(site.attempt("restore orders --wait"), 1, {"set offset 40", "committed here: early"});
}

// The second cluster is lost before "early" has got its offset again.
void two_losses(Site& site) {
  start_with_orders(site, "orders,__consumer_offsets", 1);
  for (const char* group : {"early", "late"}) seek(site, group, 40);
  wait_for_archive(site);
  site.kill({1});
  site.start_alone(2);
  site.tool("restore orders");
  EVENTUALLY(!has(site.tool("link list"), "@archive"));
  site.tool("archive resume");
  site.produce("orders", Range{100, 150});
  seek(site, "late", 120);
  wait_for_archive(site);
  site.kill({2});
  site.start_alone(3);
  says(site.attempt("restore --all"), 0, {"no longer awaiting recovery"});
  EXPECT(offset_of(site, "early") == 40 && offset_of(site, "late") == 120);
  site.expect_records("orders", Range{0, 150});
}

const Subject kSubject("restored-groups", {SCENARIO(deleted_by_mistake),
                                           SCENARIO(offsets_that_are_not_archived), SCENARIO(namesakes),
                                           SCENARIO(hidden_topics), SCENARIO(shorter_topic_with_new_records),
                                           SCENARIO(consumers_that_ran_meanwhile), SCENARIO(two_losses)});

}  // namespace
}  // namespace tributary::sim::daemon::restored_groups
