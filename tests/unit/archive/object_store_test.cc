#include <gtest/gtest.h>

#include "memory_store.h"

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

}  // namespace
}  // namespace tributary::archive
