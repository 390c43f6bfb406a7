#include <fmt/format.h>

#include "tributary/coordinator/view.h"

namespace tributary::coordinator {

std::optional<std::string> view_fault(const ViewPosition& position, const LogState& log) {
  if (position.topic_id != log.topic_id) return "it belongs to another topic of that name";
  const Offset applied = position.applied;
  if (applied >= log.end) return fmt::format("it has offset {}, but the log ends at {}", applied, log.end);
  if (log.start > applied + 1)
    return fmt::format("it ends at offset {}, but the log begins at {}", applied, log.start);
  if (log.cleaned_to > applied + 1) {
    return fmt::format("it ends at offset {}, and compaction may have removed tombstones up to {}", applied,
                       log.cleaned_to);
  }
  if (applied < 0) return std::nullopt;  // nothing applied: any log goes on from there
  // The batch at `applied` has that epoch only if the epoch ends after it and the previous epoch does not.
  const bool ends_before = log.end_of_epoch(position.leader_epoch) <= applied;
  const bool begins_after =
      log.start <= applied && log.end_of_epoch(LeaderEpoch{raw(position.leader_epoch) - 1}) > applied;
  if (ends_before || begins_after) {
    return fmt::format("it has offset {} of leader epoch {}, but the log has another epoch there", applied,
                       raw(position.leader_epoch));
  }
  return std::nullopt;
}

}  // namespace tributary::coordinator
