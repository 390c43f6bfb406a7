#include "tributary/link/placement.h"

#include <gtest/gtest.h>

#include <random>

namespace tributary::link {
namespace {

using namespace std::string_view_literals;
using HeaderTexts = std::vector<std::pair<std::string_view, std::string_view>>;

std::vector<wire::Header> as_headers(const HeaderTexts& texts) {
  std::vector<wire::Header> headers;
  for (const auto& [key, value] : texts) headers.push_back({key, as_bytes(value)});
  return headers;
}

std::optional<int32_t> named_by(const HeaderTexts& texts) {
  return partition_in_headers(as_headers(texts), "orders", 60);
}

int32_t placed(const Placement& placement, std::optional<ByteView> key, const HeaderTexts& texts) {
  wire::BatchBuilder builder({});
  builder.append(0, key, std::nullopt, as_headers(texts));
  const std::vector<uint8_t> bytes = builder.build();
  wire::RecordIterator records(wire::BatchView::parse(bytes)->payload(), 1);
  return place(placement, "orders", records.next().value(), 13);
}

TEST(Placement, Headers_OfEachProgramAreRead) {
  EXPECT_EQ(named_by({{"__connect.errors.topic", "orders"}, {"__connect.errors.partition", "12"}}), 12);
  EXPECT_EQ(named_by({{"__dlq.errors.partition", "0"}, {"__dlq.errors.topic", "orders"}}), 0);
  EXPECT_EQ(named_by({{"__streams.errors.topic", "orders"}, {"__streams.errors.partition", "59"}}), 59);
  EXPECT_EQ(
      named_by({{"kafka_dlt-original-topic", "orders"}, {"kafka_dlt-original-partition", "\0\0\0\x31"sv}}),
      49);
}

TEST(Placement, HeadersOfSeveralFailures_NameThePartitionOfTheTarget) {
  EXPECT_EQ(named_by({{"kafka_dlt-original-topic", "orders"},
                      {"kafka_dlt-original-partition", "\0\0\0\x05"sv},
                      {"kafka_dlt-original-topic", "orders-retry"},
                      {"kafka_dlt-original-partition", "\0\0\0\x01"sv}}),
            5);
}

TEST(Placement, HeadersThatDoNotFit_NameNothing) {
  for (const std::string_view number : {"60"sv, "-1"sv, ""sv, "x"sv, "99999999999"sv, "\0\0\0\x05"sv})
    EXPECT_EQ(named_by({{"__connect.errors.topic", "orders"}, {"__connect.errors.partition", number}}),
              std::nullopt);
  EXPECT_EQ(named_by({{"__connect.errors.topic", "clicks"}, {"__connect.errors.partition", "1"}}),
            std::nullopt);
  EXPECT_EQ(named_by({{"__connect.errors.topic", "orders"}}), std::nullopt);
}

TEST(Placement, Rules_ApplyInTheirOrder) {
  const HeaderTexts letter{{"__connect.errors.topic", "orders"}, {"__connect.errors.partition", "2"}};
  const ByteView key = as_bytes("123456789");  // its CRC-32 is 0xcbf43926
  EXPECT_EQ(placed({7, true, PartitionBy::kCrc32}, key, letter), 2);
  EXPECT_EQ(placed({7, false, PartitionBy::kCrc32}, key, letter), 0xcbf43926 % 7);
  EXPECT_EQ(placed({7, true, PartitionBy::kCrc32}, key, {}), 0xcbf43926 % 7);
  EXPECT_EQ(placed({7, true, PartitionBy::kSource}, key, {}), 13 % 7);
  EXPECT_EQ(placed({7, true, PartitionBy::kMurmur2}, std::nullopt, {}), 13 % 7);
}

TEST(Placement, RandomHeaders_NameOnlyPartitionsThatExist) {
  std::mt19937 random(1);
  for (int round = 0; round < 5000; ++round) {
    HeaderTexts texts;
    std::array<std::string, 6> values;
    for (std::string& value : values) {
      const LetterHeaders& names = letter_headers()[random() % letter_headers().size()];
      const bool is_topic = random() % 2 == 0;
      for (size_t size = random() % 6; size > 0; --size) value += "\0\0-19\xff"[random() % 6];
      texts.emplace_back(is_topic ? names.topic : names.partition, is_topic ? "orders"sv : value);
    }
    const int32_t partition = placed({20, true, PartitionBy::kSource}, std::nullopt, texts);
    ASSERT_TRUE(partition >= 0 && partition < 20) << round;
  }
}

}  // namespace
}  // namespace tributary::link
