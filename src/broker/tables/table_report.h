// Answers the questions of tributary/reports/tables.h.
#pragma once
#include "tables/table_service.h"
#include "tributary/reports/tables.h"

namespace tributary::broker {

// Runs on `shard`, and calls `done` once, on any thread.
void answer_table_question(Shard& shard, TableService& tables, const std::string& question,
                           const reports::TakeParts& done);
bool changes_table(std::string_view question);

}  // namespace tributary::broker
