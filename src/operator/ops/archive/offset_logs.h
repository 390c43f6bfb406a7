// Reads what groups have committed: in the archive's copies of __consumer_offsets, and in this cluster's own.
// The same for the start offsets of share groups, in __share_group_state.
#pragma once
#include "archive/archived_starts.h"

namespace tributary::ops {

inline constexpr const char* kGroupOffsetsTopic = "__consumer_offsets";

struct OffsetLogs {
  std::vector<std::string> clusters;  // whose archives are read, the oldest first
  bool with_own_log = false;          // it has the commits that are not archived yet
  std::optional<TimestampMs> since =
      {};  // null: a usual span before `end`, or before the last record of a log
  TimestampMs end = INT64_MAX;
  std::string copy = {};                // the name of the temporary topic
  bool is_patient = false;              // waits longer than the session's timeout
  TimestampMs complete_ms = INT64_MAX;  // of the archive; see ArchivedOffsets::begin_log()
};
struct ReadOffsets {
  ArchivedOffsets offsets;
  ArchivedStarts starts;
  bool is_archived = false;  // one of the clusters has archived offsets at all
  bool has_records = false;  // in the span, or in the own log
  bool has_gaps = false;
};
// Returns null if a broker has refused, which is reported then.
Result<std::optional<ReadOffsets>> read_offset_logs(Session& session, const OffsetLogs& logs);
// The same for a command that may run twice at a time. It adds the time to the name of its copy. At its end
// it deletes all copies whose names begin with `logs.copy`, because an interrupted command leaves one behind.
Result<std::optional<ReadOffsets>> read_offset_logs_apart(Session& session, const OffsetLogs& logs);

}  // namespace tributary::ops
