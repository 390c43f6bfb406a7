// A failback that cannot see or rewind everything must refuse, and must leave records and offsets unchanged.
#include "scenarios/clients.h"
#include "scenarios/failed_over.h"

namespace tributary::sim::daemon::refused_failbacks {
namespace {

// The region has two records more than the promoted copy, and its group `audit` has read them.
Operator fail_over_with_loss(Site& site, Platform& platform) {
  platform.use_acls();
  fail_over_orders(site, platform);
  const Operator eu = platform.at("eu");
  eu.produce("orders", Range{2, 4});
  eu.tool("group seek audit --topics orders --to end");
  return eu;
}

void expect_no_change(const Operator& eu) {
  EVENTUALLY(says(eu.attempt("link failback central --dry-run"), 0, {"group audit would be rewound"}));
  eu.produce("orders", Range{4, 5});
  eu.expect_records("orders", Range{0, 5});
}

void topic_is_hidden(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  eu.tool("acl add User:ANONYMOUS -o alter_configs --topic orders --force");
  os::sleep(kSecond);  // until all brokers have the ACL
  for (const char* options : {"--dry-run", "--lossless", "--topic orders", "--force"})
    EXPECT(says(eu.attempt("link failback central {}", options), 1, {"orders: TOPIC_AUTHORIZATION_FAILED"}));
  EXPECT(says(eu.attempt("config set --topic orders retention.ms=1 --dry-run"), 0, {"cannot determine"}));
  eu.tool("acl add User:ANONYMOUS -o all --topic orders --force");
  expect_no_change(eu);
}

void topic_is_unreadable(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  eu.tool("acl add User:ANONYMOUS -o describe --topic orders --force");
  os::sleep(kSecond);
  EXPECT(says(eu.attempt("link failback central --lossless"), 1, {"READ on the topic"}));
  eu.tool("acl add User:ANONYMOUS -o all --topic orders --force");
  expect_no_change(eu);
}

// Brokers list only the groups that a principal may describe, unless it may describe the cluster.
void group_is_hidden(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  eu.tool("acl add User:other -o read --group audit --force");
  eu.tool("acl add User:ANONYMOUS -o all --cluster --force");
  eu.tool("acl add User:ANONYMOUS -o describe --cluster --deny --force");
  os::sleep(kSecond);
  EXPECT(says(eu.attempt("link failback central"), 1, {"lacks DESCRIBE on the cluster"}));
  eu.expect_records("orders", Range{0, 4});
}

void later_group_has_members(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  os::Process& reader = eu.begin("consume orders --group billing -o start");
  EVENTUALLY(says(eu.attempt("link failback central --dry-run"), 0, {"group billing has members"}));
  EXPECT(says(eu.attempt("link failback central"), 1, {"Stop its consumers"}) && reader.runs());
  expect_no_change(eu);
}

void later_group_is_read_only(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  eu.tool("group seek billing --topics orders --to end");
  eu.tool("acl add User:ANONYMOUS -o describe --group billing --force");
  os::sleep(kSecond);
  EXPECT(says(eu.attempt("link failback central"), 1, {"READ on the group"}));
  expect_no_change(eu);
}

// The transaction writes to another topic, so the failback would not fence it.
void offset_is_in_an_open_transaction(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  Teller billing(site, "billing");
  billing.send("bids", 1).send_offset("billing", "orders", 4);
  const char* doubt = "group billing has an offset of orders-0 in an open transaction";
  EXPECT(says(eu.attempt("link failback central --dry-run"), 0, {doubt}));
  EXPECT(says(eu.attempt("link failback central"), 1, {doubt, "group seek"}));
  billing.commit();
  EVENTUALLY(says(eu.attempt("link failback central"), 0,
                  {"group billing is rewound to offset 2", "assign their own partitions"}));
}

void member_has_not_committed_yet(Site& site) {
  Platform platform(site);
  const Operator eu = fail_over_with_loss(site, platform);
  const Handle member =
      open_client(RD_KAFKA_CONSUMER, site, 1, {{"group.id", "billing"}, {"enable.auto.commit", "false"}});
  const PartitionList topics(rd_kafka_topic_partition_list_new(1));
  rd_kafka_topic_partition_list_add(topics.get(), "orders", RD_KAFKA_PARTITION_UA);
  EXPECT(rd_kafka_subscribe(member.get(), topics.get()) == RD_KAFKA_RESP_ERR_NO_ERROR);
  const char* doubt = "group billing has members that read orders";
  EVENTUALLY(says(eu.attempt("link failback central --dry-run"), 0, {doubt}));
  EXPECT(says(eu.attempt("link failback central"), 1, {doubt}));
  EXPECT(says(eu.attempt("link failback central --force"), 0, {doubt, "skip records"}));
}

const Subject kSubject("refused-failbacks",
                       {SCENARIO(topic_is_hidden), SCENARIO(topic_is_unreadable), SCENARIO(group_is_hidden),
                        SCENARIO(later_group_has_members), SCENARIO(later_group_is_read_only),
                        SCENARIO(offset_is_in_an_open_transaction), SCENARIO(member_has_not_committed_yet)});

}  // namespace
}  // namespace tributary::sim::daemon::refused_failbacks
