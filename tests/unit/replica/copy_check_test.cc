// What a damaged replica concludes from another replica's answers.
#include "tributary/replica/copy_check.h"

#include "unit/replica/partition_support.h"

namespace tributary::replica {
namespace {

// The own log has the offsets 0 to 3, in epoch 3.
class CopyCheckTest : public test::PartitionFixture {
 protected:
  using Kind = FetchAction::Kind;

  void fill(storage::LogConfig config = {}) {
    open(config);
    for (uint32_t slot = 0; slot < 4; ++slot) ASSERT_EQ(append(slot, Acks::kLeader), wire::ErrorCode::kNone);
    ASSERT_TRUE(partition_->flush());
  }
  static std::vector<uint8_t> batches_at(std::initializer_list<Offset> bases, int32_t epoch = 3) {
    std::vector<uint8_t> bytes;
    for (const Offset base : bases)
      std::ranges::copy(storage::test::make_batch({}, base, LeaderEpoch{epoch}), std::back_inserter(bytes));
    return bytes;
  }
  static FetchAction take(CopyCheck& check, const std::vector<uint8_t>& records) {
    wire::FetchResponse::PartitionData answer;
    answer.high_watermark = 4;
    answer.records = ByteView(records);
    return check.on_answer(answer);
  }
  bool differs(const std::vector<uint8_t>& records, CopyCheck::Range absent = {}) {
    CopyCheck check(partition_->log(), {0, 4}, absent);
    EXPECT_EQ(take(check, records).kind, Kind::kDone);
    return check.differs();
  }
};

TEST_F(CopyCheckTest, ResponseThatEndsWithinABatch_IsContinued) {
  fill();
  CopyCheck check(partition_->log(), {1, 4}, {});
  auto records = batches_at({1, 2});
  records.pop_back();
  EXPECT_EQ(take(check, records).kind, Kind::kFetch);
  EXPECT_EQ(check.position().offset, 2);
  EXPECT_EQ(take(check, batches_at({2, 3})).kind, Kind::kDone);
  EXPECT_FALSE(check.differs());
}

TEST_F(CopyCheckTest, DamagedBatchOrError_StopsAtItsOffset) {
  fill();
  CopyCheck check(partition_->log(), {0, 4}, {});
  auto records = batches_at({0, 1});
  records.back() ^= 1;
  EXPECT_EQ(take(check, records).kind, Kind::kStop);
  wire::FetchResponse::PartitionData refusal;
  refusal.error_code = wire::ErrorCode::kKafkaStorageError;
  const FetchAction action = check.on_answer(refusal);
  EXPECT_EQ(action.kind, Kind::kStop);
  EXPECT_EQ(action.offset, 1);
}

TEST_F(CopyCheckTest, RecordsThatOnlyThisReplicaHas_AreNoticed) {
  fill();
  EXPECT_TRUE(differs(batches_at({0, 3})));
  EXPECT_TRUE(differs(batches_at({0, 3}), {1, 2}));
  EXPECT_FALSE(differs(batches_at({0, 3}), {1, 3}));
  EXPECT_TRUE(differs(batches_at({0, 1, 2, 3}, 4)));
}

TEST_F(CopyCheckTest, CompactedTopic_MaySkipOffsets) {
  storage::LogConfig config;
  config.compact_policy = true;
  fill(config);
  EXPECT_FALSE(differs(batches_at({0, 3})));
}

}  // namespace
}  // namespace tributary::replica
