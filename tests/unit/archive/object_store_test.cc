#include <gtest/gtest.h>

#include "memory_store.h"
#include "tributary/archive/segment_object.h"

namespace tributary::archive {
namespace {

TEST(GetInRanges, ObjectOfAnySize_ComesWhole) {
  test::MemoryStore store;
  for (const size_t size : {size_t{1}, size_t{4} << 20, (size_t{4} << 20) + 1, size_t{9} << 20}) {
    std::vector<uint8_t> content(size);
    for (size_t i = 0; i < size; ++i) content[i] = static_cast<uint8_t>(i % 251);
    ASSERT_TRUE(store.put(std::to_string(size), content));
    EXPECT_TRUE(get_in_ranges(store, std::to_string(size), size).value() == content) << size;
  }
}

TEST(GetInRanges, ObjectThatIsShorterThanListed_IsNamed) {
  test::MemoryStore store;
  ASSERT_TRUE(store.put("short", std::vector<uint8_t>(100)));
  EXPECT_EQ(get_in_ranges(store, "short", 5'000'000).error().message,
            "short ends after 100 of 5000000 bytes");
}

// Makes up the objects of a partition, each with one record, and lists a thousand at a time.
class MillionObjects final : public ObjectStore {
 public:
  static constexpr Offset kCount = 1'000'000, kPage = 1000;

  Status put(const std::string&, ByteView) override { return {}; }
  Status put_new(const std::string&, ByteView) override { return {}; }
  Result<std::vector<uint8_t>> get(const std::string&, uint64_t, uint64_t) override { return {}; }
  Status remove(const std::string&) override { return {}; }
  Result<Listing> list(const ListRequest& request) override {
    ++lists;
    const std::string after = request.after.substr(request.prefix.size());
    SegmentObject object;
    object.epoch = LeaderEpoch{0};
    object.earliest = object.latest = 1;
    object.first = std::min<Offset>(std::stoll(after), kCount) + (SegmentObject::parse(after) ? 1 : 0);
    Listing listing;
    for (; object.first < kCount && std::ssize(listing.objects) < kPage; ++object.first) {
      object.next = object.first + 1;
      listing.objects.push_back({request.prefix + object.name(), 1});
    }
    if (object.first < kCount) listing.next = listing.objects.back().key;
    return listing;
  }

  int lists = 0;
};

TEST(LongListing, MillionObjects_AreAllFound) {
  MillionObjects store;
  const auto listing = list_segments(store, {"cluster", "t", {}, 0}, 0);
  ASSERT_TRUE(listing);
  ASSERT_EQ(std::ssize(listing->objects), MillionObjects::kCount);
  EXPECT_EQ(listing->objects.back().next, MillionObjects::kCount);
  EXPECT_EQ(store.lists, 1000);
}

TEST(LongListing, LastOfAMillionObjects_TakesFewRequests) {
  MillionObjects store;
  const auto last = last_segment(store, {"cluster", "t", {}, 0});
  ASSERT_TRUE(last && *last);
  EXPECT_EQ((*last)->next, MillionObjects::kCount);
  EXPECT_LT(store.lists, 50);
}

}  // namespace
}  // namespace tributary::archive
