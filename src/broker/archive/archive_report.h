// Serves the reports of tributary/reports/archive.h. Each function calls `done` once, on any thread.
#pragma once
#include "shard/shard.h"
#include "tributary/reports/report.h"

namespace tributary::broker {

void ask_archive_status(Shard& shard, std::string_view, reports::TakeParts done);
void ask_archive_contents(Shard& shard, std::string_view path, reports::TakeParts done);
void ask_archive_question(Shard& shard, std::string_view question, reports::TakeParts done);

// Returns what takes the answer on any thread. If that is late while the store fails, `done` gets the store's
// error instead. Runs on `shard`, and needs an archive.
reports::TakeParts with_slow_report(Shard& shard, reports::TakeParts done);

}  // namespace tributary::broker
