// Finishes the archive of a partition whose topic was deleted: uploads the rest of its log, also what is
// behind open transactions, and marks where the log ended. Any replica can do that. Blocks.
#pragma once
#include "tributary/archive/topic_manifest.h"
#include "tributary/archive/upload.h"
#include "tributary/base/random.h"

namespace tributary::archive {

// What a replica knew of its log when the topic was deleted.
struct LastTerm {
  LeaderEpoch leader_epoch{};
  Offset first_expected = 0;  // as in TermMarks
  Offset archived = 0;        // the archive has the log at least up to here
  Offset end = 0;
  bool is_complete = false;  // the replica had all committed records
  bool is_tiered = false;
  std::vector<OffsetRange> absent = {};  // as in UploadTask
  bool operator==(const LastTerm&) const = default;
};

// Returns false if the log has records that cannot be archived: it is damaged, or the archive has another log
// of this partition. A call that has failed can be repeated.
Result<bool> finish_partition(ObjectStore& store, const PartitionAddress& address, const storage::Log& log,
                              const LastTerm& term, Random& random, TimestampMs now);

// Returns whether another replica has finished the partition, and has left nothing to add. `marks` is what
// list_marks() returned.
bool is_finished(const SegmentListing& marks, const LastTerm& term);

// A broker keeps this beside the log until the partition is finished.
struct DeletedLog {
  std::string topic;
  LastTerm term = {};
  Offset start = 0, recovery_point = 0;
  NodeId leader = kNoNode;
  bool is_backup = false;  // otherwise the topic was only tiered
  bool is_hourly = false;
  TimestampMs deleted = 0;
  TopicManifest manifest = {};  // without partitions if it is not known
  bool operator==(const DeletedLog&) const = default;
};
std::string to_json(const DeletedLog& log);
std::optional<DeletedLog> parse_deleted_log(std::string_view text);

}  // namespace tributary::archive
