#include "tributary/quorum/observer.h"

#include <gtest/gtest.h>

#include "core/quorum/snapshot_writer.h"
#include "tributary/storage/memory_file_system.h"
#include "tributary/wire/record_batch.h"

namespace tributary::quorum {
namespace {

using wire::ErrorCode;

const Endpoint kFirst{"", "boot-1", 9093}, kSecond{"", "boot-2", 9093}, kLeader{"", "leader", 9094};

class Notes final : public Listener {
 public:
  Status on_snapshot(const SnapshotContent& snapshot) override {
    values.assign(1, "snapshot:");
    for (const ByteView value : snapshot.values) values.front() += as_text(value);
    return {};
  }
  Status on_commit(const CommittedBatch& batch) override {
    for (const ByteView value : batch.values) values.emplace_back(as_text(value));
    return {};
  }
  Status on_leader(LeaderAndEpoch) override { return {}; }
  std::vector<std::string> values;
};

std::vector<uint8_t> batch_of(Offset base, int32_t epoch, const std::vector<std::string>& values) {
  wire::BatchOptions options;
  options.base_offset = base;
  options.leader_epoch = LeaderEpoch{epoch};
  wire::BatchBuilder builder(options);
  for (const std::string& value : values) builder.append(1000, std::nullopt, as_bytes(value));
  return builder.build();
}

struct FetchAnswer {
  ErrorCode error = ErrorCode::kNone;
  Offset high_watermark = 0;
  int32_t leader = -1;
  int32_t epoch = -1;
  std::optional<Endpoint> leader_at = std::nullopt;
  OffsetAndEpoch snapshot{-1, LeaderEpoch{-1}};
  OffsetAndEpoch diverging{-1, LeaderEpoch{-1}};
  std::vector<uint8_t> records{};

  wire::FetchResponse response() const {
    wire::FetchResponse made;
    auto& partition = made.responses.emplace_back().partitions.emplace_back();
    partition.error_code = error;
    partition.high_watermark = high_watermark;
    partition.current_leader = {leader, epoch, {}};
    partition.snapshot_id = {snapshot.offset, raw(snapshot.epoch), {}};
    partition.diverging_epoch = {raw(diverging.epoch), diverging.offset, {}};
    partition.records = ByteView(records);
    if (leader_at) made.node_endpoints.push_back({leader, leader_at->host, leader_at->port, {}, {}});
    return made;
  }
};

class ObserverTest : public ::testing::Test {
 protected:
  ObserverTest() {
    EXPECT_TRUE(fs_.create_directories("/d"));
    EXPECT_TRUE(fs_.sync_directory("/"));
  }

  void open() {
    notes_ = {};
    ObserverOptions options;
    options.store = {.fs = &fs_, .log_dir = "/d", .now = 1000};
    options.self = NodeId{7};
    options.directory_id.bytes.fill(7);
    options.cluster_id = "cluster";
    options.bootstrap = {kFirst, kSecond};
    options.listener = "CONTROLLER";
    options.random = &random_;
    auto opened = open_observer(std::move(options), notes_);
    ASSERT_TRUE(opened) << opened.error().message;
    observer_ = std::move(*opened);
  }
  // Of a leader that is known, in epoch 3.
  void open_following() {
    open();
    ask();
    ASSERT_TRUE(
        tell({.error = ErrorCode::kFencedLeaderEpoch, .leader = 1, .epoch = 3, .leader_at = kLeader}));
  }

  Observer::OutgoingRequest ask() {
    now_ = std::max(now_, observer_->wake_time());
    auto question = observer_->next(now_);
    EXPECT_TRUE(question);
    return question.value_or(Observer::OutgoingRequest{});
  }
  wire::FetchRequest::FetchPartition ask_fetch() {
    const auto question = ask();
    const auto* request = std::get_if<wire::FetchRequest>(&question.request);
    EXPECT_NE(request, nullptr);
    return request != nullptr ? request->topics[0].partitions[0] : wire::FetchRequest::FetchPartition{};
  }
  wire::FetchSnapshotRequest::PartitionSnapshot ask_snapshot() {
    const auto question = ask();
    const auto* request = std::get_if<wire::FetchSnapshotRequest>(&question.request);
    EXPECT_NE(request, nullptr);
    return request != nullptr ? request->topics[0].partitions[0]
                              : wire::FetchSnapshotRequest::PartitionSnapshot{};
  }
  Status tell(const FetchAnswer& answer) { return observer_->on_answer(answer.response(), now_); }
  Status tell_chunk(ErrorCode error, const OffsetAndEpoch& id, int64_t position, std::string_view whole,
                    size_t length) {
    wire::FetchSnapshotResponse response;
    auto& part = response.topics.emplace_back().partitions.emplace_back();
    part.error_code = error;
    part.snapshot_id = {id.offset, raw(id.epoch), {}};
    part.size = static_cast<int64_t>(whole.size());
    part.position = position;
    part.unaligned_records = as_bytes(whole.substr(static_cast<size_t>(position), length));
    return observer_->on_answer(response, now_);
  }
  // The leader answers a fetch with a snapshot, which is asked for from its beginning.
  void begin_download(const OffsetAndEpoch& id) {
    EXPECT_EQ(ask_fetch().fetch_offset, observer_->end_offset());
    ASSERT_TRUE(tell({.snapshot = id}));
    EXPECT_EQ(ask_snapshot().position, 0);
  }
  void append(Offset base, int32_t epoch, std::vector<std::string> values, Offset high_watermark) {
    EXPECT_EQ(ask_fetch().fetch_offset, base);
    ASSERT_TRUE(tell({.high_watermark = high_watermark, .records = batch_of(base, epoch, values)}));
  }
  static std::string snapshot_of(const OffsetAndEpoch& end, const std::vector<std::string>& values) {
    storage::MemoryFileSystem fs;
    EXPECT_TRUE(fs.create_directories("/s"));
    EXPECT_TRUE(write_snapshot_file(fs, "/s", {end, 900, 950, {}}, [&](const auto& take) -> Status {
      for (const std::string& value : values) TRIBUTARY_TRY(take(as_bytes(value)));
      return {};
    }));
    const auto file = fs.open("/s/" + snapshot_name(end), storage::OpenMode::kRead);
    std::string bytes(*(*file)->size(), '\0');
    EXPECT_TRUE((*file)->read_at(0, MutableBytes(reinterpret_cast<uint8_t*>(bytes.data()), bytes.size()),
                                 storage::ReadMode::kBlocking));
    return bytes;
  }

  using Values = std::vector<std::string>;
  storage::MemoryFileSystem fs_;
  Random random_{1};
  Notes notes_;
  std::unique_ptr<Observer> observer_;
  int64_t now_ = 0;
};

TEST_F(ObserverTest, LeaderUnknown_AsksOneServerAfterAnotherAndThenTheLeaderItWasTold) {
  open();
  EXPECT_EQ(ask().to, kFirst);
  EXPECT_FALSE(observer_->next(now_)) << "one question at a time";
  observer_->on_failure(now_);
  EXPECT_FALSE(observer_->next(now_)) << "not at once after a failure";
  const auto question = ask();
  EXPECT_EQ(question.to, kSecond);
  const auto& request = std::get<wire::FetchRequest>(question.request);
  EXPECT_EQ(request.cluster_id, "cluster");
  EXPECT_EQ(request.replica_state.replica_id, 7);
  EXPECT_EQ(request.topics[0].partitions[0].current_leader_epoch, 0);
  EXPECT_EQ(request.topics[0].partitions[0].last_fetched_epoch, 0);
  ASSERT_TRUE(tell({.error = ErrorCode::kFencedLeaderEpoch, .leader = 1, .epoch = 3, .leader_at = kLeader}));
  ASSERT_TRUE(observer_->next(now_)) << "asked at once";
  EXPECT_EQ(observer_->leader_endpoint(), kLeader);
  EXPECT_EQ(observer_->leader().epoch, LeaderEpoch{3});
}

TEST_F(ObserverTest, Failures_WaitLongerEachTimeUpToASecond) {
  open();
  int64_t longest = 0;
  for (int i = 0; i < 12; ++i) {
    ask();
    observer_->on_failure(now_);
    longest = std::max(longest, observer_->wake_time() - now_);
    EXPECT_LE(observer_->wake_time() - now_, 1000);
    if (i == 0) EXPECT_LE(longest, 20);
  }
  EXPECT_GE(longest, 500);
}

TEST_F(ObserverTest, Records_AreShownOnlyOnceTheyAreCommitted) {
  open_following();
  append(0, 3, {"a", "b"}, 0);
  EXPECT_TRUE(notes_.values.empty());
  EXPECT_EQ(ask_fetch().fetch_offset, 2);
  ASSERT_TRUE(tell({.high_watermark = 2}));
  EXPECT_EQ(notes_.values, (Values{"a", "b"}));
  append(2, 3, {"c"}, 99);
  EXPECT_EQ(notes_.values, (Values{"a", "b", "c"}));
  EXPECT_EQ(observer_->high_watermark(), 3) << "never beyond what is here";
}

TEST_F(ObserverTest, Restart_GoesOnBehindItsLogAndShowsWhatIsCommitted) {
  open_following();
  append(0, 3, {"a", "b"}, 1);
  ASSERT_TRUE(observer_->close());
  open();
  EXPECT_TRUE(notes_.values.empty());
  const auto asked = ask_fetch();
  EXPECT_EQ(asked.fetch_offset, 2);
  EXPECT_EQ(asked.last_fetched_epoch, 3);
  EXPECT_EQ(asked.current_leader_epoch, 3) << "the epoch it had seen";
  ASSERT_TRUE(tell({.high_watermark = 2}));
  EXPECT_EQ(notes_.values, (Values{"a", "b"}));
}

TEST_F(ObserverTest, StaleObserver_FollowsNoOlderLeaderAndIsNotCaughtUpByItsOwnLog) {
  open_following();
  append(0, 3, {"a"}, 1);
  ASSERT_TRUE(observer_->close());
  open();
  EXPECT_FALSE(observer_->caught_up());
  const Endpoint deposed{"", "deposed", 9094};
  ask();
  ASSERT_TRUE(tell({.error = ErrorCode::kUnknownLeaderEpoch, .leader = 2, .epoch = 2, .leader_at = deposed}));
  EXPECT_NE(ask().to, deposed);
  ASSERT_TRUE(tell({.error = ErrorCode::kFencedLeaderEpoch, .leader = 1, .epoch = 5, .leader_at = kLeader}));
  append(1, 4, {"b"}, 3);
  EXPECT_FALSE(observer_->caught_up()) << "one committed record is missing";
  append(2, 5, {"c"}, 3);
  EXPECT_TRUE(observer_->caught_up());
  EXPECT_EQ(notes_.values, (Values{"a", "b", "c"}));
}

TEST_F(ObserverTest, PowerCut_LosesAtMostWhatTheLeaderSendsAgain) {
  open_following();
  append(0, 3, {"a", "b"}, 2);
  fs_.crash(random_);
  open();
  const Offset from = ask_fetch().fetch_offset;
  ASSERT_TRUE(from == 0 || from == 2);
  ASSERT_TRUE(tell(
      {.high_watermark = 2, .records = from == 0 ? batch_of(0, 3, {"a", "b"}) : std::vector<uint8_t>{}}));
  EXPECT_EQ(notes_.values, (Values{"a", "b"}));
}

TEST_F(ObserverTest, Divergence_TruncatesAndFetchesFromThere) {
  open_following();
  append(0, 2, {"a"}, 1);
  append(1, 3, {"lost"}, 1);
  ask();
  ASSERT_TRUE(tell({.leader = 2, .epoch = 4, .leader_at = kSecond, .diverging = {1, LeaderEpoch{2}}}));
  const auto asked = ask_fetch();
  EXPECT_EQ(asked.fetch_offset, 1);
  EXPECT_EQ(asked.last_fetched_epoch, 2);
  EXPECT_EQ(asked.current_leader_epoch, 4);
  ASSERT_TRUE(tell({.high_watermark = 2, .records = batch_of(1, 4, {"kept"})}));
  EXPECT_EQ(notes_.values, (Values{"a", "kept"}));
}

TEST_F(ObserverTest, Divergence_BelowWhatWasCommitted_IsTheEnd) {
  open_following();
  append(0, 2, {"a", "b"}, 2);
  ask();
  const Status told = tell({.leader = 2, .epoch = 4, .leader_at = kSecond, .diverging = {1, LeaderEpoch{1}}});
  ASSERT_FALSE(told);
  EXPECT_EQ(told.error().code, Errc::kCorruption);
}

TEST_F(ObserverTest, Divergence_BelowWhatAnEarlierProcessKnewAsCommitted_IsTheEnd) {
  open_following();
  append(0, 2, {"a", "b"}, 2);
  open();
  ask();
  const Status told = tell({.leader = 2, .epoch = 4, .leader_at = kSecond, .diverging = {0, LeaderEpoch{1}}});
  ASSERT_FALSE(told);
  EXPECT_THAT(told.error().message, testing::HasSubstr("rebuild the quorum on a broker"));
  EXPECT_EQ(observer_->end_offset(), 2);
}

TEST_F(ObserverTest, BatchesThatDoNotFollow_AreNotTaken) {
  open_following();
  append(0, 3, {"a"}, 1);
  std::vector<uint8_t> damaged = batch_of(1, 3, {"x"});
  damaged.back() ^= 1;
  for (const auto& records : {batch_of(2, 3, {"gap"}), batch_of(0, 3, {"again"}), batch_of(1, 9, {"future"}),
                              damaged, std::vector<uint8_t>(100, 0)}) {
    EXPECT_EQ(ask_fetch().fetch_offset, 1);
    ASSERT_TRUE(tell({.high_watermark = 9, .records = records}));
    EXPECT_FALSE(observer_->take_fault().empty());
  }
  append(1, 3, {"b"}, 2);
  EXPECT_EQ(notes_.values, (Values{"a", "b"}));
}

TEST_F(ObserverTest, OtherRecordsInTheSameEpoch_AreTheEnd) {
  open_following();
  append(0, 3, {"a"}, 1);
  ask_fetch();
  const Status told = tell({.high_watermark = 9, .records = batch_of(0, 3, {"x", "y"})});
  ASSERT_FALSE(told);
  EXPECT_THAT(told.error().message, testing::HasSubstr("is missing committed metadata"));
}

TEST_F(ObserverTest, AnotherCluster_IsTheEnd) {
  open();
  ask();
  wire::FetchResponse response;
  response.error_code = ErrorCode::kInconsistentClusterId;
  const Status told = observer_->on_answer(response, now_);
  ASSERT_FALSE(told);
  EXPECT_EQ(told.error().code, Errc::kUnsupported);
}

TEST_F(ObserverTest, LeaderGone_IsSoughtAmongTheServers) {
  open_following();
  EXPECT_EQ(ask().to, kLeader);
  ASSERT_TRUE(tell({.error = ErrorCode::kNotLeaderOrFollower, .leader = -1, .epoch = 4}));
  EXPECT_NE(ask().to, kLeader);
  ASSERT_TRUE(tell({.error = ErrorCode::kUnknownLeaderEpoch}));
  EXPECT_NE(ask().to, kLeader);
  ASSERT_TRUE(tell({.error = ErrorCode::kFencedLeaderEpoch, .leader = 2, .epoch = 5, .leader_at = kSecond}));
  EXPECT_EQ(ask().to, kSecond);
}

TEST_F(ObserverTest, Snapshot_IsFetchedInChunksAndTakesThePlaceOfTheLog) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x", "y"});
  open_following();
  append(0, 1, {"old"}, 1);
  begin_download(id);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, 10));
  EXPECT_EQ(ask_snapshot().position, 10);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 10, whole, whole.size()));
  EXPECT_EQ(notes_.values, (Values{"snapshot:xy"}));
  EXPECT_EQ(observer_->high_watermark(), 50);
  const auto asked = ask_fetch();
  EXPECT_EQ(asked.fetch_offset, 50);
  EXPECT_EQ(asked.last_fetched_epoch, 2);
  ASSERT_TRUE(tell({.high_watermark = 51, .records = batch_of(50, 3, {"next"})}));
  EXPECT_EQ(notes_.values, (Values{"snapshot:xy", "next"}));
  ASSERT_TRUE(observer_->close());
  open();
  EXPECT_EQ(notes_.values, (Values{"snapshot:xy"})) << "of the file it kept";
}

TEST_F(ObserverTest, Snapshot_DamagedOnTheWay_IsFetchedAgain) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x", "y"});
  open_following();
  ask();
  ASSERT_TRUE(tell({.snapshot = id}));
  std::string damaged = whole;
  damaged[whole.size() / 2] ^= 1;
  ask_snapshot();
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, damaged, damaged.size()));
  EXPECT_FALSE(observer_->take_fault().empty());
  EXPECT_TRUE(notes_.values.empty());
  begin_download(id);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, whole.size()));
  EXPECT_EQ(notes_.values, (Values{"snapshot:xy"}));
}

TEST_F(ObserverTest, Snapshot_GoneOrOutOfOrder_IsGivenUpForAFetch) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x"});
  open_following();
  for (const bool gone : {true, false}) {
    begin_download(id);
    ASSERT_TRUE(gone ? tell_chunk(ErrorCode::kSnapshotNotFound, id, 0, whole, 0)
                     : tell_chunk(ErrorCode::kNone, id, 5, whole, 9));
    EXPECT_EQ(ask_fetch().fetch_offset, 0);
    ASSERT_TRUE(tell({}));
  }
}

TEST_F(ObserverTest, Snapshot_AnswerLost_IsGoneOnWithFromTheSameServer) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x", "y"});
  open_following();
  begin_download(id);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, 10));
  for (int lost = 0; lost < 5; ++lost) {
    const auto asked = ask();
    EXPECT_EQ(asked.to.port, kLeader.port);
    EXPECT_EQ(std::get<wire::FetchSnapshotRequest>(asked.request).topics[0].partitions[0].position, 10);
    observer_->on_failure(now_);
  }
  EXPECT_EQ(ask_snapshot().position, 10);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 10, whole, 10));
  for (int lost = 0; lost < 6; ++lost) {
    EXPECT_EQ(ask_snapshot().position, 20);
    observer_->on_failure(now_);
  }
  EXPECT_EQ(ask_fetch().fetch_offset, 0) << "of others, from the beginning";
}

TEST_F(ObserverTest, Snapshot_ForWhichThereIsNoSpace_IsTriedAgain) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x"});
  open_following();
  begin_download(id);
  fs_.limit_space(fs_.used_space());
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, whole.size()));
  EXPECT_FALSE(observer_->take_fault().empty());
  fs_.limit_space(UINT64_MAX);
  begin_download(id);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, whole.size()));
  EXPECT_EQ(notes_.values, (Values{"snapshot:x"}));
}

TEST_F(ObserverTest, OnlySnapshotDamagedOnTheDisk_IsSetAsideAndFetchedAnew) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x"});
  open_following();
  begin_download(id);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, whole.size()));
  ASSERT_TRUE(observer_->close());
  ASSERT_TRUE(fs_.flip_bit("/d/__cluster_metadata-0/" + snapshot_name(id), whole.size() / 2, 1));
  open();
  EXPECT_TRUE(notes_.values.empty());
  EXPECT_NE(observer_->take_fault().find("-stray"), std::string::npos);
  EXPECT_EQ(ask_fetch().fetch_offset, 0);
  const auto entries = fs_.list("/d");
  ASSERT_TRUE(entries);
  EXPECT_EQ(entries->size(), 2u);
}

TEST_F(ObserverTest, CrashInADownload_NothingOfItStays) {
  const OffsetAndEpoch id{50, LeaderEpoch{2}};
  const std::string whole = snapshot_of(id, {"x"});
  open_following();
  begin_download(id);
  ASSERT_TRUE(tell_chunk(ErrorCode::kNone, id, 0, whole, 20));
  fs_.crash(random_);
  open();
  EXPECT_TRUE(notes_.values.empty());
  EXPECT_EQ(ask_fetch().fetch_offset, 0);
}

}  // namespace
}  // namespace tributary::quorum
