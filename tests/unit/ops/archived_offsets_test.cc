// The last commit of each partition counts, and of transactions only what was committed.
#include "operator/ops/archive/archived_offsets.h"

#include <gtest/gtest.h>

#include "tributary/wire/control_record.h"
#include "tributary/wire/deleted_topic_offsets.h"
#include "tributary/wire/records/group.h"

namespace tributary::ops {
namespace {

template <typename Part>
std::vector<uint8_t> encoded(const Part& part) {
  wire::Writer out;
  out.write_int16(0);
  part.encode(out, 0);
  return out.to_vector();
}

class ArchivedOffsetsTest : public testing::Test {
 protected:
  // Null deletes the offset.
  void commit(std::optional<Offset> offset, int64_t producer = -1, const char* group = "g") {
    wire::BatchOptions options;
    options.producer_id = ProducerId{producer};
    options.transactional = producer >= 0;
    wire::BatchBuilder builder(options);
    wire::group::OffsetCommitValue value;
    value.offset = offset.value_or(0);
    value.metadata = metadata_;
    const auto key = encoded(wire::group::OffsetCommitKey{group, "t", 3});
    const auto content = encoded(value);
    builder.append(1, key, offset ? std::optional<ByteView>(content) : std::nullopt);
    take(builder.build());
  }
  void end(int64_t producer, bool commits) {
    take(wire::end_txn_batch({ProducerId{producer}, 0, commits, 0}, 1));
  }
  void take(const std::vector<uint8_t>& batch) { ASSERT_TRUE(offsets_.take(*wire::BatchView::parse(batch))); }
  Positions found() const {
    Positions positions;
    if (offsets_.groups().empty()) return positions;
    for (const auto& [id, commits] : offsets_.groups().at("g")) positions[id] = commits.at(Uuid{}).offset;
    return positions;
  }

  std::string_view metadata_;
  ArchivedOffsets offsets_;
};

TEST_F(ArchivedOffsetsTest, LastOneCounts) {
  commit(5);
  commit(7);
  commit(9, -1, "other");
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 7}}));
  commit(std::nullopt);
  EXPECT_TRUE(found().empty());
}

TEST_F(ArchivedOffsetsTest, TombstoneOfADeletedTopic_DoesNotCount) {
  metadata_ = wire::kOffsetOfDeletedTopic;
  commit(7);
  commit(std::nullopt);
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 7}}));
  commit(-1);  // of a later topic, for which the group had only an open transaction
  commit(std::nullopt);
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 7}}));
  offsets_.begin_log();
  commit(std::nullopt);
  EXPECT_TRUE(found().empty());
}

TEST_F(ArchivedOffsetsTest, Transactions_CountWhenTheyAreCommitted) {
  commit(5);
  commit(8, 1);
  commit(6, 2);
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 5}}));
  end(1, false);
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 5}}));
  end(2, true);
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 6}}));
  end(1, true);  // without any record
  EXPECT_EQ(found(), (Positions{{{"t", 3}, 6}}));
}

TEST_F(ArchivedOffsetsTest, OtherRecords_AreSkipped) {
  for (const ByteView key :
       {ByteView{}, as_bytes("x"), as_bytes(std::string_view("\0\2group", 7)), as_bytes("\0\1\0")}) {
    wire::BatchBuilder builder({});
    builder.append(1, key, as_bytes("value"));
    take(builder.build());
  }
  EXPECT_TRUE(offsets_.groups().empty());
}

}  // namespace
}  // namespace tributary::ops
