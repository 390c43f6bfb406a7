// A link goes on gathering each record once, while the partition gets new epochs and leaders.
#include <malloc.h>
#include "scenarios/site.h"

namespace tributary::sim::daemon::gathering_leaders {
namespace {

void let_source_advertise(Site& site, int node) {
  site.stop({4});
  site[4].settings["advertised.listeners"] = "CLIENTS://" + site.address(node);
  site.start_alone(4);
}

// A log without positions takes one read. If its leader gets a new epoch, the source comes in the turn of
// that read.
void source_comes_as_the_positions_are_known(Site& site) {
  mallopt(M_PERTURB, 0xa5);  // overwrites what is freed
  site.form();
  site.start_alone(4);
  for (const int node : {4, 1})
    site.via(node).tool("topic create bids -p 36");  // so the link stays on the shard that loses a partition
  site.produce("bids", {"-1"});
  site.via(4).produce("bids", Range{0, 100});
  let_source_advertise(site, 5);  // nobody listens there, so the link learns the partitions but no position
  site.tool("link create region --source {} --topic bids --mode gather", site.address(4));
  EVENTUALLY(site.json("link describe region").at("partitions").size() == 36);
  const Ids replicas = site.partition("bids").replicas;
  for (const size_t i : {0U, 1U})
    site.tool("topic reassign bids -p 0 --to {},{} --wait", replicas[i], replicas[i + 1]);
  let_source_advertise(site, 4);
  site.expect_records("bids", Range{-1, 100});
  THROUGHOUT(2 * kSecond, site.running() == Ids{1, 2, 3, 4});
}

const Subject kSubject("gathering-leaders", {SCENARIO(source_comes_as_the_positions_are_known)});

}  // namespace
}  // namespace tributary::sim::daemon::gathering_leaders
