// An idempotent producer has several batches under way. The first is refused, and the reason has passed when
// the next arrives.
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::refused_batches {
namespace {

using enum ErrorCode;

// To each of three partitions, one on each shard. The value is the sequence number.
bool gets(Line& line, int sequence, ErrorCode error) {
  int alike = 0;
  for (const int partition : {0, 1, 2})
    alike += line.produce_one({{Partition("orders", partition)}, sequence, ProducerId{7}}) == error ? 1 : 0;
  return alike == 3;
}

void create(Site& site, const Ids& replicas) {
  site.tool("topic create orders -p 3 -r {}", replicas.size());
  site.via(1).place("orders", replicas);
}

// Two more batches were under way. Then the producer sends all three again.
void expect_order(Site& site, Line& line, int refused, ErrorCode error) {
  for (const int later : {1, 2}) EXPECT(gets(line, refused + later, error));
  for (const int later : {0, 1, 2}) EXPECT(gets(line, refused + later, kNone));
  for (const int partition : {0, 1, 2}) site.expect_records("orders", Range{0, refused + 3}, partition);
}

void topic_is_not_known_yet(Site& site) {
  site.form();
  Line line(site, 1);
  EXPECT(gets(line, 0, kUnknownTopicOrPartition));
  create(site, {1, 2, 3});
  expect_order(site, line, 0, kUnknownTopicOrPartition);
}

void broker_does_not_lead_yet(Site& site) {
  site.form();
  create(site, {2, 1, 3});
  Line line(site, 1);
  EXPECT(gets(line, 0, kNotLeaderOrFollower));
  site.via(1).place("orders", {1, 2, 3});
  expect_order(site, line, 0, kNotLeaderOrFollower);
}

void too_few_replicas(Site& site) {
  site.form();
  create(site, {1, 2});
  Line line(site, 1);
  EXPECT(gets(line, 0, kNone));
  site.stop({2});
  EVENTUALLY(gets(line, 0, kNotEnoughReplicas));
  EXPECT(gets(line, 1, kNotEnoughReplicas));
  site.start({2});
  site.wait_until_healthy();
  expect_order(site, line, 1, kNotEnoughReplicas);
}

// The producer gives the refused batch up.
void gap_is_still_reported(Site& site) {
  site.form();
  create(site, {1, 2, 3});
  Line line(site, 1);
  EXPECT(gets(line, 0, kNone));
  site.via(1).place("orders", {2, 1, 3});
  EXPECT(gets(line, 1, kNotLeaderOrFollower));
  site.via(1).place("orders", {1, 2, 3});
  gets(line, 2, kNone);  // it follows the refused batch
  gets(line, 2, kNone);  // the first for this leader
  EXPECT(gets(line, 2, kOutOfOrderSequenceNumber));
}

// The successor has the batch before. OUT_OF_ORDER_SEQUENCE_NUMBER would end librdkafka's producer.
void former_leader_reports_no_gap(Site& site) {
  site.form();
  create(site, {1, 2, 3});
  Line former(site, 1), successor(site, 2);
  EXPECT(gets(former, 0, kNone));
  site.pause({1});
  for (const int other : {2, 3}) site.cut(other, 1);
  EVENTUALLY(gets(successor, 1, kNone));
  site.resume({1});
  EXPECT(gets(former, 2, kNotLeaderOrFollower));
}

// librdkafka can send a later batch to the new leader before it repeats the one that the former leader has
// refused. OUT_OF_ORDER_SEQUENCE_NUMBER would make it begin a new epoch, and so duplicate its open batches.
void batch_overtakes_one_that_the_former_leader_refused(Site& site) {
  site.form();
  create(site, {1, 2, 3});
  Line former(site, 1), successor(site, 2);
  EXPECT(gets(former, 0, kNone));
  site.via(1).place("orders", {2, 1, 3});
  EXPECT(gets(former, 1, kNotLeaderOrFollower));
  EVENTUALLY(gets(successor, 0, kNone));  // a repeat, which shows that it leads
  EXPECT(gets(successor, 2, kNotLeaderOrFollower));
  for (const int sequence : {1, 2}) EXPECT(gets(successor, sequence, kNone));
  EXPECT(gets(successor, 4, kOutOfOrderSequenceNumber));
}

std::vector<Write> batches_of(int producer, const Ids& sequences) {
  std::vector<Write> writes;
  for (const int sequence : sequences)
    writes.push_back({{{"orders", 0}}, producer + sequence, ProducerId{producer}, sequence, 0, hour(23)});
  return writes;
}

void write_first_batch(Site& site) {
  site.start_alone();
  site.tool("topic create orders -p 1");
  EVENTUALLY(Line(site, 1).produce(batches_of(10, {0})) == std::vector{kNone});
}

// Another broker has refused each producer's oldest batch, so this one knows nothing of it. The log has a
// batch of producer 10. Producer 20 is new, and the earlier batches of producer 30 were never copied.
void expect_no_overtaking(Site& site, int node) {
  Line line(site, node);
  const auto all_get = [&](int producer, const Ids& sequences, ErrorCode error) {
    return line.produce(batches_of(producer, sequences)) == std::vector(sequences.size(), error);
  };
  EVENTUALLY(all_get(10, {2, 3}, kOutOfOrderSequenceNumber));
  EXPECT(all_get(10, {0, 1, 2}, kNone));
  EXPECT(all_get(20, {1, 2}, kNotEnoughReplicas) && all_get(20, {0, 1, 2}, kNone));
  EXPECT(all_get(30, {6, 7}, kNotEnoughReplicas) && all_get(30, {5, 6, 7}, kNotEnoughReplicas));
  EXPECT(all_get(30, {5, 6, 7}, kNone));
  site.via(node).expect_records("orders", {"10", "11", "12", "20", "21", "22", "35", "36", "37"});
}

void after_a_restore(Site& site) {
  use_bucket(site, "orders");
  write_first_batch(site);
  wait_for_upload("orders", 1);
  site.tool("topic delete orders");
  site.tool("restore orders --wait");
  expect_no_overtaking(site, 1);
}

void promote_at(Site& site, int node) {
  EVENTUALLY(has(site.via(node).attempt("link describe other").output, "mirroring"));
  site.via(node).tool("link promote other");
  EVENTUALLY(has(site.via(node).tool("link describe other"), "promoted"));
}

void move_to_second_cluster(Site& site) {
  write_first_batch(site);
  site.start_alone(2);
  site.via(2).tool("link create other --source {} --topic orders", site.address(1));
  promote_at(site, 2);
}

void after_a_promotion(Site& site) {
  move_to_second_cluster(site);
  expect_no_overtaking(site, 2);
}

void after_a_failback(Site& site) {
  move_to_second_cluster(site);
  site.via(1).attempt("link create other --source {} --topic orders", site.address(2));
  EVENTUALLY(site.via(1).attempt("link failback other"));
  promote_at(site, 1);
  expect_no_overtaking(site, 1);
}

const Subject kSubject("refused-batches",
                       {SCENARIO(topic_is_not_known_yet), SCENARIO(broker_does_not_lead_yet),
                        SCENARIO(too_few_replicas), SCENARIO(gap_is_still_reported),
                        SCENARIO(former_leader_reports_no_gap),
                        SCENARIO(batch_overtakes_one_that_the_former_leader_refused),
                        SCENARIO(after_a_restore), SCENARIO(after_a_promotion), SCENARIO(after_a_failback)});

}  // namespace
}  // namespace tributary::sim::daemon::refused_batches
