// Topics that no client may delete.
#include <fstream>

#include "scenarios/clients.h"

namespace tributary::sim::daemon::protection {
namespace {

void protected_topic_keeps_its_records(Site& site) {
  site.form();
  site.tool("topic create orders spare -p 1 -c tributary.protected=true");
  site.tool("topic alter-config spare --delete tributary.protected");
  site.produce("orders", Range{0, 10});
  EXPECT(says(site.attempt("topic delete orders --dry-run"), 1, {"is protected"}));
  EXPECT(says(site.attempt("topic delete orders spare"), 1,
              {"orders: POLICY_VIOLATION", "tributary.protected=false"}));
  const std::string id = site.json("topic describe orders").at(0).at("topic_id");
  EXPECT(says(site.attempt("topic delete orders --topic-id={}", id), 1, {"POLICY_VIOLATION"}));
  EXPECT(says(site.attempt("topic trim-prefix orders -o end --no-confirm"), 1, {"POLICY_VIOLATION"}));
  site.expect_records("orders", Range{0, 10});
  EVENTUALLY(!has(site.tool("topic list"), "spare"));
  site.tool("topic alter-config orders --set tributary.protected=false");
  site.tool("topic delete orders");
}

void internal_topics_are_protected(Site& site) {
  site.start_alone();
  site.tool("topic create orders");
  Teller(site, "teller").send("orders", 1).send_offset("billing", "orders", 1).commit();
  for (const char* topic : {"__consumer_offsets", "__transaction_state"}) {
    EXPECT(says(site.attempt("topic delete {}", topic), 1, {"POLICY_VIOLATION"}));
    EXPECT(says(site.attempt("topic alter-config {} --set cleanup.policy=delete", topic), 1,
                {"Retention would delete"}));
    EXPECT(says(site.attempt("topic alter-config {} --delete cleanup.policy", topic), 1,
                {"Retention would delete"}));
  }
  EVENTUALLY(site.committed("billing", "orders") == 1);
  site.tool("topic alter-config __consumer_offsets --set tributary.protected=false");
  site.tool("topic delete __consumer_offsets");
}

void dead_letter_topics_in_use_are_protected(Site& site) {
  for (const int node : {1, 2}) site.start_alone(node);
  const Operator here = site.via(1);
  site.via(2).tool("topic create bids");
  here.tool("topic create dlq.jobs unreadable -c errors.deadletterqueue.group.enable=true");
  here.tool("config set --group workers errors.deadletterqueue.topic.name=dlq.jobs");
  const Json flow{{"topics", "bids"},
                  {"mode", "gather"},
                  {"filter", R"(json("/event") == "win")"},
                  {"unparsable", "dead-letter"},
                  {"dead_letter", "unreadable"}};
  std::ofstream("link.json") << Json{{"bootstrap", {site.address(2)}}, {"flows", {flow}}};
  here.tool("link create eu --file link.json");
  EXPECT(says(here.attempt("topic delete dlq.jobs unreadable"), 1, {R"(share group "workers")", "link eu"}));
  here.tool("config unset --group workers errors.deadletterqueue.topic.name");
  here.tool("link delete eu");
  here.tool("topic delete dlq.jobs unreadable");
}

const Subject kSubject("protection",
                       {SCENARIO(protected_topic_keeps_its_records), SCENARIO(internal_topics_are_protected),
                        SCENARIO(dead_letter_topics_in_use_are_protected)});

}  // namespace
}  // namespace tributary::sim::daemon::protection
