// Waits for the brokers to restore topics, and finds out what they have restored.
#pragma once
#include <span>

#include "archive/restores.h"
#include "tributary/ops/links.h"

namespace tributary::ops {

struct RestoreProgress {
  std::string text;
  bool is_stuck = false;  // at damaged objects
};
RestoreProgress progress_of(const std::vector<LinkStatus>& links, std::span<const RestoreOrder> orders);

// Returns when clients can write to all topics. Notes the progress, and what the brokers wait for. Fails at
// `end`, and if only damaged objects are left.
Status wait_until_restored(Session& session, std::span<const RestoreOrder> orders, Deadline end);

// Also reports the transactions that the brokers had to abort, and the gaps that they have found only while
// they copied. It adds those gaps to the order.
Result<RestoredRecords> count_restored(Session& session, RestoreOrder& order);

}  // namespace tributary::ops
