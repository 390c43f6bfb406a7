#include "activity/producer_table.h"

#include <gtest/gtest.h>

namespace tributary::broker {
namespace {

const Uuid kWrittenTopic = Uuid::parse("AAAAAAAAAAAAAAAAAAAAAg").value();

ProducerTable::Key<std::string_view> writer_named(std::string_view client) {
  return {kWrittenTopic, client, "User:anna", "10.0.0.1"};
}

TEST(ProducerTable, Rate_IsRightFromTheStart_AndFallsToZero) {
  ProducerTable table;
  for (int64_t now = 5000; now < 65'000; now += 10) {
    table.add(writer_named("a"), 2, 100, now);
    if (now < 7000) continue;
    const auto row = table.of(kWrittenTopic, now).at(0);
    ASSERT_NEAR(row.records_per_second, 200, 2) << now;
    ASSERT_NEAR(row.bytes_per_second, 10'000, 100) << now;
  }
  const auto idle = table.of(kWrittenTopic, 94'990).at(0);
  EXPECT_EQ(idle.records_per_second, 0);
  EXPECT_EQ(idle.idle_ms, 30'000);
  EXPECT_TRUE(table.of(kWrittenTopic, 65'000 + ProducerTable::kKeptMs).empty());
}

TEST(ProducerTable, EachPartOfTheKey_MakesAnotherProducer) {
  ProducerTable table;
  for (int round = 0; round < 2; ++round) {
    table.add(writer_named("a"), 1, 1, 0);
    table.add(writer_named("b"), 1, 1, 0);
    table.add({kWrittenTopic, "b", "User:bob", "10.0.0.1"}, 1, 1, 0);
    table.add({kWrittenTopic, "b", "User:bob", "10.0.0.2"}, 1, 1, 0);
    table.add({Uuid{}, "b", "User:bob", "10.0.0.2"}, 1, 1, 0);
  }
  const auto rows = table.of(kWrittenTopic, 1000);
  ASSERT_EQ(rows.size(), 4U);
  for (const auto& row : rows) EXPECT_EQ(row.records_per_second, 2);
}

TEST(ProducerTable, ManyProducers_AreBounded_AndIdleOnesGiveWay) {
  ProducerTable table;
  for (size_t i = 0; i < 3 * ProducerTable::kMostEntries; ++i)
    table.add(writer_named(std::to_string(i) + std::string(30'000, 'x')), 1, 1, 0);
  const auto rows = table.of(kWrittenTopic, 0);
  ASSERT_EQ(rows.size(), ProducerTable::kMostEntries);
  EXPECT_EQ(rows[0].key.client_id.size(), ProducerTable::kLongestText);
  EXPECT_TRUE(table.is_partial(0));
  table.add(writer_named("late"), 1, 1, 21'000);
  EXPECT_EQ(table.of(kWrittenTopic, 21'000).at(0).key.client_id, "late");
  EXPECT_FALSE(table.is_partial(21'000));
}

}  // namespace
}  // namespace tributary::broker
