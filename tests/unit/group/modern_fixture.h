// A coordinator with members of the newer protocols in the group "g". Assignments are not delayed.
#pragma once
#include <deque>

#include "group_fixture.h"
#include "modern_client.h"

namespace tributary::group {

class ModernFixture : public GroupFixture {
 protected:
  ModernFixture() { environment.group_settings = {.assignment_interval_ms = 0, .initial_delay_ms = 0}; }
  void TearDown() override { coordinator.reset(); }

  ModernClient& client(std::string id) {
    clients.emplace_back().id = std::move(id);
    return clients.back();
  }
  ErrorCode beat(ModernClient& member) {
    member.send(*coordinator);
    environment.run();
    return member.error;
  }
  ErrorCode beat_with(ModernClient& member, int32_t epoch) {
    member.epoch = epoch;
    return beat(member);
  }
  // All that have not left revoke what they should, and send heartbeats.
  void settle() {
    for (int round = 0; round < 4; ++round) {
      for (ModernClient& member : clients) {
        member.owned = member.assigned;
        if (member.epoch >= 0)
          ASSERT_EQ(beat(member), ErrorCode::kNone) << member.id << ": " << member.message;
      }
    }
  }
  ErrorCode commit_as(const ModernClient& member, int32_t epoch, int32_t partition) {
    return commit_error(commit("g", "t", partition, 1, {.member = member.id, .generation = epoch}));
  }
  std::string_view state() { return coordinator->state_of("g"); }

  std::deque<ModernClient> clients;
};

}  // namespace tributary::group
