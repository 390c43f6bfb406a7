// Answers the questions of tributary/reports/activity.h.
#pragma once
#include "shard/shard.h"
#include "tributary/reports/report.h"

namespace tributary::broker {

// Runs on `shard`, and calls `done` once, on any thread.
void ask_activity(Shard& shard, std::string_view question, reports::TakeParts done);
// Returns whether the answer has the names of users or groups.
bool asks_for_clients(std::string_view question);

}  // namespace tributary::broker
