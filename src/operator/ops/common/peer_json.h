// Brokers tell about links and the archive in JSON, and the library throws if a field has another type.
#pragma once
#include <fmt/format.h>

#include "tributary/base/json.h"
#include "tributary/base/result.h"

namespace tributary::ops {

// Returns what `operation` returns, or kCorruption if it has met such a field.
template <typename Operation>
auto reading_peer_json(Operation operation) -> decltype(operation()) {
  try {
    return operation();
  } catch (const nlohmann::json::exception& error) {
    return fail(Errc::kCorruption, fmt::format("a broker returned a malformed report: {}", error.what()));
  }
}

}  // namespace tributary::ops
