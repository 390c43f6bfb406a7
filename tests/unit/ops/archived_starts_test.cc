// The last start offset counts. It survives the deletion of its topic, but not its own.
#include "operator/ops/archive/archived_starts.h"

#include <gtest/gtest.h>

#include <random>

#include "tributary/wire/records/share_group.h"
#include "tributary/wire/records/share_state.h"

namespace tributary::ops {
namespace {

class ArchivedStartsTest : public testing::Test {
 protected:
  using Bytes = std::vector<uint8_t>;
  using Topics = wire::share_group::ShareGroupStatePartitionMetadataValue;

  static Bytes with_prefix(int16_t prefix, const auto& part) {
    wire::Writer out;
    out.write_int16(prefix);
    part.encode(out, 0);
    return out.to_vector();
  }
  static Bytes batch_of(const Bytes& key, const std::optional<Bytes>& value) {
    wire::BatchBuilder builder({});
    builder.append(1, key, value ? std::optional<ByteView>(*value) : std::nullopt);
    return builder.build();
  }
  Bytes state_key(int16_t type) const {
    return with_prefix(type, wire::share_state::ShareSnapshotKey{"g", id_, 3});
  }
  void state(const Bytes& key, const std::optional<Bytes>& value) {
    ASSERT_TRUE(starts_.take_states(*wire::BatchView::parse(batch_of(key, value))));
  }
  void snapshot(Offset start) {
    state(state_key(0), with_prefix(0, wire::share_state::ShareSnapshotValue{.start_offset = start}));
  }
  void update(Offset start) {
    state(state_key(1), with_prefix(0, wire::share_state::ShareUpdateValue{.start_offset = start}));
  }
  void tombstone() { state(state_key(0), std::nullopt); }
  void group(const std::optional<Topics>& topics) {
    const Bytes key{0, Topics::kType, 0, 1, 'g'};
    ASSERT_TRUE(starts_.take_groups(*wire::BatchView::parse(
        batch_of(key, topics ? std::optional(with_prefix(0, *topics)) : std::nullopt))));
  }
  void initialized() {
    group(Topics{.initialized_topics = {{.topic_id = id_, .topic_name = "t", .partitions = {3}}}});
  }
  Offset found() const {
    const auto groups = starts_.groups({{id_, "t"}});
    return groups.empty() ? -1 : groups.at("g").at({"t", 3}).at(id_).offset;
  }

  const Uuid id_ = *Uuid::parse("EOOK7ipRRr6F0uyLkdVAqA");
  ArchivedStarts starts_;
};

TEST_F(ArchivedStartsTest, LastOneCounts) {
  update(7);
  update(-1);
  EXPECT_EQ(found(), 7);
  snapshot(2);
  EXPECT_EQ(found(), 2);
  snapshot(-1);
  EXPECT_EQ(found(), -1);
}

TEST_F(ArchivedStartsTest, Tombstone_CountsOnlyIfTheGroupHasAskedForIt) {
  snapshot(5);
  tombstone();
  group(Topics{});
  EXPECT_EQ(found(), 5);
  group(Topics{.deleting_topics = {{.topic_id = id_, .topic_name = "t"}}});
  group(Topics{});
  EXPECT_EQ(found(), -1);
  initialized();
  snapshot(6);
  tombstone();
  EXPECT_EQ(found(), 6);
  group(std::nullopt);
  EXPECT_EQ(found(), -1);
}

TEST_F(ArchivedStartsTest, DamagedRecords_AreSurvived) {
  std::mt19937 random(1);
  for (int round = 0; round < 2'000; ++round) {
    Bytes key = state_key(static_cast<int16_t>(random() % 2)),
          value = with_prefix(0, wire::share_state::ShareSnapshotValue{});
    Bytes& victim = random() % 2 == 0 ? key : value;
    victim[random() % victim.size()] = static_cast<uint8_t>(random());
    victim.resize(victim.size() - random() % 2 * (random() % victim.size()));
    state(key, value);
    ASSERT_TRUE(starts_.take_groups(*wire::BatchView::parse(batch_of({0, Topics::kType, 0, 1, 'g'}, value))));
  }
  for (const auto& [name, offsets] : starts_.groups({}))
    for (const auto& [id, commits] : offsets) EXPECT_GE(commits.begin()->second.offset, 0);
}

}  // namespace
}  // namespace tributary::ops
