// Restores and hourly files of transactions whose markers the archive lacks. archive_sim mixes such losses.
#include "hourly_test.h"
#include "tributary/archive/object_checks.h"
#include "tributary/archive/restore_reader.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/batch_rewrite.h"

namespace tributary::archive {
namespace {

class LostMarkers : public test::HourlyTest {
 protected:
  using Bytes = std::vector<uint8_t>;
  using Index = std::vector<storage::AbortedTransaction>;
  static constexpr ProducerId kProducer{7};

  static Bytes record(Offset offset) {
    wire::BatchBuilder builder({.base_offset = offset,
                                .leader_epoch = LeaderEpoch{0},
                                .producer_id = kProducer,
                                .producer_epoch = 0,
                                .base_sequence = 0,
                                .transactional = true});
    builder.append(test::oclock(1) + offset, std::nullopt, as_bytes(fmt::format("<value {}>", offset)));
    return builder.build();
  }
  static Bytes marker(Offset offset, bool commits, int32_t epoch = 0) {
    Bytes batch = wire::end_txn_batch({kProducer, 0, commits, 0}, test::oclock(1) + offset);
    wire::stamp_base_offset(batch, offset);
    wire::stamp_leader_epoch(batch, LeaderEpoch{epoch});
    return batch;
  }
  void put(OffsetRange offsets, const std::vector<Bytes>& batches, const std::optional<Index>& index = {}) {
    Bytes all;
    for (const Bytes& batch : batches) all.insert(all.end(), batch.begin(), batch.end());
    const SegmentObject object = upload(topic_.partition(0), offsets, all);
    if (!index) return;
    EXPECT_TRUE(store_.put(topic_.partition(0).prefix() + object.txn_index_name(),
                           storage::encode_txn_index(*index)));
  }
  void begin_epoch(int32_t epoch, Offset start, int32_t previous = 0) {
    EXPECT_TRUE(
        store_epochs(store_, topic_.partition(0), {{LeaderEpoch{epoch}, {start, LeaderEpoch{previous}}}}));
  }
  // Goes on with a copy that has the record at offset 0. Returns what it gets, as in "1:abort 2:record".
  std::string restore(TimeSpan span = {}) {
    const storage::ActiveProducer open[] = {{kProducer, 0, 0, 0, 0, 0}};
    part_ = RestoreReader(store_, topic_.partition(0), span).read(1, open).value();
    std::string text;
    for (ByteView rest = part_.batches; !rest.empty();) {
      const wire::BatchView batch = wire::BatchView::parse(rest).value();
      rest = rest.subspan(batch.size());
      const char* end = control_type_of(batch) == wire::ControlType::kCommit ? "commit" : "abort";
      text += fmt::format("{}{}:{}", text.empty() ? "" : " ", batch.base_offset(),
                          batch.is_control() ? end : "record");
    }
    return text;
  }

  HourlyTopic topic_ = create();
  const Index aborted_{{kProducer, 0, 1, 2}};
  RestoreReader::Part part_;
};

TEST_F(LostMarkers, EmptyIndex_ProvesTheCommit) {
  put({0, 1}, {record(0)}, Index{});
  put({2, 4}, {record(2), marker(3, false)});
  EXPECT_EQ(restore(), "1:commit 2:record 3:abort");
  EXPECT_THAT(part_.in_doubt, testing::IsEmpty());
}

TEST_F(LostMarkers, WithoutAnIndex_TheTransactionIsInDoubt) {
  put({0, 1}, {record(0)});
  put({2, 4}, {record(2), marker(3, true)});
  EXPECT_EQ(restore(), "1:abort 2:record 3:commit");
  EXPECT_THAT(part_.in_doubt, testing::ElementsAre(0));
}

TEST_F(LostMarkers, MarkerThatCompactionHasRemoved_StillEndsItsTransaction) {
  put({0, 1}, {record(0)}, aborted_);
  put({1, 4}, {record(2), marker(3, true)});
  EXPECT_EQ(restore(), "1:abort 2:record 3:commit");
  EXPECT_THAT(part_.in_doubt, testing::IsEmpty());
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::ElementsAre(2));
}

TEST_F(LostMarkers, MarkerThatCompactionHasEmptied_GetsItsRecordBack) {
  Bytes emptied;
  const Bytes whole = marker(1, false);
  wire::write_empty_batch(wire::BatchView::parse(whole).value(), emptied);
  put({0, 1}, {record(0)}, aborted_);
  put({1, 4}, {emptied, record(2), marker(3, true)});
  EXPECT_EQ(restore(), "1:abort 2:record 3:commit");
  EXPECT_FALSE(std::ranges::search(part_.batches, emptied));
}

TEST_F(LostMarkers, CommittedOneThatTheArchiveHasInPart_IsCountedAsUnended) {
  put({0, 1}, {record(0)}, Index{});
  EXPECT_EQ(restore(), "");
  EXPECT_THAT(part_.in_doubt, testing::IsEmpty());
  EXPECT_EQ(part_.unended, 1);
}

TEST_F(LostMarkers, WithoutAnIndex_TheEndOfTheArchiveLeavesDoubt_ButASpanFindsItsMarker) {
  put({0, 1}, {record(0)});
  EXPECT_EQ(restore(), "");
  EXPECT_THAT(part_.in_doubt, testing::ElementsAre(0));
  put({1, 2}, {marker(1, true)});
  EXPECT_EQ(restore({0, test::oclock(1) + 1}), "1:commit");
  EXPECT_THAT(part_.in_doubt, testing::IsEmpty());
  EXPECT_EQ(part_.unended, 0);
}

TEST_F(LostMarkers, LostIndex_StopsHourlyFiles) {
  put({0, 1}, {record(0)});
  put({1, 2}, {marker(1, false)}, aborted_);
  const Status written = write(topic_, test::oclock(9));
  ASSERT_FALSE(written);
  EXPECT_EQ(written.error().code, Errc::kCorruption);
  EXPECT_THAT(rows(), testing::IsEmpty());
}

TEST_F(LostMarkers, CommitThatAnElectionHasCutOff_DoesNotCount) {
  put({0, 1}, {record(0)}, Index{});
  put({1, 2}, {record(1)}, Index{});
  put({2, 4}, {record(2), marker(3, true)});
  begin_epoch(1, 3);
  put({3, 4}, {marker(3, false, 1)}, Index{{kProducer, 0, 3, 4}});
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::IsEmpty());
}

TEST_F(LostMarkers, AbortByALeaderThatNeverHadTheRecords_Counts) {
  put({0, 1}, {record(0)}, Index{});
  put({1, 2}, {marker(1, true)});
  begin_epoch(1, 1);
  put({1, 2}, {marker(1, false, 1)});
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::IsEmpty());
}

TEST_F(LostMarkers, AbortThatOnlyTheNextLeaderHasArchived_Counts) {
  put({0, 1}, {record(0)}, Index{});
  begin_epoch(1, 1);
  put({1, 2}, {marker(1, false, 1)}, aborted_);
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::IsEmpty());
}

TEST_F(LostMarkers, AbortThatAnElectionHasCutOff_DoesNotCount) {
  put({0, 1}, {record(0)}, aborted_);
  begin_epoch(1, 1);
  put({1, 2}, {marker(1, true, 1)});
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::ElementsAre(0));
}

TEST_F(LostMarkers, CommitThatASecondElectionHasBroughtBack_Counts) {
  put({0, 1}, {record(0)}, aborted_);  // by the leader of epoch 1
  begin_epoch(1, 1);
  begin_epoch(2, 2);
  put({1, 2}, {marker(1, true)});
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::ElementsAre(0));
}

TEST_F(LostMarkers, CommitBehindAMissingOffset_DoesNotUndoAnAbort) {
  put({0, 1}, {record(0)}, aborted_);
  begin_epoch(1, 1);
  put({1, 4}, {record(2), marker(3, true, 1)});
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::ElementsAre(2));
}

TEST_F(LostMarkers, MarkerThatARestoreHasAdded_GivesNoRecordASecondRow) {
  put({0, 1}, {record(0)}, Index{});
  put({2, 4}, {record(2), marker(3, true)});
  ASSERT_TRUE(mark_absent(store_, topic_.partition(0), {1, 2}));
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  topic_ = create(topic_);
  put({0, 4}, {record(0), marker(1, true), record(2), marker(3, true)});
  ASSERT_TRUE(write(topic_, test::oclock(9)));
  EXPECT_THAT(rows(), testing::ElementsAre(0, 2));
}

}  // namespace
}  // namespace tributary::archive
