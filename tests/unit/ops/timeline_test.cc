// The spans and buckets of a topic's timeline, and the limits of its listing.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "activity/timeline_listing.h"
#include "tributary/base/random.h"

namespace tributary::ops {
namespace {

// Object n has the offsets from 100 * n on, a second of time, and 1000 bytes.
archive::SegmentObject nth_object(int64_t n) {
  return {100 * n, 100 * n + 100, LeaderEpoch{0}, 1000 * n, 1000 * n + 999, 1, 1000};
}

archive::SegmentListing with_objects(std::initializer_list<int64_t> numbers) {
  archive::SegmentListing stored;
  for (const int64_t n : numbers) stored.objects.push_back(nth_object(n));
  return stored;
}

TopicTimeline laid_out(const TopicRecords& records) {
  TopicTimeline timeline;
  lay_out_timeline(records, timeline);
  return timeline;
}

std::string spans_text(const TopicTimeline& timeline) {
  std::string text;
  for (const TimelineSpan& span : timeline.partitions.at(0).spans)
    text += fmt::format("{} {}-{} at {}-{}; ", to_json(span)["kind"].get<std::string>(), span.start_offset,
                        span.end_offset, span.from_time, span.to_time);
  return text;
}

int64_t records_in_buckets(const TopicTimeline& timeline) {
  int64_t records = 0;
  for (const TimelineBucket& bucket : timeline.buckets) records += bucket.records;
  return records;
}

TEST(TimelineLayout, Spans_ShowArchiveDiskWaitingAndGap_AndEachRecordCountsOnce) {
  PartitionRecords records = records_in_archive(with_objects({0, 1, 3}), {0, 400}, {});
  records.disk = {{{300, 500}, 3000, 9000, 2000}};
  records.unarchived = 350;
  const TopicTimeline timeline = laid_out({{0, records}});
  EXPECT_EQ(spans_text(timeline),
            "archived 0-200 at 0-1999; archived 300-400 at 3000-3999; disk 300-500 at 3000-9000; waiting "
            "400-500 at 3999-9000; gap 200-300 at 1999-3000; ");
  EXPECT_EQ(records_in_buckets(timeline), 400);
  EXPECT_EQ(std::tuple(timeline.from_time, timeline.to_time, timeline.archived_bytes),
            std::tuple(0, 9000, 3000));
}

TEST(TimelineLayout, DeletedAndAbsentRecords_AreNoGap_ButMissingEndsAndAcceptedGapsAre) {
  archive::SegmentListing stored = with_objects({0, 1, 3, 5});
  stored.deletions = {{150}};
  stored.absent = {{{200, 300}}};
  stored.accepted = {{400, 500}};
  EXPECT_EQ(spans_text(laid_out({{0, records_in_archive(stored, {0, 700}, {})}})),
            "archived 150-200 at 1000-1999; archived 300-400 at 3000-3999; archived 500-600 at 5000-5999; "
            "gap 400-500 at 3999-5000; gap 600-700 at 5999-5999; ");
}

TEST(TimelineLayout, Log_IsDividedWhereItsRecordsAre) {
  LeaderFacts facts{.size_bytes = 1000, .end = 100, .largest_timestamp = 1999, .found = {{0, 0}}};
  TopicRecords records;
  records[0].disk = stretches_of_log(facts, {0}, 0);
  const auto times = times_to_look_up(records, kMostBuckets);
  ASSERT_EQ(times.size(), kMostBuckets);
  EXPECT_LE(times_to_look_up(records, 4).size(), 4U);
  facts.found.resize(times.size(), {90, 1999});
  records[0].disk = stretches_of_log(facts, times, 0);
  const TopicTimeline timeline = laid_out(records);
  EXPECT_EQ(spans_text(timeline), "disk 0-100 at 0-1999; ");
  EXPECT_EQ(std::tuple(timeline.buckets.front().records, timeline.buckets[100].records,
                       timeline.buckets.back().bytes),
            std::tuple(90, 0, 100));
}

TEST(TimelineLayout, WithoutRecords_HasNoTimesAndNoBuckets) {
  const TopicTimeline timeline = laid_out({{0, {}}});
  EXPECT_FALSE(timeline.from_time);
  EXPECT_TRUE(timeline.buckets.empty());
}

TEST(TimelineLayout, AnyTimesAndHoles_GiveBoundedOrderedSpans_AndTheRightSum) {
  Random random(2);
  for (int round = 0; round < 300; ++round) {
    const auto any_time = [&] { return static_cast<TimestampMs>(random.next() >> (1 + random.below(63))); };
    archive::SegmentListing stored;
    for (int64_t n = 0; n < 200; ++n) {
      if (random.one_in(3)) continue;
      stored.objects.push_back(nth_object(n));
      stored.objects.back().earliest = any_time();
      stored.objects.back().latest = any_time();
    }
    TopicRecords records{{0, records_in_archive(stored, {0, 20'000}, {})}};
    const LeaderFacts facts{.start = 20'000,
                            .end = 20'050,
                            .largest_timestamp = any_time(),
                            .found = {{20'000, any_time()}, {20'010, any_time()}}};
    records[0].disk = stretches_of_log(facts, {0, any_time()}, 0);
    TopicTimeline timeline;
    EXPECT_FALSE(lay_out_timeline(records, timeline));
    ASSERT_EQ(records_in_buckets(timeline), 100 * std::ssize(stored.objects) + 50);
    ASSERT_LE(timeline.buckets.size(), kMostBuckets);
    ASSERT_LE(timeline.partitions[0].spans.size(), 2 * kMostSpansOfKind + 1);
    for (const TimelineSpan& span : timeline.partitions[0].spans) ASSERT_LE(span.from_time, span.to_time);
  }
}

class TimelineListing : public testing::Test {
 protected:
  void store(int32_t partition, int64_t objects, int64_t without = -1) {
    for (int64_t n = 0; n < objects; ++n) {
      if (n != without)
        keys_.insert(archive::PartitionAddress{"c", "t", {}, partition}.prefix() + nth_object(n).name());
    }
  }
  ArchiveListing list(int32_t partitions, Offset end) {
    const auto page = [this](const archive::ListRequest& request) -> Result<archive::Listing> {
      if (++pages_ == failing_page_) return fail(Errc::kIo, "the store is down");
      archive::Listing listing;
      auto key = keys_.upper_bound(request.after);
      for (; key != keys_.end() && listing.objects.size() < 200; ++key)
        listing.objects.push_back({*key, 1000});
      if (key != keys_.end()) listing.next = listing.objects.back().key;
      return listing;
    };
    return list_for_timeline({"c/t/", partitions, 2000, page, [this] { return pages_ >= late_page_; },
                              [end](int32_t, const auto&) { return archive::OffsetRange{0, end}; }});
  }

  std::set<std::string> keys_;
  int pages_ = 0, failing_page_ = -1, late_page_ = INT32_MAX;
};

TEST_F(TimelineListing, FewObjects_AreAllListed_AndAMissingFolderIsAGap) {
  store(0, 500);
  store(2, 5000);
  const ArchiveListing listing = list(2, 50'000);
  ASSERT_EQ(listing.records.size(), 2U);
  EXPECT_EQ(listing.records.at(0).archived.size(), 500U);
  EXPECT_THAT(listing.records.at(1).gaps, testing::ElementsAre(archive::OffsetRange{0, 50'000}));
  EXPECT_TRUE(listing.thinned.empty());
  EXPECT_LE(pages_, 4);
}

TEST_F(TimelineListing, ManyObjects_AreEstimatedInTheMiddle_WhichIsNoGap) {
  store(0, 10'000, 9990);
  store(1, 10'000);
  const ArchiveListing listing = list(2, 1'000'000);
  EXPECT_THAT(listing.thinned, testing::ElementsAre(0, 1));
  EXPECT_LE(pages_, 14);
  const TopicTimeline timeline = laid_out(listing.records);
  EXPECT_EQ(spans_text(timeline),
            "archived 0-999000 at 0-9989999; archived 999100-1000000 at 9991000-9999999; gap 999000-999100 "
            "at 9989999-9991000; ");
  EXPECT_EQ(records_in_buckets(timeline), 1'999'900);
  EXPECT_EQ(timeline.archived_bytes, 19'999'000);
}

TEST_F(TimelineListing, ListingThatEndsEarly_LeavesOutTheUnfinishedPartitions) {
  store(0, 10);
  store(1, 10'000);
  ArchiveListing listing = list(3, 0);  // without a known end, nothing can be skipped
  EXPECT_EQ(std::tuple(listing.is_cut, listing.status.has_value(), listing.records.size(), pages_),
            std::tuple(true, true, 1U, 30));
  late_page_ = pages_ + 1;
  EXPECT_TRUE(list(3, 1'000'000).is_cut);
  late_page_ = INT32_MAX;
  failing_page_ = pages_ + 2;
  listing = list(3, 0);
  EXPECT_EQ(std::tuple(listing.is_cut, listing.status.has_value(), listing.records.size()),
            std::tuple(false, false, 1U));
}

}  // namespace
}  // namespace tributary::ops
