#include "tributary/link/position.h"

#include <gtest/gtest.h>

#include "tributary/wire/writer.h"

namespace tributary::link {
namespace {

PositionBatch example() {
  PositionBatch position{6, 0xfeedf00d, {}};
  SourcePosition source;
  source.source = {"cluster-a", "bids", Uuid{}, 3};
  source.source.topic_id.bytes.fill(7);
  source.first = 1'000;
  source.next = 2'000;
  source.epoch = LeaderEpoch{4};
  source.filter = 0xdeadbeef;
  source.kept = {{1'000, 1}, {1'500, 3}, {1'999, 1}};
  source.origins = {"cluster-y", "cluster-z"};
  position.sources.push_back(source);
  source.source.partition = 4;
  source.kept = {{1'001, 1}};
  position.sources.push_back(source);
  source.source.partition = 5;
  source.kept = {};
  source.done_until = 1'700'000'000'000;
  source.omitted = {.lost_offsets = 7, .older_than = 1'600'000'000'000, .older_until = 1'500};
  source.omitted.forks = {{2, 900}, {3, 700}};
  source.witnesses = {{3, LeaderEpoch{1}, 1'600'000'000'000, 1'600'000'000'009}};
  position.sources.push_back(source);
  return position;
}

Result<std::optional<PositionBatch>> decoded(const std::vector<uint8_t>& bytes) {
  return decode_position(*wire::BatchView::parse(bytes));
}

TEST(LinkPosition, Written_ReadsBack) {
  const auto bytes = encode_position(example(), 77, LeaderEpoch{2}, 5);
  const auto batch = wire::BatchView::parse(bytes);
  ASSERT_TRUE(batch);
  EXPECT_TRUE(batch->crc_matches());
  EXPECT_TRUE(batch->is_control());
  EXPECT_FALSE(batch->has_producer());
  EXPECT_EQ(batch->base_offset(), 77);
  EXPECT_EQ(batch->record_count(), 1);
  EXPECT_EQ(decoded(bytes), example());
}

TEST(LinkPosition, KeyHasFourBytes_AsSomeClientsInsist) {
  const auto bytes = encode_position(example(), 0, LeaderEpoch{2}, 5);
  wire::RecordIterator records(wire::BatchView::parse(bytes)->payload(), 1);
  const auto record = records.next();
  ASSERT_TRUE(record && record->key);
  EXPECT_EQ(std::vector<uint8_t>(record->key->begin(), record->key->end()),
            (std::vector<uint8_t>{0, 0, 0x03, 0xe8}));
}

TEST(LinkPosition, OtherBatches_AreNone) {
  wire::BatchBuilder plain({});
  plain.append(1, std::nullopt, std::nullopt);
  EXPECT_EQ(decoded(plain.build()), std::nullopt);
  wire::BatchBuilder other({.control = true});
  const std::array<uint8_t, 4> key{0, 0, 0, 100};
  other.append(1, ByteView(key), std::nullopt);
  EXPECT_EQ(decoded(other.build()), std::nullopt);
  wire::BatchBuilder empty({.control = true});
  empty.append(1, std::nullopt, std::nullopt);
  EXPECT_EQ(decoded(empty.build()), std::nullopt);
}

TEST(LinkPosition, WhatItSaysOfKeptRecords_HasToAddUp) {
  auto position = example();
  position.data_records = 5;
  EXPECT_EQ(decoded(encode_position(position, 0, LeaderEpoch{2}, 5)).error().code, Errc::kCorruption);
  position = example();
  position.sources[0].kept.back() = {1'999, 2};
  position.data_records = 7;
  EXPECT_EQ(decoded(encode_position(position, 0, LeaderEpoch{2}, 5)).error().code, Errc::kCorruption)
      << "beyond its range";
  position = example();
  position.sources[0].next = 999;
  EXPECT_FALSE(decoded(encode_position(position, 0, LeaderEpoch{2}, 5)));
}

TEST(LinkPosition, CutShort_IsMalformed) {
  const auto whole = encode_position(example(), 0, LeaderEpoch{2}, 5);
  wire::RecordIterator records(wire::BatchView::parse(whole)->payload(), 1);
  const auto record = records.next();
  for (size_t size = 0; size < record->value->size(); ++size) {
    wire::BatchBuilder builder({.control = true});
    builder.append(5, record->key, record->value->first(size));
    EXPECT_FALSE(decoded(builder.build())) << size;
  }
}

TEST(LinkPosition, TheBatchItSpeaksOf_IsKnownBySizeAndChecksum) {
  wire::BatchBuilder builder({.base_offset = 9});
  for (int i = 0; i < 3; ++i) builder.append(i, std::nullopt, std::nullopt);
  const auto data = builder.build();
  const auto view = wire::BatchView::parse(data);
  PositionBatch position;
  position.data_records = 3;
  position.data_crc = view->stored_crc();
  EXPECT_TRUE(position.speaks_of(*view));
  position.data_crc ^= 1;
  EXPECT_FALSE(position.speaks_of(*view));
  position.data_crc ^= 1;
  position.data_records = 2;
  EXPECT_FALSE(position.speaks_of(*view));
}

}  // namespace
}  // namespace tributary::link
