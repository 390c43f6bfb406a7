#include "tributary/http/connection.h"

#include <gtest/gtest.h>

#include "fake_server.h"

namespace tributary::http {
namespace {

TEST(HttpConnection, SlowUpload_OutlastsItsDeadlineOnlyAsATransfer) {
  FakeServer server({answer_text("200 OK")});
  server.slow_down(std::chrono::milliseconds(40));
  const std::string content(4 << 20, 'x');
  for (const bool has_transfers : {true, false}) {
    Connection connection({.connect_timeout = std::chrono::seconds(30),
                           .stall_timeout = std::chrono::seconds(30),
                           .use_proxy = false,
                           .has_transfers = has_transfers});
    const auto answer = connection.exchange(
        {.method = "PUT", .origin = server.url(), .path = "/object", .content = as_bytes(content)},
        std::chrono::steady_clock::now() + std::chrono::seconds(1));
    EXPECT_EQ(answer.has_value(), has_transfers);
  }
}

}  // namespace
}  // namespace tributary::http
