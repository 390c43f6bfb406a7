#include "tributary/share/coordinator_records.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "coordinator_samples.h"
#include "tributary/base/hex.h"
#include "tributary/base/java_hash.h"
#include "tributary/share/coordinator_view.h"

namespace tributary::share::samples {
namespace {

Key key_of_kafka() {
  Key key{"jobs", topic(2), 9};
  key.topic.bytes[7] = 1;
  return key;
}

// The bytes are from tests/golden/java/ShareStateRecords.java.
void expect_bytes_of_kafka(const StateRecord& record, const std::string& type, std::string_view value) {
  const coordinator::Record encoded = to_record(key_of_kafka(), record);
  EXPECT_EQ(to_hex(as_text(encoded.key)), type + "00046a6f62730000000000000001000000000000000200000009");
  EXPECT_EQ(encoded.value ? to_hex(as_text(*encoded.value)) : "null", value);
  EXPECT_EQ(parse_key(encoded.key).value(), key_of_kafka());
  EXPECT_EQ(parse_record(encoded.key, encoded.value).value(), record);
}

StateRecord any_state_record(Random& random) {
  if (random.one_in(10)) return {StateRecord::Kind::kTombstone};
  StoredState value{any_state(random), below(random, 100)};
  combine_batches(value.state, std::exchange(value.state.batches, {}));
  if (random.one_in(4)) return {StateRecord::Kind::kSnapshot, {value.state, value.snapshot_epoch, 5, 6}};
  value.state.state_epoch = 0;
  return {StateRecord::Kind::kUpdate, value};
}

TEST(ShareStateRecords, HoldNoSpareMemory) {
  for (const auto kind : {StateRecord::Kind::kSnapshot, StateRecord::Kind::kUpdate}) {
    const coordinator::Record encoded = to_record(key_of_kafka(), {kind});
    EXPECT_EQ(encoded.key.capacity(), encoded.key.size());
    EXPECT_EQ(encoded.value->capacity(), encoded.value->size());
  }
}

TEST(ShareStateRecords, HaveKafkasBytes) {
  const std::vector<StateBatch> batches{{8, 12, RecordState::kAcknowledged, 1}};
  expect_bytes_of_kafka({StateRecord::Kind::kSnapshot, {{2, 3, 4, 5, batches}, 1, 6, 7}}, "0000",
                        "000000000001000000020000000300000000000000040000000000000006000000000000000702"
                        "0000000000000008000000000000000c0200010001000400000005");
  expect_bytes_of_kafka(
      {StateRecord::Kind::kUpdate, {{0, 3, 4, 5, batches}, 1}}, "0001",
      "000000000001000000030000000000000004020000000000000008000000000000000c0200010001000400000005");
  expect_bytes_of_kafka({StateRecord::Kind::kUpdate, {{0, 3, 4, -1, batches}, 1}}, "0001",
                        "000000000001000000030000000000000004020000000000000008000000000000000c0200010000");
  expect_bytes_of_kafka({StateRecord::Kind::kTombstone}, "0000", "null");
  EXPECT_EQ(key_of_kafka().text(), "jobs:AAAAAAAAAAEAAAAAAAAAAg:9");
  EXPECT_EQ(java_hash(key_of_kafka().text()), 249301093);
}

TEST(ShareStateRecords, ComeBack_AndTheirBeginningsAreRefused) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    Random random(seed);
    const StateRecord record = any_state_record(random);
    const auto [key, value] = to_record(key_of_kafka(), record);
    ASSERT_EQ(parse_record(key, value).value(), record) << seed;
    ASSERT_FALSE(parse_key(ByteView(key).first(random.below(key.size())))) << seed;
    if (!value) continue;
    ASSERT_FALSE(parse_record(key, ByteView(*value).first(random.below(value->size())))) << seed;
  }
}

TEST(ShareStateRecords, OfNewerVersions_AreUnsupported) {
  auto [key, value] = to_record(key_of_kafka(), {StateRecord::Kind::kUpdate});
  EXPECT_EQ(parse_record(key, std::nullopt).error().code, Errc::kCorruption);
  (*value)[1] = 1;
  EXPECT_EQ(parse_record(key, value).error().code, Errc::kUnsupported);
  key[1] = 2;
  EXPECT_EQ(parse_key(key).error().code, Errc::kUnsupported);
}

TEST(StoredBatches, CombineAsIfOffsetByOffset) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    State state;
    for (int step = 0; step < 12; ++step) {
      state.start += below(random, 4);
      const std::vector<StateBatch> more = any_batches(random);
      const std::vector<StateBatch> expected = slowly_combined(state.batches, more, state.start);
      combine_batches(state, more);
      ASSERT_EQ(state.batches, expected) << seed;
    }
  }
}

TEST(StoredBatches, OrderOfWrites_DoesNotMatter) {
  for (uint64_t seed = 0; seed < 500; ++seed) {
    Random random(seed);
    const std::vector<State> writes{any_state(random), any_state(random), any_state(random)};
    State forwards, backwards;
    for (size_t i = 0; i < writes.size(); ++i) {
      add_write(forwards, writes[i]);
      add_write(backwards, writes[writes.size() - 1 - i]);
    }
    ASSERT_EQ(forwards, backwards) << seed;
  }
}

TEST(ShareStateView, HasEachSnapshotWithAllLaterUpdates) {
  std::string directory = std::filesystem::temp_directory_path() / "share-view-XXXXXX";
  ASSERT_NE(::mkdtemp(directory.data()), nullptr);
  std::unique_ptr<View> view = View::open(directory, {}).value();
  Random random(1);
  std::array<std::map<Key, std::optional<StoredState>>, 2> expected;
  for (Offset step = 0; step < 300; ++step) {
    const int32_t partition = below(random, 2);
    auto& states = expected[static_cast<size_t>(partition)];
    const auto changes = view->begin(partition);
    while (!random.one_in(6)) {
      const Key key{random.one_in(2) ? "a" : "b", topic(1), below(random, 2)};
      const StateRecord record = any_state_record(random);
      const auto [name, value] = to_record(key, record);
      ASSERT_TRUE(changes->add(coordinator::LogRecord{step, name, value}));
      apply_record(states[key], record);
    }
    ASSERT_TRUE(view->apply(*changes, {step, LeaderEpoch{0}, topic(9)}));
    StoredStates existing;
    for (const auto& [key, stored] : states) {
      if (stored) existing.emplace_back(key, *stored);
    }
    ASSERT_EQ(view->load(partition).value(), existing) << step;
  }
  view.reset();
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace tributary::share::samples
