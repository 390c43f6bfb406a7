// What has to hold for any records of a consumer, share or streams group. For tests and the fuzzer.
#pragma once
#include "modern_client.h"
#include "tributary/base/assert.h"

namespace tributary::group {

// Returns false if the coordinator refuses the records of group "g". Otherwise it must answer, and the next
// coordinator must be able to read what it has written.
inline bool restores_and_serves(const StoredRecords& records) {
  const CoordinatorConfig config;
  CoordinatorProbe probe;
  MemoryEnvironment environment;
  environment.group_settings = {.assignment_interval_ms = 0, .initial_delay_ms = 0};
  for (const char* topic : {"t", "u", "shuffled", "counts"}) environment.add_topic(topic, 8);
  environment.view["g"].modern = records;
  for (const bool is_first : {true, false}) {
    ModernClient member;
    Coordinator coordinator(config, environment, probe);
    coordinator.start({"g"});
    environment.run();
    if (coordinator.state_of("g").empty()) {
      TRIBUTARY_ASSERT(is_first);
      return false;
    }
    member.id = is_first ? "a" : "b";
    if (coordinator.type_of("g") == GroupType::kStreams) member.run_streams("process");
    member.shares = coordinator.type_of("g") == GroupType::kShare;
    member.send(coordinator);
    coordinator.describe_consumer_group({}, "g", [](const auto&) {});
    coordinator.describe_share_group({}, "g", [](const auto&) {});
    coordinator.describe_streams_group({}, "g", [](const auto&) {});
    environment.advance(is_first ? 0 : 60'000);
    TRIBUTARY_ASSERT(!member.is_waiting);
  }
  return true;
}

}  // namespace tributary::group
