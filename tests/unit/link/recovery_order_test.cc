#include "tributary/link/recovery_order.h"

#include <gtest/gtest.h>

#include "tributary/base/random.h"

namespace tributary::link {
namespace {

RecoveryOrder any_order(Random& random) {
  RecoveryOrder order{.replaces = random.below(2) == 0 ? Uuid{} : Uuid::generate(random),
                      .replaces_mirror = random.below(2) == 0,
                      .replaces_gathered = random.below(2) == 0,
                      .partitions = static_cast<int32_t>(1 + random.below(10'000)),
                      .replicas = static_cast<int32_t>(random.below(6))};
  for (uint64_t left = random.below(4); left > 0; --left)
    order.configs[std::to_string(random.next())] = "\"" + std::to_string(random.next());
  return order;
}

TEST(LinkRecoveryOrder, AnyOrder_ReadsBackAndNoPartOfItDoes) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    Random random(seed);
    const RecoveryOrder order = any_order(random);
    const std::string text = to_json(order);
    ASSERT_TRUE(parse_recovery_order(text).value() == order) << "seed " << seed;
    ASSERT_FALSE(parse_recovery_order(text.substr(0, random.below(text.size())))) << "seed " << seed;
  }
}

TEST(LinkRecoveryOrder, ImpossibleNumbers_AreRefused) {
  for (const char* text : {"{}", R"({"partitions": -1})", R"({"partitions": 1, "replicas": 40000})"})
    EXPECT_FALSE(parse_recovery_order(text)) << text;
}

}  // namespace
}  // namespace tributary::link
