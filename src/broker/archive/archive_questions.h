// Answers the questions of tributary/reports/archive.h.
#pragma once
#include "shard/shard.h"
#include "tributary/reports/report.h"

namespace tributary::broker {

bool writes_to_store(std::string_view question);
// Runs on `shard`, and calls `done` once, on any thread.
void answer_question(Shard& shard, const std::string& question, const reports::TakeParts& done);

}  // namespace tributary::broker
