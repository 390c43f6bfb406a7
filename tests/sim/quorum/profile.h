// What one seed of quorum_sim plays: how many nodes, which faults, and how often.
#pragma once
#include "tributary/base/random.h"
#include "tributary/quorum/raft_node.h"

namespace tributary::sim {

struct QuorumProfile {
  explicit QuorumProfile(Random& random)
      : founders(random.one_in(3) ? 5 : 3),
        others(random.below(3)),
        segment_bytes(600 + static_cast<int64_t>(random.below(3000))),
        retention_bytes(random.one_in(3) ? 100'000 : static_cast<int64_t>(random.below(3000))),
        snapshot_every(20 + static_cast<int64_t>(random.below(200))),
        max_fetch_bytes(200 + static_cast<int32_t>(random.below(2000))),
        kill(odds(random, 400)),
        power_cut(odds(random, 400)),
        power_of_all(odds(random, 2000)),
        cut_within_call(odds(random, 500)),
        link_cut(odds(random, 100)),
        pause(odds(random, 500)),
        full_disk(odds(random, 1000)),
        broken_disk(odds(random, 1000)),
        resign(odds(random, 500)),
        voter_change(odds(random, 60)),
        move(odds(random, 1500)),
        disk_lost(odds(random, 800)),
        lost(odds(random, 50)),
        late(odds(random, 40)),
        repeated(odds(random, 40)) {
    times = {.election_timeout_ms = 50,
             .fetch_timeout_ms = 100,
             .request_timeout_ms = 60,
             .retry_backoff_ms = 3,
             .max_wait_ms = 30};
  }

  // Two leaders can change the voters in ways that do not overlap only if their number is even.
  void aim_at_voter_changes() {
    founders = 4;
    voter_change = 100;
    splits = true;
  }

  size_t founders, others;
  int64_t segment_bytes, retention_bytes;
  Offset snapshot_every;
  int32_t max_fetch_bytes;
  quorum::RaftTimes times;

  // One in so many milliseconds; 0: never.
  uint64_t kill, power_cut, power_of_all, cut_within_call, link_cut, pause, full_disk, broken_disk, resign,
      voter_change, move, disk_lost;
  uint64_t log_lost = 0;  // a node loses files of its metadata log
  uint64_t backup = 0;    // a node's directory is copied; every other start restores the copy
  // One in so many messages; 0: never.
  uint64_t lost, late, repeated;
  // The network splits when a leader is elected or changes the voters, and the operator does not wait for it.
  bool splits = false;

 private:
  static uint64_t odds(Random& random, uint64_t usual) {
    return random.one_in(4) ? 0 : usual / 2 + random.below(usual);
  }
};

}  // namespace tributary::sim
