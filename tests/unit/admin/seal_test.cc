#include "tributary/admin/seal.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "tributary/admin/access.h"
#include "tributary/base/random.h"

namespace tributary::admin {
namespace {

TEST(Seal, Text_OpensOnlyWithItsKeyAndPurposeUntilItExpires) {
  const std::string sealed = Seal("key").close("session", {"a.b; c", 100});
  EXPECT_EQ(Seal("key").open("session", sealed, 99).value().text, "a.b; c");
  EXPECT_FALSE(Seal("key").open("session", sealed, 100));
  EXPECT_FALSE(Seal("key").open("state", sealed, 99));
  EXPECT_FALSE(Seal("other").open("session", sealed, 99));
}

TEST(Seal, AnyChangeOfACookie_IsRefused) {
  const Seal seal("key");
  const std::string good = seal.close("session", {"vanna", 100});
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    Random random(seed);
    std::string text = good;
    text[random.below(text.size())] = "0aA9.=f"[random.below(7)];
    if (random.one_in(4)) text.resize(random.below(text.size()));
    const char* before = random.one_in(2) ? "xs=1; " : "s2=;t=s=2,";
    const std::string header = fmt::format("{}s={}{}", before, text, random.one_in(2) ? "; z" : "");
    const HttpRequest request{"/", "", "", "GET", {{"cookie", header}}};
    ASSERT_EQ(cookie_of(request, "s"), text) << seed;
    ASSERT_EQ(seal.open("session", text, 0).has_value(), text == good) << seed;
  }
}

}  // namespace
}  // namespace tributary::admin
