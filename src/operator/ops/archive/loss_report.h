// What a recovery has lost. Once the hold has ended, links and uploads go on, and nothing shows it any more.
// So it is stored in the cluster before, for a command that is repeated.
#pragma once
#include "archive/copied_offsets.h"

namespace tributary::ops {

struct LossReport {
  std::string cluster;                  // the lost one's id
  TimestampMs complete_ms = INT64_MAX;  // as in ArchiveSource
  CopiedOffsets copied = {};
};
Status store_loss_report(Session& session, const LossReport& report);
// Returns null if there is none, or none that can be read.
Result<std::optional<LossReport>> read_loss_report(Session& session);

// `recovery` has its topics. Adds its partitions and unarchived topics, and reports the losses and what to
// do.
void conclude_recovery(Report& report, const RecoverOptions& options, const LossReport& losses,
                       Recovery& recovery);

}  // namespace tributary::ops
