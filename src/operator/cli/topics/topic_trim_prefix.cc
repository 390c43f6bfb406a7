#include "topics/topic_trim_prefix.h"

#include <fmt/format.h>
#include <unistd.h>

#include <iostream>

#include "common/commands.h"
#include "topics/topic_tables.h"
#include "tributary/base/streams.h"
#include "tributary/client/interrupt.h"

namespace tributary::cli {
namespace {

// Asks on the terminal. A script has to use --no-confirm.
Status confirm_trims(Session& session, const std::vector<PlannedTrim>& trims) {
  if (isatty(STDIN_FILENO) == 0) {
    return fail(Errc::kInvalidArgument, "this deletes records; add --no-confirm to proceed");
  }
  note_trimmed_records(session, trims);
  session.report.pass_footnotes();
  Offset records = 0;
  for (const PlannedTrim& trim : trims) records += std::max<Offset>(0, trim.offset - trim.start);
  print_error(fmt::format("Delete up to {} records in {} partitions? [y/N] ", records, trims.size()));
  std::string answer;
  pollfd input{STDIN_FILENO, POLLIN, 0};
  if (Interrupt::poll({&input, 1}, std::chrono::hours(24)) > 0) std::getline(std::cin, answer);
  if (answer == "y" || answer == "Y" || answer == "yes") return {};
  return fail(Errc::kBusy, "not confirmed; nothing was deleted");
}

}  // namespace

Status topic_trim_prefix(Session& session, const TrimPrefixOptions& options) {
  TRIBUTARY_ASSIGN(const auto trims, plan_trims(session, options));
  std::vector<TrimmedPartition> trimmed;
  if (options.dry_run) {
    for (const PlannedTrim& trim : trims) trimmed.push_back(preview_of(trim));
    note_trimmed_records(session, trims);
  } else if (!trims.empty()) {
    if (!options.no_confirm) TRIBUTARY_TRY(confirm_trims(session, trims));
    trimmed = trim_partitions(session, trims);
  }
  show_result(session, trimmed, static_cast<const TopicTrimOptions&>(options), print_trimmed_partitions);
  return {};
}

}  // namespace tributary::cli
