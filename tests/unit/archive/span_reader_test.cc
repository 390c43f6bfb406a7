// Records of a partition, or of a span of time, come out of the store as they were in the log.
#include "tributary/archive/span_reader.h"

#include <gtest/gtest.h>

#include "memory_store.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

const PartitionAddress kAddress{"cluster", "t", *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"), 0};

class SpanReaderTest : public testing::Test {
 protected:
  // Batches of two records each, a thousand milliseconds apart, `per_object` in each object.
  void fill(int batches, int per_object) {
    std::vector<uint8_t> content;
    for (int i = 0; i < batches; ++i) {
      wire::BatchOptions options;
      options.base_offset = 2 * i;
      options.leader_epoch = LeaderEpoch{0};
      wire::BatchBuilder builder(options);
      for (int record = 0; record < 2; ++record)
        builder.append(1000 * i + record, std::nullopt, as_bytes("v"));
      const auto batch = builder.build();
      content.insert(content.end(), batch.begin(), batch.end());
      if (i % per_object != per_object - 1 && i + 1 < batches) continue;
      const Offset first = 2 * (i / per_object * per_object);
      const auto object = describe(content, first, 2 * i + 2, static_cast<uint64_t>(i));
      ASSERT_TRUE(object && store_.put(kAddress.prefix() + object->name(), content));
      content.clear();
    }
  }
  // Adds an object with one batch, whose records have these times.
  void add(std::initializer_list<TimestampMs> times, wire::BatchOptions options = {}) {
    options.base_offset = next_;
    options.leader_epoch = LeaderEpoch{0};
    wire::BatchBuilder builder(options);
    for (const TimestampMs time : times) builder.append(time, std::nullopt, as_bytes("v"));
    const auto batch = builder.build();
    next_ += std::ssize(times);
    const auto object = describe(batch, options.base_offset, next_, 1);
    ASSERT_TRUE(object && store_.put(kAddress.prefix() + object->name(), batch));
  }
  std::vector<Offset> read(TimeSpan span, Offset from = 0) {
    SpanReader reader(store_, kAddress, span);
    std::vector<Offset> offsets;
    for (;;) {
      const auto batches = reader.read(from);
      EXPECT_TRUE(batches) << (batches ? "" : batches.error().message);
      if (!batches || batches->empty()) return offsets;
      for (ByteView rest = *batches; !rest.empty();) {
        const auto batch = wire::BatchView::parse(rest);
        offsets.push_back(batch->base_offset());
        from = batch->next_offset();
        rest = rest.subspan(batch->size());
      }
    }
  }

  test::MemoryStore store_;
  Offset next_ = 0;
};

TEST_F(SpanReaderTest, WithoutASpan_EverythingComes) {
  EXPECT_EQ(read({}), std::vector<Offset>{});
  fill(7, 3);
  EXPECT_EQ(read({}), (std::vector<Offset>{0, 2, 4, 6, 8, 10, 12}));
  EXPECT_EQ(read({}, 7), (std::vector<Offset>{6, 8, 10, 12}));
}

TEST_F(SpanReaderTest, Span_GivesTheBatchesWithItsRecords) {
  fill(7, 3);
  EXPECT_EQ(read({1000, 3000}), (std::vector<Offset>{2, 4}));
  EXPECT_EQ(read({1001, 3001}), (std::vector<Offset>{2, 4, 6}));
  EXPECT_EQ(read({1002, INT64_MAX}), (std::vector<Offset>{4, 6, 8, 10, 12}));
  EXPECT_EQ(read({0, 1}), (std::vector<Offset>{0}));
  EXPECT_EQ(read({7000, 9000}), std::vector<Offset>{});
  EXPECT_EQ(read({3500, 3600}), std::vector<Offset>{});
}

TEST_F(SpanReaderTest, Span_HasItsRecords_WhereverTheyAreInTheirBatches) {
  add({100, 300, 100});
  add({900, 400, 900});
  add({900, 500, 900}, {.codec = wire::Codec::kZstd});
  add({900, 900});
  EXPECT_EQ(read({300, 400}), (std::vector<Offset>{0}));
  EXPECT_EQ(read({300, 401}), (std::vector<Offset>{0, 3}));
  EXPECT_EQ(read({500, 501}), (std::vector<Offset>{3, 6}));
}

TEST_F(SpanReaderTest, Span_GoesByTheBrokersTime_IfThatCounts) {
  add({900, 900}, {.timestamp_type = wire::TimestampType::kLogAppendTime, .log_append_time = 300});
  add({100, 100}, {.timestamp_type = wire::TimestampType::kLogAppendTime, .log_append_time = 500});
  EXPECT_EQ(read({300, 400}), (std::vector<Offset>{0}));
}

TEST_F(SpanReaderTest, Gap_IsNotHidden_ByAStrayTimeBesideIt) {
  add({100, 9000});  // a fast clock
  add({200, 201});
  add({300, 301});
  ASSERT_TRUE(store_.remove(std::next(store_.objects().begin())->first));
  SpanReader reader(store_, kAddress, {200, 202});
  ASSERT_TRUE(reader.locate());
  EXPECT_EQ(reader.gaps(), (std::vector<OffsetRange>{{2, 4}}));
}

TEST_F(SpanReaderTest, RecordsThatConsumersMustNotRead_AreLeftOut) {
  fill(7, 3);
  ASSERT_TRUE(delete_until(store_, kAddress, 7));
  EXPECT_EQ(read({}), (std::vector<Offset>{6, 8, 10, 12})) << "whole batches";
  EXPECT_EQ(read({1000, 5000}), (std::vector<Offset>{6, 8}));
  SpanReader reader(store_, kAddress, {1000, 5000});
  ASSERT_TRUE(reader.read(0));
  EXPECT_EQ(reader.begin(), 7);
  ASSERT_TRUE(delete_until(store_, kAddress, 14));
  SpanReader nothing(store_, kAddress, {});
  EXPECT_TRUE(nothing.read(0)->empty());
  EXPECT_EQ(nothing.begin(), 14) << "the next record has this offset";
}

TEST_F(SpanReaderTest, TrimmedRecords_ComeOnlyIfTheyAreAskedFor) {
  fill(4, 3);
  ASSERT_TRUE(delete_until(store_, kAddress, 2) && mark_trimmed(store_, kAddress, {4}));
  EXPECT_EQ(read({}), (std::vector<Offset>{4, 6}));
  EXPECT_EQ(read({.includes_deleted = true}), (std::vector<Offset>{0, 2, 4, 6}));
}

TEST_F(SpanReaderTest, DeletedObject_IsSkippedByTheNextAttempt) {
  fill(4, 1);
  SpanReader reader(store_, kAddress, {});
  ASSERT_TRUE(reader.read(0));
  ASSERT_TRUE(store_.remove(std::next(store_.objects().begin())->first));
  EXPECT_EQ(reader.read(2).error().code, Errc::kNotFound);
  const auto next = reader.read(2);
  ASSERT_TRUE(next && !next->empty());
  EXPECT_EQ(wire::BatchView::parse(*next)->base_offset(), 4);
}

TEST_F(SpanReaderTest, Gaps_AreThoseThatTheSpanMayReach) {
  fill(6, 1);
  for (const int index : {5, 2})
    ASSERT_TRUE(store_.remove(std::next(store_.objects().begin(), index)->first));
  const auto gaps = [&](TimeSpan span) {
    SpanReader reader(store_, kAddress, span);
    EXPECT_TRUE(reader.locate({{{kAddress.topic_id, 0}, {{12, LeaderEpoch{0}}}}}));
    return reader.gaps();
  };
  EXPECT_EQ(gaps({}), (std::vector<OffsetRange>{{4, 6}, {10, 12}}));
  EXPECT_EQ(gaps({2000, 2001}), (std::vector<OffsetRange>{{4, 6}}));
  EXPECT_EQ(gaps({0, 1001}), std::vector<OffsetRange>{});
  EXPECT_EQ(gaps({3001, 4001}), std::vector<OffsetRange>{});
}

TEST_F(SpanReaderTest, ObjectThatIsCutBetweenBatches_IsDamaged) {
  fill(2, 2);
  auto [key, content] = *store_.objects().begin();
  content.resize(content.size() / 2);
  ASSERT_TRUE(store_.remove(key) && store_.put(key, content));
  const auto read = SpanReader(store_, kAddress, {}).read(0);
  ASSERT_FALSE(read);
  EXPECT_NE(read.error().message.find("is missing offsets 2 to 3"), std::string::npos)
      << read.error().message;
}

TEST_F(SpanReaderTest, DamagedObject_IsNamed) {
  fill(1, 1);
  auto object = *store_.objects().begin();
  object.second.back() ^= 1;
  test::MemoryStore damaged;
  ASSERT_TRUE(damaged.put(object.first, object.second));
  const auto read = SpanReader(damaged, kAddress, {}).read(0);
  ASSERT_FALSE(read);
  EXPECT_EQ(read.error().code, Errc::kCorruption);
  EXPECT_NE(read.error().message.find(object.first), std::string::npos);
}

class TopicManifestTest : public testing::Test {
 protected:
  void put(const Uuid& id, TimestampMs now, const TopicManifest& manifest) {
    ASSERT_TRUE(store_.put(manifest_key("cluster", "t", id, now, 1), as_bytes(to_json(manifest))));
  }
  test::MemoryStore store_;
  const Uuid first_ = *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAQ"),
             second_ = *Uuid::parse("AAAAAAAAAAAAAAAAAAAAAA");
};

TEST_F(TopicManifestTest, NewestOfEachTopic_IsFound) {
  put(second_, 2000, {2, {}});
  put(first_, 900, {1, {}});
  put(first_, 1000, {3, {{"retention.ms", "1"}}});
  const auto topics = find_topic(store_, "cluster", "t");
  ASSERT_TRUE(topics && topics->size() == 2);
  EXPECT_EQ((*topics)[0].id, first_);
  EXPECT_EQ((*topics)[0].written, 1000);
  EXPECT_EQ((*topics)[0].manifest, (TopicManifest{3, {{"retention.ms", "1"}}}));
  EXPECT_EQ((*topics)[1].id, second_);
}

TEST_F(TopicManifestTest, DamagedManifest_GivesWayToAnOlderOne) {
  put(first_, 900, {1, {}});
  put(first_, 1000, {3, {{"retention.ms", "1"}}});
  put(second_, 1500, {2, {}});
  ASSERT_TRUE(store_.put(manifest_key("cluster", "t", first_, 2000, 1), as_bytes(R"({"partitions": )")));
  const auto topics = find_topic(store_, "cluster", "t");
  ASSERT_TRUE(topics && topics->size() == 2);
  EXPECT_EQ(topics->back().id, first_) << "it is still the newer topic";
  EXPECT_EQ(topics->back().manifest, (TopicManifest{3, {{"retention.ms", "1"}}}));
}

TEST_F(TopicManifestTest, Origin_IsStoredOnlyIfThereIsOne) {
  const TopicManifest restored{1, {}, "lost/u/AAAAAAAAAAAAAAAAAAAAAg"};
  put(first_, 1, restored);
  EXPECT_EQ(read_topic(store_, "cluster", "t", first_).value().manifest, restored);
  EXPECT_EQ(to_json({1, {}}), R"({"configs":{},"partitions":1})");
}

TEST_F(TopicManifestTest, LostManifest_IsMadeUpForByThePartitions) {
  ASSERT_TRUE(store_.put("cluster/t/AAAAAAAAAAAAAAAAAAAAAQ/0/x.log", {}));
  ASSERT_TRUE(store_.put("cluster/t/AAAAAAAAAAAAAAAAAAAAAQ/11/x.log", {}));
  const auto topics = find_topic(store_, "cluster", "t");
  ASSERT_TRUE(topics && topics->size() == 1);
  EXPECT_EQ(topics->front().manifest.partitions, 12);
}

TEST_F(TopicManifestTest, Names_AreListedByFolder) {
  put(first_, 1, {1, {}});
  ASSERT_TRUE(store_.put("other/u/x", {}));
  EXPECT_EQ(list_names(store_, "").value(), (std::vector<std::string>{"cluster", "other"}));
  EXPECT_EQ(list_names(store_, "cluster/").value(), (std::vector<std::string>{"t"}));
  EXPECT_EQ(list_names(store_, "nothing/").value(), std::vector<std::string>{});
}

}  // namespace
}  // namespace tributary::archive
