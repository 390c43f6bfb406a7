#include "coordinator_log.h"
#include "coordinator_samples.h"

namespace tributary::share::samples {
namespace {

using wire::ErrorCode;

class ShareCoordinator : public testing::Test {
 protected:
  using Answer = std::shared_ptr<std::optional<Outcome>>;

  ShareCoordinator() { elect(); }
  void elect() {
    leader.reset();
    log.end_append();
    const auto states = log.replayed();
    leader.emplace(config, log, probe, StoredStates(states.begin(), states.end()));
  }
  Answer begin(Verb verb, State state = {}, int32_t partition = 0) {
    auto answer = std::make_shared<std::optional<Outcome>>();
    leader->handle({verb, {key.group, key.topic, partition}, std::move(state)}, [answer](Outcome outcome) {
      EXPECT_FALSE(*answer);
      *answer = std::move(outcome);
    });
    return answer;
  }
  Outcome ask(Verb verb, State state = {}, int32_t partition = 0) {
    const Answer answer = begin(verb, std::move(state), partition);
    log.settle();
    return answer->value();
  }
  static State accepted(Offset offset) {
    return {1, 0, 0, 1, {{offset, offset, RecordState::kAcknowledged, 1}}};
  }

  const Key key{"jobs", topic(1), 0};
  const State from_zero{.state_epoch = 1, .start = 0}, as_leader{.leader_epoch = 0};
  CoordinatorConfig config;
  CoordinatorProbe probe;
  StateLog log;
  std::optional<Coordinator> leader;
};

TEST_F(ShareCoordinator, WithoutState_OnlySummarizesAndDeletes) {
  EXPECT_EQ(ask(Verb::kRead, as_leader).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(ask(Verb::kWrite, accepted(1)).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(ask(Verb::kSummarize).state, as_leader);
  EXPECT_EQ(ask(Verb::kDelete).error, ErrorCode::kNone);
  EXPECT_TRUE(log.records.empty());
  EXPECT_FALSE(log.has_timers());
}

TEST_F(ShareCoordinator, RefusesBadCommands) {
  ask(Verb::kInitialize, from_zero);
  EXPECT_EQ(ask(Verb::kInitialize, from_zero, -1).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(ask(Verb::kInitialize, from_zero, 1000).error, ErrorCode::kUnknownTopicOrPartition);
  EXPECT_EQ(ask(Verb::kInitialize, {.state_epoch = -1}).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(ask(Verb::kRead, {.leader_epoch = -1}).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(ask(Verb::kWrite, {1, 0, 0, 0, {{5, 4}}}).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(ask(Verb::kWrite, {1, 0, 0, 0, {{4, INT64_MAX}}}).error, ErrorCode::kInvalidRequest);
  EXPECT_EQ(log.records.size(), 1u);
}

TEST_F(ShareCoordinator, OlderEpochs_StayFencedAfterAnElection) {
  ask(Verb::kInitialize, from_zero);
  ask(Verb::kRead, {.leader_epoch = 3});
  ask(Verb::kInitialize, {.state_epoch = 2, .start = 7});
  elect();
  EXPECT_EQ(ask(Verb::kRead, {.leader_epoch = 2}).error, ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(ask(Verb::kWrite, {2, 2}).error, ErrorCode::kFencedLeaderEpoch);
  EXPECT_EQ(ask(Verb::kWrite, {1, 3}).error, ErrorCode::kFencedStateEpoch);
  EXPECT_EQ(ask(Verb::kInitialize, from_zero).error, ErrorCode::kFencedStateEpoch);
  EXPECT_EQ(ask(Verb::kRead, {.leader_epoch = 3}).state, (State{2, 3, 7, 0}));
}

TEST_F(ShareCoordinator, RepeatedInitialization_ErasesNothing) {
  ask(Verb::kInitialize, {.state_epoch = 1});
  ask(Verb::kWrite, accepted(5));
  ask(Verb::kInitialize, {.state_epoch = 1});
  ask(Verb::kInitialize, from_zero);
  EXPECT_EQ(ask(Verb::kRead, as_leader).state, accepted(5));
  ask(Verb::kInitialize, {.state_epoch = 1, .start = 2});
  EXPECT_EQ(ask(Verb::kRead, as_leader).state, (State{1, 0, 2, 0}));
}

TEST_F(ShareCoordinator, WritesOfATurn_ShareOneUpdate_AndWaitForIt) {
  ask(Verb::kInitialize, from_zero);
  ask(Verb::kWrite, accepted(9));
  const Answer first = begin(Verb::kWrite, accepted(2)), second = begin(Verb::kWrite, accepted(3));
  log.end_turn();
  EXPECT_EQ(log.under_way.size(), 1u);
  EXPECT_FALSE(*first || *second);
  log.end_append();
  EXPECT_TRUE(*first && *second);
  EXPECT_EQ(log.last().kind, StateRecord::Kind::kUpdate);
  EXPECT_EQ(log.last().value.state.batches, (std::vector<StateBatch>{{2, 3, RecordState::kAcknowledged, 1}}));
}

TEST_F(ShareCoordinator, Snapshot_FollowsSoManyUpdates) {
  config.updates_per_snapshot = 3;
  elect();
  ask(Verb::kInitialize, from_zero);
  for (Offset offset = 1; offset <= 8; ++offset) {
    ask(Verb::kWrite, accepted(offset));
    EXPECT_EQ(log.last().kind == StateRecord::Kind::kSnapshot, offset % 4 == 0);
    EXPECT_EQ(log.last().value.snapshot_epoch, offset / 4);
  }
}

TEST_F(ShareCoordinator, Tombstone_IsWrittenEvenIfAnInitializationFollows) {
  ask(Verb::kInitialize, {.state_epoch = 9});
  begin(Verb::kDelete);
  EXPECT_EQ(ask(Verb::kInitialize, from_zero).error, ErrorCode::kNone);
  ASSERT_EQ(log.records.size(), 3u);
  EXPECT_FALSE(log.records[1].value);
}

TEST_F(ShareCoordinator, StalledAppend_RefusesUntilItEnds) {
  ask(Verb::kInitialize, from_zero);
  const Answer written = begin(Verb::kWrite, accepted(1));
  log.end_turn();
  const Answer waiting = begin(Verb::kWrite, accepted(2));
  log.pass(config.write_timeout);
  for (const Answer& one : {written, waiting, begin(Verb::kSummarize)})
    EXPECT_EQ(one->value().error, ErrorCode::kCoordinatorNotAvailable);
  log.end_append();
  EXPECT_EQ(ask(Verb::kRead, as_leader).state, accepted(1));
}

TEST_F(ShareCoordinator, ItsEnd_AnswersAll) {
  const Answer written = begin(Verb::kInitialize, from_zero);
  log.end_turn();
  const Answer waiting = begin(Verb::kSummarize);
  leader.reset();
  EXPECT_EQ(written->value().error, ErrorCode::kNotCoordinator);
  EXPECT_EQ(waiting->value().error, ErrorCode::kNotCoordinator);
  EXPECT_EQ(probe.keys.value(), 0);
}

TEST_F(ShareCoordinator, Idle_PrunesOnce_AndThenHasNoTimer) {
  log.batch_bytes = 8'000;
  for (int32_t partition = 0; partition < 500; ++partition) begin(Verb::kInitialize, from_zero, partition);
  ask(Verb::kWrite, accepted(4));
  log.pass(config.prune_interval);
  log.settle();
  EXPECT_EQ(log.high_watermark() - log.start, 500);
  EXPECT_EQ(log.replayed().at(key).state, accepted(4));
  EXPECT_LT(log.last().value.created, log.last().value.written);
  EXPECT_FALSE(log.has_timers());
  elect();
  EXPECT_FALSE(log.has_timers());
  EXPECT_EQ(probe.keys.value(), 500);
}

TEST_F(ShareCoordinator, WithARefreshInterval_WritesIdleStatesAgain) {
  config.refresh_interval = std::chrono::hours(1);
  ask(Verb::kInitialize, from_zero);
  for (int hour = 0; hour < 3; ++hour) {
    const Offset before = log.high_watermark();
    log.pass(*config.refresh_interval);
    log.settle();
    EXPECT_EQ(log.start, before);
    EXPECT_EQ(log.high_watermark(), before + 1);
  }
}

TEST_F(ShareCoordinator, Busy_KeepsItsLogShort) {
  config.most_spare_records = 20;
  ask(Verb::kInitialize, from_zero, 1);
  ask(Verb::kInitialize, from_zero);
  for (Offset offset = 0; offset < 200; ++offset) {
    ask(Verb::kWrite, accepted(offset));
    ASSERT_LE(log.high_watermark() - log.start, 30);
  }
  EXPECT_EQ(log.replayed().size(), 2u);
}

TEST_F(ShareCoordinator, KeysOfDeletedTopics_GetTombstones_AlsoFromTheNextCoordinator) {
  for (const bool is_running : {true, false}) {
    log.deleted.clear();
    ask(Verb::kInitialize, from_zero);
    log.deleted.insert(key.topic);
    is_running ? leader->forget_deleted_topics() : elect();
    log.settle();
    EXPECT_EQ(log.last().kind, StateRecord::Kind::kTombstone);
    EXPECT_EQ(probe.keys.value(), 0);
  }
}

// Random commands, failed appends, rounds and elections, against a model that takes one command at a time.
class ShareCoordinatorHistory : public ShareCoordinator {
 protected:
  ErrorCode expected_error(const Command& command) const {
    const auto known = model.find(command.key);
    const bool of_leader = command.verb == Verb::kRead || command.verb == Verb::kWrite;
    if (known == model.end()) return of_leader ? ErrorCode::kInvalidRequest : ErrorCode::kNone;
    if (of_leader && command.state.leader_epoch < known->second.leader_epoch)
      return ErrorCode::kFencedLeaderEpoch;
    const bool has_epoch = command.verb == Verb::kInitialize || command.verb == Verb::kWrite;
    return has_epoch && command.state.state_epoch < known->second.state_epoch ? ErrorCode::kFencedStateEpoch
                                                                              : ErrorCode::kNone;
  }

  static void write(State& state, const State& asked) {
    if (asked.start == state.start) state.finished = std::max(state.finished, asked.finished);
    if (asked.start > state.start) state.finished = asked.finished;
    state.start = std::max(state.start, asked.start);
    state.batches = slowly_combined(state.batches, asked.batches, state.start);
  }

  void follow(const Command& command, const Outcome& outcome) {
    if (is_retriable(outcome.error)) return;
    ASSERT_EQ(outcome.error, expected_error(command));
    if (outcome.error != ErrorCode::kNone) return;
    const State& asked = command.state;
    const bool is_known = model.contains(command.key);
    if (command.verb == Verb::kSummarize) {
      ASSERT_EQ(outcome.state.start, is_known ? model.at(command.key).start : kUndecided);
      return;
    }
    in_doubt.erase(command.key);
    if (command.verb == Verb::kDelete) return void(model.erase(command.key));
    State& state = model.try_emplace(command.key, as_leader).first->second;
    if (command.verb == Verb::kWrite) return write(state, asked);
    if (command.verb == Verb::kRead) {
      state.leader_epoch = asked.leader_epoch;
      ASSERT_EQ(outcome.state, state);
    } else if (!is_known || asked.state_epoch > state.state_epoch ||
               (asked.start != state.start && asked.start != kUndecided)) {
      state = {asked.state_epoch, state.leader_epoch, asked.start, asked.start == kUndecided ? -1 : 0};
    }
  }

  void send_any(Random& random) {
    const Verb verb = random.one_in(2) ? Verb::kWrite : static_cast<Verb>(below(random, 5));
    const Command command{verb, {key.group, key.topic, below(random, kKeys)}, any_state(random)};
    leader->handle(command, [this, command](const Outcome& outcome) { follow(command, outcome); });
  }

  void fail_append(bool is_stored) {
    for (const auto& record : log.under_way) in_doubt.insert(parse_key(record.key).value());
    log.end_append(ErrorCode::kNotEnoughReplicasAfterAppend, is_stored);
  }

  // A read that has failed may still fence.
  void expect_model_in_log() {
    auto stored = log.replayed();
    for (Key one = key; one.partition < kKeys; ++one.partition) {
      if (in_doubt.contains(one)) continue;
      ASSERT_EQ(stored.contains(one), model.contains(one));
      if (!model.contains(one)) continue;
      State& state = stored.at(one).state;
      state.leader_epoch = std::min(state.leader_epoch, model.at(one).leader_epoch);
      ASSERT_EQ(state, model.at(one));
    }
  }

  void elect_another() {
    elect();
    model.clear();
    in_doubt.clear();
    for (const auto& [one, stored] : log.replayed()) model.emplace(one, stored.state);
  }

  void TearDown() override { leader.reset(); }

  static constexpr int32_t kKeys = 5;
  std::map<Key, State> model;
  std::set<Key> in_doubt;
};

TEST_F(ShareCoordinatorHistory, AnswersAndLog_AgreeWithTheModel) {
  config.updates_per_snapshot = 4;
  config.most_spare_records = 10;
  log.batch_bytes = 4'000;
  for (uint64_t seed = 0; seed < 40 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Random random(seed);
    elect_another();
    for (int step = 0; step < 200 && !HasFailure(); ++step) {
      while (!random.one_in(3)) send_any(random);
      log.end_turn();
      while (random.one_in(2)) send_any(random);
      if (random.one_in(50)) elect_another();
      random.one_in(8) ? fail_append(random.one_in(2)) : log.end_append();
      if (random.one_in(30)) log.pass(config.prune_interval);
      expect_model_in_log();
    }
    log.settle();
    log.pass(config.prune_interval);
    log.settle();
    in_doubt.clear();
    expect_model_in_log();
  }
  EXPECT_GT(probe.prunes.value(), 100u);
}

}  // namespace
}  // namespace tributary::share::samples
