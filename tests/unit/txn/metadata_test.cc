#include "tributary/txn/metadata.h"

#include <gtest/gtest.h>

#include "tributary/base/hex.h"
#include "tributary/base/random.h"

namespace tributary::txn {
namespace {

// The bytes are from tests/golden/java/TransactionRecords.java.
void expect_as_kafka(Metadata metadata, std::string_view hex) {
  metadata.producer = {ProducerId{7}, 3};
  metadata.timeout_ms = 60'000;
  metadata.started = 1'000;
  metadata.updated = 2'000;
  const coordinator::Record record = to_record("pay", metadata, metadata.client_version);
  EXPECT_EQ(to_hex(as_text(record.key)), "00000003706179");
  EXPECT_EQ(to_hex(as_text(*record.value)), hex);
  EXPECT_EQ(parse_value(as_bytes(*from_hex(hex))).value(), metadata);
}

Metadata any_metadata(Random& random) {
  const auto number = [&] { return static_cast<int64_t>(random.next() >> (1 + random.below(63))); };
  Metadata metadata{.producer = {ProducerId{number()}, static_cast<int16_t>(random.below(1 << 15))},
                    .previous_id = ProducerId{number() - 1},
                    .next_id = ProducerId{number() - 1},
                    .last_epoch = static_cast<int16_t>(random.below(4) - 1),
                    .timeout_ms = static_cast<int32_t>(random.below(INT32_MAX)),
                    .state = static_cast<State>(random.below(6)),
                    .started = number() - 1,
                    .updated = number(),
                    .client_version = static_cast<int16_t>(random.below(3))};
  while (metadata.is_unfinished() && !random.one_in(6))
    metadata.partitions.insert(
        {std::string(1 + random.below(3) * 70, 't'), static_cast<int32_t>(random.below(9))});
  return metadata;
}

TEST(TxnRecords, HaveKafkasBytes) {
  const Partitions two{{"a", 1}, {"b", 2}};
  expect_as_kafka({}, "0000000000000000000700030000ea6000ffffffff00000000000007d000000000000003e8");
  expect_as_kafka({.producer = {}, .state = State::kOngoing, .partitions = two},
                  "0000000000000000000700030000ea60010000000200016100000001000000010001620000000100000002"
                  "00000000000007d000000000000003e8");
  expect_as_kafka({.producer = {},
                   .previous_id = ProducerId{5},
                   .next_id = ProducerId{9},
                   .state = State::kPrepareCommit,
                   .partitions = two,
                   .client_version = 2},
                  "0001000000000000000700030000ea60020302610200000001000262020000000200"
                  "00000000000007d000000000000003e803000800000000000000050108000000000000000902020002");
  expect_as_kafka({.producer = {}, .state = State::kCompleteAbort, .client_version = 2},
                  "0001000000000000000700030000ea60050100000000000007d000000000000003e80102020002");
}

TEST(TxnRecords, SayWhatWasWritten_AndNoPartOfOneParses) {
  Random random(1);
  for (int i = 0; i < 2'000; ++i) {
    const Metadata metadata = any_metadata(random);
    const std::string id(1 + random.below(300), static_cast<char>(random.next()));
    const auto [key, value] = to_record(id, metadata, metadata.client_version > 0 ? 0 : 1);
    ASSERT_EQ(parse_key(key).value(), id);
    ASSERT_EQ(parse_value(*value).value(), metadata);
    ASSERT_FALSE(parse_key(ByteView(key).first(random.below(key.size()))));
    ASSERT_FALSE(parse_value(ByteView(*value).first(random.below(value->size()))));
  }
}

TEST(TxnRecords, DamagedValue_IsRefusedOrCanBeWrittenAgain) {
  Random random(2);
  for (int i = 0; i < 10'000; ++i) {
    std::vector<uint8_t> value = *to_record("id", any_metadata(random), 0).value;
    value[random.below(value.size())] = static_cast<uint8_t>(random.next());
    const auto parsed = parse_value(value);
    if (!parsed) continue;
    ASSERT_LE(parsed->state, State::kCompleteAbort);
    ASSERT_GE(parsed->next_id, kNoProducer);
    ASSERT_EQ(parse_value(to_record("id", *parsed, 1).value.value()).value(), *parsed);
  }
}

TEST(TxnRecords, NewerKindsAreNotCalledCorrupt) {
  const std::vector<uint8_t> newer{0, 2, 0, 0};
  EXPECT_EQ(parse_key(newer).error().code, Errc::kUnsupported);
  EXPECT_EQ(parse_value(newer).error().code, Errc::kUnsupported);
}

}  // namespace
}  // namespace tributary::txn
