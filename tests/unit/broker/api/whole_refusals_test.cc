// The error response of each API, and the limits of the audit log.
#include <gtest/gtest.h>

#include "broker/api/api_table.h"
#include "broker/controller/controller_apis.h"
#include "broker/shard/audit_log.h"
#include "tributary/wire/refusal.h"

namespace tributary::broker {
namespace {

TEST(WholeRefusals, EveryApi_HasAnErrorResponse) {
  for (const ApiTable* table : {&api_table(), &controller_api_table()}) {
    for (const Api& api : table->rows())
      EXPECT_EQ(has_error_response(api.key), api.key != wire::ApiKey::kFindFounders)
          << wire::api_name(api.key);
  }
}

TEST(LineLimit, OneCaller_GetsALineASecond_AndDoesNotSilenceAnother) {
  const auto limit = std::make_unique<LineLimit>(10);
  int lines = 0;
  for (uint64_t ms = 0; ms < 60'000; ++ms) lines += limit->admits(1, ms << 32 | ms, static_cast<int64_t>(ms));
  EXPECT_EQ(lines, 70);
  constexpr uint64_t kEvent = uint64_t{1} << 63;
  EXPECT_TRUE(limit->admits(2, kEvent, 60'000));
  EXPECT_FALSE(limit->admits(2, kEvent, 69'000));
  EXPECT_TRUE(limit->admits(2, kEvent, 70'000));
}

}  // namespace
}  // namespace tributary::broker
