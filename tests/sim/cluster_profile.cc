#include "cluster_profile.h"

namespace tributary::sim {

ClusterProfile::ClusterProfile(Random& random) : replicas(random), controllers(random) {
  QuorumProfile& quorum = controllers.quorum;
  controllers.brokers = static_cast<size_t>(replicas.nodes);
  if (quorum.founders > controllers.brokers) quorum.founders = 3;
  quorum.others = controllers.brokers - quorum.founders;
  quorum.snapshot_every = 10 + static_cast<Offset>(random.below(60));
  quorum.segment_bytes = 2000 + static_cast<int64_t>(random.below(4000));
  controllers.fewest_replicas = random.one_in(4) ? 1 : 3;
  controllers.request = 5 + random.below(60);
  // All of these end a process. It has to live long enough to come into sync.
  const uint64_t calm = random.one_in(2) ? 2 : 6;
  for (uint64_t* fault : {&quorum.kill, &quorum.power_cut, &quorum.cut_within_call, &quorum.broken_disk})
    *fault *= calm;
  for (uint64_t* fault : {&replicas.kill, &replicas.broken_disk, &controllers.shut_down}) *fault *= 3 * calm;
  // A ReplicationHistory knows one start of the log, and an unclean election may bring another. So records
  // are deleted only where no replica can lose any.
  if (!replicas.synced || random.one_in(2)) replicas.deletion = 0;
  kill_all = random.one_in(4) ? 0 : 800 + random.below(1500);
  if (replicas.deletion == 0) {
    damage = 1 + random.below(3);
    // Half of the seeds stay within the manual's promise nearly all the time.
    if (random.one_in(2))
      quorum.power_of_all = quorum.power_cut = quorum.cut_within_call = replicas.broken_disk = 0;
    return;
  }
  quorum.disk_lost = 0;
  controllers.replace_after_ms = 0;
}

}  // namespace tributary::sim
