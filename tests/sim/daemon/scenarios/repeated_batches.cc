// An idempotent producer counts from 0 again. Its new records must be stored or refused, and never taken for
// a repeat.
#include "scenarios/archived.h"
#include "scenarios/clients.h"

namespace tributary::sim::daemon::repeated_batches {
namespace {

using enum ErrorCode;

ErrorCode send(Site& site, int node, int sequence, int value, int16_t epoch = 0) {
  static const TimestampMs now = wall_ms();
  ErrorCode error = kNone;
  EVENTUALLY(error = Line(site, node)
                         .produce_one({{Partition("orders", 0)}, value, ProducerId{7}, sequence, epoch, now}),
             !is_in(error, {kUnknownTopicOrPartition, kNotLeaderOrFollower, kKafkaStorageError}));
  return error;
}

void write(Site& site, int count) {
  site.start_alone();
  site.tool("topic create orders -p 1");
  for (int number = 0; number < count; ++number) EXPECT(send(site, 1, number, number) == kNone);
}

void meet_own_state(Site& site, int node) {
  for (int left = 2; left > 0; --left) {
    for (const int sequence : {0, 1}) EXPECT(send(site, node, sequence, 9) == kOutOfOrderSequenceNumber);
    EXPECT(send(site, node, 1, 1) == kNone);  // this one is a repeat
    site.stop({node});
    site.start_alone(node);
  }
  EXPECT(send(site, node, 0, 9, 1) == kNone);
  EXPECT(site.via(node).read("orders") == Words{"0", "1", "9"});
}

void same_topic(Site& site) {
  write(site, 8);
  EXPECT(send(site, 1, 0, 9) == kOutOfOrderSequenceNumber);
}

void restored_topic(Site& site) {
  use_bucket(site, "orders");
  write(site, 2);
  wait_for_upload("orders", 2);
  site.tool("topic delete orders");
  site.tool("restore orders --wait");
  meet_own_state(site, 1);
}

void promoted_mirror(Site& site) {
  write(site, 2);
  site.start_alone(2);
  site.via(2).tool("link create other --source {} --topic orders", site.address(1));
  site.via(2).expect_records("orders", Range{0, 2});
  site.via(2).tool("link promote other");
  EVENTUALLY(has(site.via(2).tool("link describe other"), "promoted"));
  meet_own_state(site, 2);
}

const Subject kSubject("repeated-batches",
                       {SCENARIO(same_topic), SCENARIO(restored_topic), SCENARIO(promoted_mirror)});

}  // namespace
}  // namespace tributary::sim::daemon::repeated_batches
