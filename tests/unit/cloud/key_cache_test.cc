#include "tributary/cloud/key_cache.h"

#include <gtest/gtest.h>

#include "tributary/cloud/identity.h"

namespace tributary::cloud {
namespace {

TEST(KeyCache, Keys_AreRenewedBeforeTheyExpire) {
  using namespace std::chrono_literals;
  const std::chrono::system_clock::time_point begin{};
  int calls = 0;
  KeyCache<Token> cache([&]() -> Result<Token> {
    if (++calls == 2) return fail(Errc::kIo, "not now");
    return Token{std::to_string(calls), begin + calls * 1h};
  });
  EXPECT_EQ(cache.get(begin)->text, "1");
  EXPECT_EQ(cache.get(begin + 57min)->text, "1");
  EXPECT_EQ(calls, 1);
  EXPECT_EQ(cache.get(begin + 59min)->text, "1");  // still valid, and there are no new ones
  EXPECT_EQ(cache.get(begin + 59min + 1s)->text, "1");
  EXPECT_EQ(calls, 2);
  EXPECT_EQ(cache.get(begin + 59min + 5s)->text, "3");
}

// Many threads need keys at the same time, and a service that does not answer takes seconds to say so.
TEST(KeyCache, Failure_IsRememberedForSomeSeconds) {
  using namespace std::chrono_literals;
  const std::chrono::system_clock::time_point begin{};
  int calls = 0;
  KeyCache<Token> cache([&]() -> Result<Token> {
    ++calls;
    return fail(Errc::kIo, "silence");
  });
  for (int i = 0; i < 3; ++i) EXPECT_EQ(cache.get(begin + i * 1s).error().message, "silence");
  EXPECT_EQ(calls, 1);
  EXPECT_FALSE(cache.get(begin + 5s));
  EXPECT_EQ(calls, 2);
}

}  // namespace
}  // namespace tributary::cloud
