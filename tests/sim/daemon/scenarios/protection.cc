// Records that defaults keep from being deleted, lost or passed over.
#include <fstream>

#include "scenarios/clients.h"
#include "tributary/wire/messages/offset_commit.h"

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
  EXPECT(says(site.attempt("topic trim-prefix orders -o end --dry-run"), 1, {"is protected"}));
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
  const Json in_file{{"topics", "wins"}, {"mode", "gather"}, {"into", "won"}};
  site[1].settings["tributary.link.ap"] = Json{{"bootstrap", {site.address(2)}}, {"flows", {in_file}}}.dump();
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
  const Json plain{{"name", "plain"}, {"topics", "bids"}, {"mode", "gather"}, {"into", "{link}.{topic}"}};
  std::ofstream("link.json") << Json{{"bootstrap", {site.address(2)}}, {"flows", {flow, plain}}};
  here.tool("topic create eu.bids.unparsable us.bids.unparsable won.unparsable");
  here.tool("link create eu --file link.json");
  for (const char* option : {"--dry-run", ""}) {
    EXPECT(says(here.attempt("topic delete dlq.jobs unreadable {}", option), 1,
                {R"(share group "workers")", "link eu"}));
    EXPECT(says(here.attempt("topic delete eu.bids.unparsable {}", option), 1, {"link eu"}));
    EXPECT(says(here.attempt("topic delete won.unparsable {}", option), 1, {"link ap"}));
    here.tool("topic delete us.bids.unparsable {}", option);
  }
  here.tool("config unset --group workers errors.deadletterqueue.topic.name");
  here.tool("link delete eu");
  here.tool("topic delete dlq.jobs unreadable");
}

void only_replica_survives_a_later_power_failure(Site& site) {
  site.start_alone();
  site.tool("topic create orders -p 1");
  for (int round = 1; round <= 4; ++round) {
    site.produce("orders", Range{10 * (round - 1), 10 * round});
    os::sleep(2 * kSecond);
    site[1].cut_power();
    site.start_alone();
    site.expect_records("orders", Range{0, 10 * round});
  }
}

// The stopped replica could be elected, and would bring the records back.
void trim_waits_for_the_minimum_of_replicas(Site& site) {
  site.form();
  site.tool("topic create orders -p 1 -c min.insync.replicas=2");
  site.place("orders", {1, 2});
  site.produce("orders", Range{0, 10});
  site.stop({2});
  EXPECT(says(site.attempt("topic trim-prefix orders -o 5 --no-confirm --timeout 5s"), 1,
              {"min.insync.replicas"}));
  site.start({2});
  site.tool("topic trim-prefix orders -o 5 --no-confirm");
  site.kill({1});
  site.via(2).expect_records("orders", Range{5, 10});
}

void recreated_topic_continues_its_leader_epochs(Site& site) {
  const auto epoch_of = [&](std::string_view topic, size_t partition) -> int {
    return site.json("topic describe {}", topic).at(0).at("partitions").at(partition).at("epoch");
  };
  site.form();
  site.tool("topic create orders calm -p 1");
  for (const int leader : {1, 2, 3}) site.place("orders", {leader});
  const int last = epoch_of("orders", 0);
  site.tool("topic delete orders calm");
  site.tool("topic create orders calm -p 1");
  site.tool("topic add-partitions orders -p 2");
  EVENTUALLY(site.partitions("orders").size() == 2);
  EXPECT(last > 0 && epoch_of("orders", 0) > last && epoch_of("orders", 1) > last);
  EXPECT(epoch_of("calm", 0) == 0);
  site.produce("orders", Range{0, 10});
  site.expect_records("orders", Range{0, 10});
  site.tool("group seek billing --topics orders --to-offset 1");
  const auto commit = [&](int epoch) {
    wire::OffsetCommitRequest request;
    request.group_id = "billing";
    request.topics.emplace_back().name = "orders";
    auto& one = request.topics.back().partitions.emplace_back();
    one.committed_offset = 7;
    one.committed_leader_epoch = epoch;
    const int coordinator = site.json("group describe billing").at(0).at("coordinator");
    client::Cluster client = site.cluster.connect(30 * kSecond);
    return client.ask<wire::OffsetCommitResponse>(coordinator, request, 8)
        .value()
        ->topics.at(0)
        .partitions.at(0)
        .error_code;
  };
  EXPECT(commit(last) == ErrorCode::kUnknownTopicOrPartition && site.committed("billing", "orders") == 1);
  EXPECT(commit(last + 1) == ErrorCode::kNone);
}

const Subject kSubject("protection",
                       {SCENARIO(protected_topic_keeps_its_records), SCENARIO(internal_topics_are_protected),
                        SCENARIO(dead_letter_topics_in_use_are_protected),
                        SCENARIO(only_replica_survives_a_later_power_failure),
                        SCENARIO(trim_waits_for_the_minimum_of_replicas),
                        SCENARIO(recreated_topic_continues_its_leader_epochs)});

}  // namespace
}  // namespace tributary::sim::daemon::protection
