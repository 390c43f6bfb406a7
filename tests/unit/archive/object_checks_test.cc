#include "tributary/archive/object_checks.h"

#include <gtest/gtest.h>

#include "tributary/wire/control_record.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

class ObjectChecks : public testing::Test {
 protected:
  using Aborted = std::vector<storage::AbortedTransaction>;

  void add(std::vector<uint8_t> batch) {
    wire::stamp_base_offset(batch, next_++);
    content_.insert(content_.end(), batch.begin(), batch.end());
  }
  void add_record(int64_t producer) {
    wire::BatchBuilder builder({.producer_id = ProducerId{producer},
                                .producer_epoch = 0,
                                .base_sequence = 0,
                                .transactional = true});
    builder.append(1, std::nullopt, as_bytes("v"));
    add(builder.build());
  }
  void add_marker(int64_t producer, bool commit) {
    add(wire::end_txn_batch({ProducerId{producer}, 0, commit, 0}, 1));
  }

  std::vector<uint8_t> content_;
  Offset next_ = 0;
};

TEST_F(ObjectChecks, ObjectThatIsCutAnywhere_IsDamaged) {
  for (int i = 0; i < 3; ++i) add_record(1);
  const SegmentObject object{0, 3};
  EXPECT_TRUE(check_length("key", object, content_));
  for (size_t size = 0; size < content_.size(); ++size)
    EXPECT_FALSE(check_length("key", object, ByteView(content_).first(size))) << size;
}

TEST_F(ObjectChecks, AbortedRecords_NeedTheIndex) {
  add_marker(1, false);  // of a transaction without records here
  add_record(2);
  add_marker(2, true);
  add_record(3);
  EXPECT_EQ(check_aborted("key", content_, {}), std::set{ProducerId{3}});
  add_marker(3, false);
  EXPECT_FALSE(check_aborted("key", content_, {}));
  EXPECT_EQ(check_aborted("key", content_, Aborted{{ProducerId{3}, 3, 4, 5}}), std::set<ProducerId>{});
}

TEST_F(ObjectChecks, NextObjectWithoutAnIndex_ShowsItsMarkers) {
  add_marker(1, true);
  add_record(1);
  add_marker(1, false);
  add_marker(2, false);
  EXPECT_TRUE(check_markers_later("key", {ProducerId{1}}, {}, content_));
  EXPECT_FALSE(check_markers_later("key", {ProducerId{2}}, {}, content_));
}

TEST_F(ObjectChecks, TransactionThatIsAbortedInTheNextObject_IsInBothIndexes) {
  const Aborted spanning{{ProducerId{3}, 8, 12, 13}};
  EXPECT_FALSE(check_aborted_later("key", 10, {}, spanning));
  EXPECT_TRUE(check_aborted_later("key", 10, spanning, spanning));
  EXPECT_TRUE(check_aborted_later("key", 8, {}, spanning));
}

}  // namespace
}  // namespace tributary::archive
