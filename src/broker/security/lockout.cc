#include "security/lockout.h"

#include <spdlog/spdlog.h>

#include <chrono>

#include "shard/audit_log.h"
#include "tributary/net/rate_limit.h"
#include "tributary/wire/own_tags.h"

namespace tributary::broker {

// Apache Kafka's nodes do not say which principal they have seen.
void warn_of_lockout(const wire::UnknownTags& tags) {
  constexpr int64_t kSecondsPerLine = 10;
  constexpr size_t kLongestReason = 500;
  static net::RateLimit limit;
  if (!limit.allow(std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count() /
                   kSecondsPerLine))
    return;
  const auto told = wire::find_own_tag(tags, wire::kRefusalTag);
  spdlog::error(
      "another node rejects this node's requests: {:?}; add that principal to super.users on all nodes",
      told ? std::string(as_text(*told).substr(0, kLongestReason)) : locked_out_text("a principal"));
}

}  // namespace tributary::broker
