#include <gtest/gtest.h>

#include <random>

#include "tributary/link/filter.h"

namespace tributary::link {
namespace {

wire::RecordView keyed_record(std::string_view key, std::optional<std::string_view> value) {
  wire::RecordView record;
  record.key = as_bytes(key);
  if (value) record.value = as_bytes(*value);
  return record;
}

bool concerns_tombstone(const std::string& filter, std::string_view key) {
  Filter::Scratch scratch;
  const wire::RecordView tombstone = keyed_record(key, std::nullopt);
  return Filter::compile(filter).value().may_concern({&tombstone}, scratch);
}

TEST(FilterOfTombstones, OnlyWhatATombstoneHasCanRejectIt) {
  EXPECT_TRUE(concerns_tombstone(R"(json("/consent") == "yes")", "a"));
  EXPECT_TRUE(
      concerns_tombstone(R"(not json("/consent") != "yes" and header("h") == "x" and sample(1000))", "a"));
  EXPECT_TRUE(concerns_tombstone(R"(key == "a" and contains("yes"))", "a"));
  EXPECT_FALSE(concerns_tombstone(R"(key == "a" and contains("yes"))", "b"));
  EXPECT_FALSE(concerns_tombstone(R"(value exists and json("/n") > 1)", "a"));
}

std::string random_condition(std::mt19937& random, int depth) {
  const char* const kLeaves[] = {R"(key == "a")",   R"(json("/n") > 1)", R"(json("/m") exists)",
                                 R"(value =~ "2")", "sample(2)",         R"(contains("3"))",
                                 "partition == 1"};
  if (depth == 0) return kLeaves[random() % std::size(kLeaves)];
  const std::string left = random_condition(random, depth - 1), right = random_condition(random, depth - 1);
  return (random() % 3 == 0 ? "not (" : "(") + left + (random() % 2 == 0 ? " and " : " or ") + right + ")";
}

TEST(FilterOfTombstones, AnyKeptRecord_GetsItsTombstone) {
  Filter::Scratch scratch;
  for (unsigned seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    const std::string text = random_condition(random, static_cast<int>(seed % 4));
    const Filter filter = std::move(Filter::compile(text).value());
    for (const char* key : {"a", "b"}) {
      for (const char* value : {R"({"n":1})", R"({"n":2})", R"({"m":3})"}) {
        const wire::RecordView record = keyed_record(key, value);
        const bool is_kept =
            filter.evaluate({&record, 0, 0, static_cast<Offset>(random() % 9)}, scratch) == Verdict::kKeep;
        EXPECT_TRUE(!is_kept || concerns_tombstone(text, key)) << text;
      }
    }
  }
}

}  // namespace
}  // namespace tributary::link
