// A node that is the only voter of its quorum.
#include <gtest/gtest.h>

#include "tributary/quorum/raft_node.h"
#include "tributary/storage/memory_file_system.h"

namespace tributary::quorum {
namespace {

// VoterNotes what it is given, as text.
class VoterNotes final : public Listener {
 public:
  Status on_snapshot(const SnapshotContent& snapshot) override {
    values.clear();
    from_snapshot = true;
    for (const ByteView value : snapshot.values) values.emplace_back(as_text(value));
    return {};
  }
  Status on_commit(const CommittedBatch& batch) override {
    for (const ByteView value : batch.values) values.emplace_back(as_text(value));
    last_offset = batch.last_offset;
    return {};
  }
  Status on_leader(LeaderAndEpoch now) override {
    leader = now;
    return {};
  }

  std::vector<std::string> values;
  bool from_snapshot = false;
  Offset last_offset = -1;
  LeaderAndEpoch leader;
};

class QuorumOfOne : public ::testing::Test {
 protected:
  QuorumOfOne() {
    EXPECT_TRUE(fs_.create_directories("/d"));
    EXPECT_TRUE(fs_.sync_directory("/"));
    self_.id = NodeId{1};
    self_.directory_id.bytes.fill(1);
    self_.endpoints = {{"CONTROLLER", "localhost", 9093}};
  }

  Result<std::unique_ptr<RaftNode>> open() {
    notes_ = VoterNotes();
    RaftOptions options;
    options.store.fs = &fs_;
    options.store.log_dir = "/d";
    options.store.now = 1000;
    options.store.max_retention_bytes = retention_;
    options.store.segment_bytes = segment_bytes_;
    options.self = self_;
    options.founders = {self_};
    options.listener = "CONTROLLER";
    options.random = &random_;
    return open_raft_node(std::move(options), {1, 1000}, notes_);
  }

  static Result<Offset> append(Quorum& quorum, std::vector<std::string> texts) {
    std::vector<ByteView> values;
    for (const std::string& text : texts) values.push_back(as_bytes(text));
    return quorum.append(values, 2000);
  }

  static Status snapshot(Quorum& quorum, const std::vector<std::string>& values) {
    return quorum.write_snapshot({quorum.high_watermark(), quorum.leader().epoch}, 1500, 2000,
                                 [&](const auto& take) -> Status {
                                   for (const std::string& value : values)
                                     TRIBUTARY_TRY(take(as_bytes(value)));
                                   return {};
                                 });
  }

  storage::MemoryFileSystem fs_;
  Random random_{1};
  Voter self_;
  VoterNotes notes_;
  int64_t retention_ = 100 << 20;
  int64_t segment_bytes_ = 1 << 30;
};

TEST_F(QuorumOfOne, EachStart_IsANewEpochOfThisNode) {
  for (int32_t epoch = 1; epoch <= 3; ++epoch) {
    auto quorum = open();
    ASSERT_TRUE(quorum) << quorum.error().message;
    EXPECT_EQ(notes_.leader.leader, NodeId{1});
    EXPECT_EQ(notes_.leader.epoch, LeaderEpoch{epoch});
    fs_.kill();
  }
}

TEST_F(QuorumOfOne, Appended_IsCommittedAndComesBack) {
  auto quorum = open();
  ASSERT_TRUE(quorum);
  const auto last = append(**quorum, {"a", "b"});
  ASSERT_TRUE(last);
  EXPECT_EQ(notes_.last_offset, *last);
  EXPECT_EQ((*quorum)->high_watermark(), *last + 1);
  Random random(1);
  fs_.crash(random);
  ASSERT_TRUE(open());
  EXPECT_EQ(notes_.values, (std::vector<std::string>{"a", "b"}));
  EXPECT_FALSE(notes_.from_snapshot);
}

TEST_F(QuorumOfOne, SnapshotAndTail_ComeBackInOrder) {
  auto quorum = open();
  ASSERT_TRUE(quorum);
  ASSERT_TRUE(append(**quorum, {"a", "b"}));
  ASSERT_TRUE(snapshot(**quorum, {"ab"}));
  ASSERT_TRUE(append(**quorum, {"c"}));
  fs_.kill();
  ASSERT_TRUE(open());
  EXPECT_TRUE(notes_.from_snapshot);
  EXPECT_EQ(notes_.values, (std::vector<std::string>{"ab", "c"}));
}

TEST_F(QuorumOfOne, LogLostBehindASnapshot_GoesOnFromIt) {
  auto quorum = open();
  ASSERT_TRUE(quorum);
  ASSERT_TRUE(append(**quorum, {"a", "b"}));
  ASSERT_TRUE(snapshot(**quorum, {"ab"}));
  const Offset end = (*quorum)->high_watermark();
  fs_.kill();
  ASSERT_TRUE(fs_.remove("/d/__cluster_metadata-0/00000000000000000000.log"));
  quorum = open();
  ASSERT_TRUE(quorum) << quorum.error().message;
  EXPECT_EQ(notes_.values, std::vector<std::string>{"ab"});
  EXPECT_EQ((*quorum)->high_watermark(), end + 1);
  EXPECT_GT(raw(notes_.leader.epoch), 1);
}

TEST_F(QuorumOfOne, TooLargeOrEmptyBatch_IsRefused) {
  auto quorum = open();
  ASSERT_TRUE(quorum);
  EXPECT_EQ(append(**quorum, {std::string(kMaxBatchBytes, 'x')}).error().code, Errc::kTooLarge);
  EXPECT_FALSE(append(**quorum, {}));
  EXPECT_TRUE(append(**quorum, {"small"}));
}

TEST_F(QuorumOfOne, FailedWrite_IsNotCommitted) {
  auto quorum = open();
  ASSERT_TRUE(quorum);
  fs_.fail_operations(fs_.operations(), 1, Errc::kNoSpace);
  EXPECT_FALSE(append(**quorum, {"lost"}));
  EXPECT_TRUE(notes_.values.empty());
  fs_.fail_operations(0, 0, Errc::kIo);
  ASSERT_TRUE(append(**quorum, {"kept"}));
  EXPECT_EQ(notes_.values, std::vector<std::string>{"kept"});
}

TEST_F(QuorumOfOne, OtherDirectoryId_IsRefused) {
  ASSERT_TRUE(open());
  fs_.kill();
  self_.directory_id.bytes.fill(2);
  const auto quorum = open();
  ASSERT_FALSE(quorum);
  EXPECT_EQ(quorum.error().code, Errc::kUnsupported);
}

TEST_F(QuorumOfOne, MovedEndpoint_IsWrittenToTheVoterSet) {
  ASSERT_TRUE(open());
  fs_.kill();
  self_.endpoints[0].port = 9999;
  const auto moved = open();
  ASSERT_TRUE(moved);
  EXPECT_EQ((*moved)->describe(0).nodes.at(0).endpoints.at(0).port, 9999);
}

TEST_F(QuorumOfOne, OverTheLimit_KeepsTheNewestSnapshotOnly) {
  retention_ = 0;
  auto quorum = open();
  ASSERT_TRUE(quorum);
  for (const char* value : {"a", "b", "c"}) {
    ASSERT_TRUE(append(**quorum, {value}));
    ASSERT_TRUE(snapshot(**quorum, {value}));
  }
  ASSERT_TRUE((*quorum)->clean(3000));
  size_t count = 0;
  const auto listing = fs_.list("/d/__cluster_metadata-0");
  for (const auto& file : *listing) count += file.name.ends_with(".checkpoint") ? 1 : 0;
  EXPECT_EQ(count, 1u);
  fs_.kill();
  ASSERT_TRUE(open());
  EXPECT_EQ(notes_.values, std::vector<std::string>{"c"});
}

TEST_F(QuorumOfOne, SnapshotLostThatTheLogGoesOnFrom_IsRefused) {
  retention_ = 0;
  segment_bytes_ = 200;
  auto quorum = open();
  ASSERT_TRUE(quorum);
  for (const char* value : {"a", "b", "c", "d"}) {
    ASSERT_TRUE(append(**quorum, {value}));
    ASSERT_TRUE(snapshot(**quorum, {value}));
  }
  ASSERT_TRUE((*quorum)->clean(3000));
  fs_.kill();
  const auto listing = fs_.list("/d/__cluster_metadata-0");
  for (const auto& file : *listing) {
    if (file.name.ends_with(".checkpoint")) {
      ASSERT_TRUE(fs_.remove("/d/__cluster_metadata-0/" + file.name));
    }
  }
  quorum = open();
  ASSERT_FALSE(quorum);
  EXPECT_EQ(quorum.error().code, Errc::kCorruption);
  EXPECT_NE(quorum.error().message.find("no snapshot covers the records before that"), std::string::npos);
}

class DamagedLog : public QuorumOfOne {
 protected:
  const std::string path_ = "/d/__cluster_metadata-0/00000000000000000000.log";

  void write_records() {
    auto quorum = open();
    ASSERT_TRUE(quorum);
    for (const char* value : {"first", "second", "third"}) ASSERT_TRUE(append(**quorum, {value}));
    fs_.kill();
  }
  void change(std::string_view from, std::string_view to) {
    std::string bytes = storage::read_file(fs_, path_).value();
    bytes.replace(bytes.find(from), from.size(), to);
    ASSERT_TRUE(storage::write_file_atomically(fs_, path_, bytes));
  }
};

TEST_F(DamagedLog, RecordsAfterTheDamage_AreKeptAndTheStartIsRefused) {
  write_records();
  change("second", "sXcond");
  const std::string before = storage::read_file(fs_, path_).value();
  const auto refused = open();
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Errc::kCorruption);
  EXPECT_NE(refused.error().message.find(path_ + " is corrupt at byte "), std::string::npos);
  EXPECT_EQ(storage::read_file(fs_, path_).value(), before);
  change("sXcond", "second");
  ASSERT_TRUE(open());
  EXPECT_EQ(notes_.values, (std::vector<std::string>{"first", "second", "third"}));
}

// The sector that was not written has only the first seven bytes of a batch: most of its offset.
TEST_F(DamagedLog, WriteInterruptedWithinAnOffset_IsCutOff) {
  constexpr size_t kSector = 512, kLost = 7;
  size_t records = 0, end = 0;
  {
    auto quorum = open();
    ASSERT_TRUE(quorum);
    for (; records < 256 || (end + kLost) % kSector != 0; ++records) {
      ASSERT_LT(records, 2 * kSector);
      ASSERT_TRUE(append(**quorum, {"x"}));
      end = storage::read_file(fs_, path_).value().size();
    }
    for (const char* value : {"torn", "intact"}) ASSERT_TRUE(append(**quorum, {value}));
    fs_.kill();
  }
  std::string bytes = storage::read_file(fs_, path_).value();
  bytes.replace(end, kLost, kLost, '\0');
  ASSERT_TRUE(storage::write_file_atomically(fs_, path_, bytes));
  const auto quorum = open();
  ASSERT_TRUE(quorum) << quorum.error().message;
  EXPECT_EQ(notes_.values.size(), records);
}

TEST_F(DamagedLog, InterruptedWrite_IsCutOffAndTold) {
  write_records();
  std::string bytes = storage::read_file(fs_, path_).value();
  bytes.resize(bytes.size() - 1);
  ASSERT_TRUE(storage::write_file_atomically(fs_, path_, bytes));
  auto quorum = open();
  ASSERT_TRUE(quorum);
  EXPECT_EQ(notes_.values, (std::vector<std::string>{"first", "second"}));
  EXPECT_NE((*quorum)->take_fault().find("removed an interrupted write of "), std::string::npos);
}

}  // namespace
}  // namespace tributary::quorum
