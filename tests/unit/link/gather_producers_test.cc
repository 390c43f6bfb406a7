// Records that a recovery sets aside and puts back keep their producers, whenever the leader changes.
#include "gather_support.h"

namespace tributary::link {
namespace {

class GatherProducersTest : public test::GatherFixture {
 protected:
  static std::vector<uint8_t> batch(std::string_view keys, int producer, int32_t sequence,
                                    bool transactional = false) {
    return test::batch_of(keys, {.producer_id = ProducerId{producer},
                                 .producer_epoch = 0,
                                 .base_sequence = sequence,
                                 .transactional = transactional});
  }
  void copy_as_new_leader() {
    FlowDefinition flow;
    flow.replay = {
        .topic_id = {}, .offsets = {{0, {0, source_.log().end_offset()}}}, .times = {}, .placement = {}};
    lead();
    GatherSource& target = add("t", flow);
    target.know({.start = {}, .rewind = {}, .origins = {}, .keeps_producers = true});
    catch_up(source_, target, 1);
    EXPECT_EQ(target.state(), GatherState::kDone);
  }
  // The batches of records, without the offsets and leader epochs that a copy changes.
  static std::vector<uint32_t> checksums(storage::Log& of) {
    std::vector<uint32_t> all;
    const auto read = storage::test::read_from(of, 0);
    for (ByteView rest = read->bytes; const auto one = wire::BatchView::parse(rest);
         rest = rest.subspan(one->size()))
      if (!one->is_control()) all.push_back(one->stored_crc());
    return all;
  }
  test::Texts committed_keys() {
    const auto read =
        storage::test::read(log(), {0, 1 << 20, storage::Isolation::kCommitted, true}, log().end_offset());
    wire::FetchResponse::PartitionData answer;
    for (const auto& one : read->aborted)
      answer.aborted_transactions->push_back({raw(one.producer_id), one.first_offset, {}});
    AbortedRecords aborted(answer);
    test::Texts all;
    for (ByteView rest = read->bytes; const auto one = wire::BatchView::parse(rest);
         rest = rest.subspan(one->size()))
      if (!aborted.drop(*one) && !one->is_control())
        std::ranges::copy(keys_of(*one), std::back_inserter(all));
    return all;
  }

  test::Source source_;
};

TEST_F(GatherProducersTest, TruncatedAtAnyOffset_EndsWithTheSameBatchesAndProducers) {
  source_.append(batch("a b", 1, 0));
  source_.append(batch("aborted", 2, 0, true));
  source_.append(batch("c", 3, 0, true));
  source_.mark(2, true);
  source_.mark(3, false);
  source_.append(batch("d", 2, 1, true));
  source_.append(batch("e f", 1, 2));
  source_.mark(2, false);
  copy_as_new_leader();
  for (Offset end = log().end_offset() - 1; end >= 0; --end) {
    SCOPED_TRACE(end);
    start({});
    copy_as_new_leader();
    gather_.reset();
    truncate_as_follower(LeaderEpoch{10}, end);
    lead_again(LeaderEpoch{11});
    copy_as_new_leader();
    EXPECT_EQ(checksums(log()), checksums(source_.log()));
    EXPECT_THAT(committed_keys(), testing::ElementsAre("a", "b", "c", "d", "e", "f"));
    EXPECT_EQ(log().find_producer(ProducerId{1})->last_sequence, 3);
    EXPECT_FALSE(log().oldest_open_transaction());
  }
}

TEST_F(GatherProducersTest, CompactedBatch_KeepsItsLastSequenceNumber) {
  wire::BatchBuilder builder({.producer_id = ProducerId{1}, .producer_epoch = 0, .base_sequence = 0});
  builder.append(test::kNow, as_bytes("a"), as_bytes("v"), {}, 4);
  std::vector<uint8_t> compacted = builder.build();
  wire::stamp_leader_epoch(compacted, LeaderEpoch{5});
  ASSERT_TRUE(source_.log().append_as_follower(compacted) && source_.log().write_staged());
  source_.append(batch("b", 2, 0));
  copy_as_new_leader();
  gather_.reset();
  truncate_as_follower(LeaderEpoch{10}, log().end_offset() - 3);  // directly after the compacted batch
  lead_again(LeaderEpoch{11});
  copy_as_new_leader();
  EXPECT_THAT(keys(), testing::ElementsAre("a", "b"));
  EXPECT_EQ(log().find_producer(ProducerId{1})->last_sequence, 4);
}

TEST_F(GatherProducersTest, TargetWithOtherSettings_DoesNotChangeTheBatch) {
  storage::LogConfig config;
  config.timestamp_type = wire::TimestampType::kLogAppendTime;
  config.codec = wire::Codec::kZstd;
  config.max_message_bytes = 70;
  start(config);
  source_.append(batch("a b c", 1, 0));
  copy_as_new_leader();
  EXPECT_EQ(checksums(log()), checksums(source_.log()));
}

}  // namespace
}  // namespace tributary::link
