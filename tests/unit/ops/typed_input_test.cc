// What people type means what they mean: units, and keys that they repeat.
#include <fmt/ranges.h>

#include <set>

#include "tributary/base/random.h"
#include "tributary/config/units.h"
#include "tributary/ops/configs.h"
#include "tributary/ops/topics.h"
#include "tributary/ops/typed_json.h"

namespace tributary::ops {
namespace {

std::string assigned(const std::vector<std::string>& texts,
                     ConfigOperation operation = ConfigOperation::kSet) {
  const auto changes = parse_assignments(texts, operation);
  if (!changes) return changes.error().message;
  std::string all;
  for (const ConfigChange& change : *changes) all += fmt::format("{}={};", change.name, change.value);
  return all;
}

TEST(TypedInput, SettingsTakeUnits) {
  EXPECT_EQ(assigned({"retention.ms=7d", "retention.bytes=10GiB", "log.retention.hours=2d",
                      "consumer.session.timeout.ms=1m"}),
            "retention.ms=604800000;retention.bytes=10737418240;log.retention.hours=48;consumer.session."
            "timeout.ms=60000;");
  EXPECT_EQ(assigned({"retention.ms=-1", "plug.in=7d", "segment.ms=x"}),
            "retention.ms=-1;plug.in=7d;segment.ms=x;");
  EXPECT_EQ(assigned({"retention.ms=10GiB"}),
            "retention.ms=10GiB: expected a whole number, or a duration like 250ms or 7d");
}

TEST(TypedInput, EveryDurationAndSizeHasItsUnit) {
  const auto check = [](const auto& setting) {
    const bool is_number =
        setting.type == config::ValueType::kInt || setting.type == config::ValueType::kLong;
    if (is_number && (setting.name.ends_with(".ms") || setting.name.ends_with(".bytes")))
      EXPECT_NE(config::unit_of_setting(setting.name), config::Unit::kNone) << setting.name;
  };
  std::ranges::for_each(config::topic_settings(), check);
  std::ranges::for_each(config::broker_settings(), check);
}

TEST(TypedInput, RepeatedSettingsAddUpOrAreRefused) {
  EXPECT_EQ(assigned({"a=1", "a=1"}), "a=1;");
  EXPECT_EQ(assigned({"a=1", "b=1", "a=2"}), "a is given more than once; give it once");
  EXPECT_EQ(assigned({"a=1", "a=2"}, ConfigOperation::kAppend), "a=1,2;");
}

TEST(TypedInput, PartitionsOfOneTopicAddUp) {
  EXPECT_EQ(parse_partition_choices({"a:0", "b", "a:2,0", "b:1", "c:1", "c"}),
            (PartitionChoices{{"a", {0, 2}}, {"b", {}}, {"c", {}}}));
}

TEST(TypedInput, LinksTakeUnits) {
  const auto typed = parse_typed_object(
      R"({"fetch_max_bytes": "1MiB", "max_bytes_per_second": "2MB/s", "flows": [{"retention_ms": "1d", "into": "1d"}]})");
  EXPECT_EQ(
      json_text(with_plain_numbers(*typed)),
      R"({"fetch_max_bytes":1048576,"max_bytes_per_second":2000000,"flows":[{"retention_ms":86400000,"into":"1d"}]})");
}

// Its strings are full of JSON's own signs. Sets `repeats` if an object gets a key twice.
std::string random_object(Random& random, int depth, bool& repeats) {
  const std::vector<std::string> strings = {R"("a")",  R"("{")",  R"("}")",    R"(":")",
                                            R"("\"")", R"("\\")", R"("\":{")", R"("")"};
  std::vector<std::string> fields;
  std::set<std::string> keys;
  for (size_t left = random.below(4); left > 0; --left) {
    const std::string& key = strings[random.below(strings.size())];
    repeats = !keys.insert(key).second || repeats;
    const bool nests = depth > 0 && random.below(2) == 0;
    const std::string value =
        nests ? random_object(random, depth - 1, repeats) : strings[random.below(strings.size())];
    fields.push_back(random.below(2) == 0 ? fmt::format("{} : {}", key, value)
                                          : fmt::format("{0}:[{1},{1}]", key, value));
  }
  return fmt::format("{{{}}}", fmt::join(fields, ","));
}

TEST(TypedInput, JsonIsRefusedJustIfAnObjectRepeatsAKey) {
  Random random(1);
  for (int round = 0; round < 2000; ++round) {
    bool repeats = false;
    const std::string text = random_object(random, 3, repeats);
    ASSERT_EQ(parse_typed_object(text).has_value(), !repeats) << text;
  }
  EXPECT_FALSE(parse_typed_object(R"({"a": 1, "\u0061": 2})"));
}

}  // namespace
}  // namespace tributary::ops
