// What one seed of controller_sim plays: how many controllers and brokers, which faults, and how often.
#pragma once
#include "sim/quorum/profile.h"

namespace tributary::sim {

struct ControllerProfile {
  explicit ControllerProfile(Random& random);

  QuorumProfile quorum;
  size_t brokers, racks;
  size_t fewest_replicas = 1;  // that an operator assigns; the most are three
  int32_t session_ms;
  bool moves_leaders_back;   // auto.leader.rebalance.enable
  int64_t replace_after_ms;  // 0: never
  uint64_t metadata_lag;     // a broker sees the newest image once in so many milliseconds
  uint64_t request;          // of clients, one in so many milliseconds
  uint64_t isr_change;       // of a leader, the same

  // One in so many milliseconds for each broker; 0: never.
  uint64_t kill, pause, shut_down, lose_disk, lose_directory;
  // One in so many requests; 0: never.
  uint64_t lost, late, repeated, wrong_node;
};

}  // namespace tributary::sim
