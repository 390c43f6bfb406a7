// A broker loses records to an unclean election after it has sent them to a consumer. It has to copy its
// segment then, and serves its clients while the disk holds up that copy.
#include "scenarios/site.h"

namespace tributary::sim::daemon::unclean_election {
namespace {

void old_leader_serves_while_it_truncates(Site& site) {
  constexpr int kWidth = 1000;
  site.settings["network.threads"] = "1";  // so the clients are on the shard that waits for the copy
  site.form();
  site.tool("topic create risky -p 1 -r 2 -c min.insync.replicas=1 -c unclean.leader.election.enable=true");
  site.place("risky", {1, 2});
  const Operator third = site.via(3);
  third.produce("risky", Range{0, 200, kWidth});
  site.kill({2});
  third.produce("risky", Range{1000, 1200, kWidth});
  EXPECT(third.read("risky").size() == 400);

  bool is_held = true, copies = false;
  site[1].disk("/disk0").before_change = [&](const std::string& path) {
    for (; is_held && path.ends_with("risky-0/00000000000000000000.log.tmp"); os::sleep(100 * kMillisecond))
      copies = true;
  };
  site.pause({1});
  site.start({2});
  EVENTUALLY(third.partition("risky").leader == 2);
  third.produce("risky", Range{200, 400, kWidth});
  site.resume({1});
  EVENTUALLY(copies);
  site.via(1).tool("topic list --timeout 10s");
  third.tool("topic create later -p 1 -r 3");
  EVENTUALLY(has(site.files(1).read("replication-offset-checkpoint"), "later 0"));
  EXPECT(has(site.files(1).read("replication-offset-checkpoint"), "risky 0"));
  is_held = false;
  EVENTUALLY(site.files(1).content("risky-0") == site.files(2).content("risky-0"));
  third.tool("cluster health --wait 50s");
  EXPECT(third.read("risky") == Words(Range{0, 400, kWidth}));
}

// The fetcher that has announced the truncation loses the partition before the checkpoint is written.
void shard_moves_before_the_truncation(Site& site) {
  site.settings["network.threads.sharing"] = "random";
  site.form();
  site.tool(
      "topic create risky -p 1 -r 2 -c min.insync.replicas=1 -c unclean.leader.election.enable=true -c "
      "flush.messages=1");
  site.place("risky", {1, 2});
  const Operator third = site.via(3);
  site.kill({2});
  third.produce("risky", Range{1000, 1010});
  site.pause({1});
  site.start({2});
  EVENTUALLY(third.partition("risky").leader == 2);
  site[1].disk("/disk0").sync_time = 100 * kMillisecond;
  site.resume({1});
  os::sleep(5 * kSecond);
  site[1].disk("/disk0").sync_time = Disk::kUsualSyncTime;
  third.tool("cluster health --wait 50s");
}

const Subject kSubject("unclean-election", {SCENARIO(old_leader_serves_while_it_truncates),
                                            SCENARIO(shard_moves_before_the_truncation)});

}  // namespace
}  // namespace tributary::sim::daemon::unclean_election
