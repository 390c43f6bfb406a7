#include "tributary/control/broker_lifecycle.h"

#include <gtest/gtest.h>

#include "tributary/wire/own_tags.h"

namespace tributary::control {
namespace {

using wire::ErrorCode;

Uuid uuid_of(uint8_t byte) {
  Uuid id;
  id.bytes.fill(byte);
  return id;
}

class BrokerLifecycleTest : public ::testing::Test {
 protected:
  static BrokerLifecycleOptions options(Random& random) {
    BrokerLifecycleOptions made;
    made.node = NodeId{5};
    made.cluster_id = "cluster";
    made.incarnation = uuid_of(9);
    made.endpoints = {{"PLAINTEXT", "host", 9092, 0}};
    made.rack = "r1";
    made.log_directories = {uuid_of(100), uuid_of(101)};
    made.previous_epoch = 33;
    made.random = &random;
    return made;
  }

  std::optional<BrokerLifecycle::OutgoingRequest> ask() {
    now_ = std::max(now_, life_.wake_time());
    return life_.next(now_);
  }
  wire::BrokerRegistrationRequest ask_registration() {
    const auto question = ask();
    EXPECT_TRUE(question && std::holds_alternative<wire::BrokerRegistrationRequest>(*question));
    return question ? std::get<wire::BrokerRegistrationRequest>(*question)
                    : wire::BrokerRegistrationRequest{};
  }
  wire::BrokerHeartbeatRequest ask_heartbeat() {
    const auto question = ask();
    EXPECT_TRUE(question && std::holds_alternative<wire::BrokerHeartbeatRequest>(*question));
    return question ? std::get<wire::BrokerHeartbeatRequest>(*question) : wire::BrokerHeartbeatRequest{};
  }
  Status registered(ErrorCode error, int64_t epoch = -1) {
    wire::BrokerRegistrationResponse response;
    response.error_code = error;
    response.broker_epoch = epoch;
    return life_.on_answer(response, now_);
  }
  struct Beat {
    ErrorCode error = ErrorCode::kNone;
    bool caught_up = true;
    bool fenced = false;
    bool shut_down = false;
  };
  Status beaten(const Beat& beat) {
    wire::BrokerHeartbeatResponse response;
    response.error_code = beat.error;
    response.is_caught_up = beat.caught_up;
    response.is_fenced = beat.fenced;
    response.should_shut_down = beat.shut_down;
    return life_.on_answer(response, now_);
  }
  void run() {
    ask_registration();
    ASSERT_TRUE(registered(ErrorCode::kNone, 40));
    ask_heartbeat();
    ASSERT_TRUE(beaten({.fenced = true}));
    life_.set_ready(now_);
    ask_heartbeat();
    ASSERT_TRUE(beaten({}));
    ASSERT_EQ(life_.state(), BrokerLife::kRunning);
  }

  Random random_{1};
  BrokerLifecycle life_{options(random_)};
  int64_t now_ = 1000;
};

TEST_F(BrokerLifecycleTest, Registration_SaysWhatThisNodeIs) {
  const auto request = ask_registration();
  EXPECT_EQ(request.broker_id, 5);
  EXPECT_EQ(request.cluster_id, "cluster");
  EXPECT_EQ(request.incarnation_id, uuid_of(9));
  ASSERT_EQ(request.listeners.size(), 1u);
  EXPECT_EQ(request.listeners[0].host, "host");
  EXPECT_EQ(request.rack, "r1");
  EXPECT_EQ(request.log_dirs.size(), 2u);
  EXPECT_EQ(request.previous_broker_epoch, 33);
  EXPECT_FALSE(request.features.empty());
  EXPECT_FALSE(life_.next(now_)) << "one question at a time";
}

TEST_F(BrokerLifecycleTest, FromRegistrationToRunning_AsksToBeUnfencedOnlyOnceItIsReady) {
  ask_registration();
  ASSERT_TRUE(registered(ErrorCode::kNone, 40));
  life_.set_applied(39, now_);
  auto beat = ask_heartbeat();
  EXPECT_EQ(beat.broker_epoch, 40);
  EXPECT_EQ(beat.current_metadata_offset, 39);
  EXPECT_TRUE(beat.want_fence);
  EXPECT_FALSE(beat.cordoned_log_dirs);
  ASSERT_TRUE(beaten({.caught_up = false, .fenced = true}));
  EXPECT_EQ(life_.state(), BrokerLife::kStarting);
  EXPECT_EQ(life_.wake_time(), now_ + 2000);
  life_.set_applied(41, now_ + 3);
  EXPECT_EQ(life_.wake_time(), now_ + 3) << "it sees its registration";
  ask_heartbeat();
  ASSERT_TRUE(beaten({.fenced = true}));
  EXPECT_EQ(life_.state(), BrokerLife::kRecovery);
  EXPECT_EQ(life_.wake_time(), now_ + 10);
  beat = ask_heartbeat();
  EXPECT_TRUE(beat.want_fence) << "its logs are still being opened";
  EXPECT_FALSE(beat.cordoned_log_dirs) << "not known yet";
  ASSERT_TRUE(beaten({.fenced = true}));
  EXPECT_EQ(life_.wake_time(), now_ + 2000);
  life_.set_ready(now_ + 5);
  life_.set_cordoned_directories({uuid_of(1)}, now_ + 5);
  EXPECT_EQ(life_.wake_time(), now_ + 5) << "news is told at once";
  beat = ask_heartbeat();
  EXPECT_FALSE(beat.want_fence);
  EXPECT_EQ(beat.cordoned_log_dirs, std::vector<Uuid>{uuid_of(1)});
  ASSERT_TRUE(beaten({}));
  EXPECT_EQ(life_.state(), BrokerLife::kRunning);
  EXPECT_FALSE(life_.fenced());
}

TEST_F(BrokerLifecycleTest, Heartbeat_SaysHowFullTheDisksAre) {
  run();
  life_.set_disk_use(7000, 50);
  const auto beat = ask_heartbeat();
  EXPECT_EQ(as_text(wire::find_own_tag(beat.unknown_tags).value()), "7000");
  EXPECT_EQ(as_text(wire::find_own_tag(beat.unknown_tags, wire::kInodesTag).value()), "50");
}

TEST_F(BrokerLifecycleTest, NewsWhileAnAnswerIsAwaited_IsToldRightAfterIt) {
  run();
  ask_heartbeat();
  life_.set_offline_directories({uuid_of(101)}, now_);
  ASSERT_TRUE(beaten({}));
  EXPECT_EQ(life_.wake_time(), now_);
  EXPECT_EQ(ask_heartbeat().offline_log_dirs, std::vector<Uuid>{uuid_of(101)});
}

TEST_F(BrokerLifecycleTest, IdStillAlive_IsTriedAgainUntilTheTimeForItIsOver) {
  const int64_t begin = now_;
  Status told;
  int tries = 0;
  for (; told && tries < 1000; ++tries) {
    ask_registration();
    told = registered(ErrorCode::kDuplicateBrokerRegistration);
    if (told) EXPECT_FALSE(life_.take_fault().empty());
  }
  EXPECT_EQ(told.error().code, Errc::kBusy);
  EXPECT_GE(now_ - begin, 60'000);
  EXPECT_GT(tries, 100) << "soon after the session of the process before has ended";
}

TEST_F(BrokerLifecycleTest, WhatTheOperatorMustChange_IsTheEnd) {
  for (const auto& [error, code] : {std::pair{ErrorCode::kInconsistentClusterId, Errc::kUnsupported},
                                    std::pair{ErrorCode::kUnsupportedVersion, Errc::kUnsupported},
                                    std::pair{ErrorCode::kInvalidRegistration, Errc::kInvalidArgument}}) {
    ask_registration();
    const Status told = registered(error);
    ASSERT_FALSE(told);
    EXPECT_EQ(told.error().code, code);
  }
}

TEST_F(BrokerLifecycleTest, StaleEpoch_RegistersAgainAsTheSameIncarnation) {
  run();
  ask_heartbeat();
  ASSERT_TRUE(beaten({.error = ErrorCode::kStaleBrokerEpoch}));
  EXPECT_EQ(life_.state(), BrokerLife::kStarting);
  EXPECT_TRUE(life_.fenced());
  EXPECT_EQ(ask_registration().incarnation_id, uuid_of(9));
  ASSERT_TRUE(registered(ErrorCode::kNone, 70));
  const auto beat = ask_heartbeat();
  EXPECT_EQ(beat.broker_epoch, 70);
  EXPECT_FALSE(beat.want_fence) << "its logs are open";
}

TEST_F(BrokerLifecycleTest, AmendedRegistration_ServesOn) {
  run();
  life_.amend_registration(now_);
  EXPECT_EQ(ask_registration().incarnation_id, uuid_of(9));
  EXPECT_EQ(life_.epoch(), 40);
  EXPECT_EQ(life_.state(), BrokerLife::kRunning);
  ASSERT_TRUE(registered(ErrorCode::kNone, 40));
  ask_heartbeat();
  ASSERT_TRUE(beaten({}));
  life_.begin_shutdown(now_);
  life_.amend_registration(now_);
  EXPECT_TRUE(ask_heartbeat().want_shut_down);
}

TEST_F(BrokerLifecycleTest, StaleEpochAsAnotherProcessHasTheId_EndsAtOnce) {
  run();
  ask_heartbeat();
  ASSERT_TRUE(beaten({.error = ErrorCode::kStaleBrokerEpoch}));
  ask_registration();
  const Status told = registered(ErrorCode::kDuplicateBrokerRegistration);
  ASSERT_FALSE(told);
  EXPECT_EQ(told.error().code, Errc::kBusy);
}

TEST_F(BrokerLifecycleTest, ControllerBusyOrGone_KeepsBeating) {
  run();
  int64_t longest = 0;
  for (int i = 0; i < 20; ++i) {
    ask_heartbeat();
    if (i % 2 == 0) {
      ASSERT_TRUE(beaten({.error = ErrorCode::kRequestTimedOut}));
    } else {
      ASSERT_TRUE(life_.on_failure(now_));
    }
    longest = std::max(longest, life_.wake_time() - now_);
    if (i == 0) EXPECT_EQ(life_.wake_time(), now_ + 50);
  }
  EXPECT_EQ(longest, 2000);
  EXPECT_EQ(life_.state(), BrokerLife::kRunning);
}

TEST_F(BrokerLifecycleTest, Shutdown_WaitsUntilTheControllerLetsItGo) {
  run();
  life_.begin_shutdown(now_);
  EXPECT_TRUE(ask_heartbeat().want_shut_down);
  ASSERT_TRUE(beaten({}));
  EXPECT_EQ(life_.wake_time(), now_ + 100) << "nothing but this broker's end waits for it";
  ask_heartbeat();
  ASSERT_TRUE(beaten({.fenced = true, .shut_down = true}));
  EXPECT_EQ(life_.state(), BrokerLife::kGone);
  EXPECT_FALSE(life_.next(now_ + 10'000));
}

TEST_F(BrokerLifecycleTest, AnotherBrokerLeaves_IsToldAtOnceThatItIsKnown) {
  run();
  ask_heartbeat();
  ASSERT_TRUE(beaten({}));
  ASSERT_EQ(life_.wake_time(), now_ + 2000);
  life_.set_applied(77, now_);
  life_.note_leaver(now_);
  EXPECT_EQ(ask_heartbeat().current_metadata_offset, 77);
}

TEST_F(BrokerLifecycleTest, Shutdown_NeverGranted_EndsAfterItsTime) {
  run();
  const int64_t begin = now_;
  life_.begin_shutdown(now_);
  while (ask()) ASSERT_TRUE(life_.on_failure(now_));
  EXPECT_EQ(life_.state(), BrokerLife::kGone);
  EXPECT_GE(now_ - begin, 5 * 60'000);
  EXPECT_NE(life_.take_fault(), "") << "whoever looks for what was led here finds why";
}

TEST_F(BrokerLifecycleTest, Shutdown_NotControlled_IsOverAtOnce) {
  BrokerLifecycleOptions made = options(random_);
  made.shutdown_timeout_ms = 0;
  life_ = BrokerLifecycle(std::move(made));
  run();
  life_.begin_shutdown(now_);
  EXPECT_EQ(life_.state(), BrokerLife::kGone);
}

TEST_F(BrokerLifecycleTest, Shutdown_OfOneThatNobodyKnows_NeedsNoLeave) {
  life_.begin_shutdown(now_);
  EXPECT_EQ(life_.state(), BrokerLife::kGone);
}

}  // namespace
}  // namespace tributary::control
