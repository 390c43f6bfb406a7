#include "tributary/telemetry/subscription.h"

#include <gmock/gmock.h>

namespace tributary::telemetry {
namespace {

using testing::ElementsAre;

TEST(Subscription, BadSettings_AreRefused) {
  for (const char* match :
       {"client_id", "client=a", "client_id=", "client_id=a=b", "client_id=(", "client_id=a,b"})
    EXPECT_FALSE(Subscription::parse({{"match", match}})) << match;
  EXPECT_FALSE(Subscription::parse({{"interval.ms", "soon"}}));
}

TEST(Subscription, ThoseThatMatch_AddUp) {
  std::vector<Subscription> all;
  all.push_back(*Subscription::parse({{"metrics", "b., a."}, {"interval.ms", "3600000"}}));
  all.push_back(*Subscription::parse(
      {{"metrics", "*"}, {"interval.ms", "1000"}, {"match", "client_id=shop-.*, client_source_port = 9.*"}}));
  const Demand other = Demand::of({.client_id = "my-shop-1", .port = "99"}, all);
  EXPECT_THAT(other.prefixes, ElementsAre("a.", "b."));
  EXPECT_EQ(other.interval_ms, kDefaultIntervalMs) << "as in Kafka, never longer than the default";
  EXPECT_TRUE(other.covers("a.x") && !other.covers("c.x"));
  EXPECT_EQ(Demand::of({.client_id = "shop-1", .port = "80"}, all).id, other.id);
  const Demand shop = Demand::of({.client_id = "shop-1", .port = "99"}, all);
  EXPECT_THAT(shop.prefixes, ElementsAre("*"));
  EXPECT_EQ(shop.interval_ms, 1000);
  EXPECT_NE(shop.id, other.id);
}

}  // namespace
}  // namespace tributary::telemetry
