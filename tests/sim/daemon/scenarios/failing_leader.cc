// A leader whose only disk fails hands over its partitions, but cannot read from the metadata log that it
// has.
#include "scenarios/clients.h"
#include "world/requests.h"

namespace tributary::sim::daemon::failing_leader {
namespace {

void sends_no_consumer_back(Site& site) {
  site.make_brokers({4});  // a controller would stop at once
  site.form({1, 2, 3, 4});
  site.tool("topic create orders -p 1");
  const int leader = 4, successor = 1;
  site.place("orders", {leader, successor, 2});
  site.produce("orders", Range{0, 1});
  Line producer(site, successor);
  producer.greet();
  client::Cluster client = site.cluster.connect(kSecond);
  EXPECT(try_fetch(client, leader, {"orders", 0}, 1) == ErrorCode::kNone);
  site[leader].disk("/disk0").has_failed = true;
  EXPECT(produce(client, leader, {"orders", 0}, filler_batch()).error != ErrorCode::kNone);
  const Nanos end = os::now() + 30 * kSecond;
  while (producer.produce_one({{{"orders", 0}}, 1}) != ErrorCode::kNone) EXPECT(os::now() < end);
  EXPECT(try_fetch(client, leader, {"orders", 0}, 2) != ErrorCode::kOffsetOutOfRange);
}

const Subject kSubject("failing-leader", {SCENARIO(sends_no_consumer_back)});

}  // namespace
}  // namespace tributary::sim::daemon::failing_leader
