// Asks the brokers what the archive has of a topic that is to be restored.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "tributary/ops/archive_verbs.h"

namespace tributary::ops {

// Whose records are restored, and which.
struct ArchiveSource {
  std::string cluster;
  TimestampMs from = 0, until = INT64_MAX;
  bool names_namesakes = true;  // false: the caller knows them, and has chosen among them
  // The next three are of a recovery. It restores only what the logs had at the time of the loss.
  TimestampMs lost_ms = 0;
  TimestampMs complete_ms = INT64_MAX;  // the archive has all transactions that committed until then
  bool has_group_configs = false;

  bool includes_deleted = false;

  bool has_span() const { return from > 0 || until < INT64_MAX; }
};

struct ArchivedTopic {
  std::string name, id;
  int32_t partitions = 0;
  TimestampMs newest_record = 0;  // in one of its partitions; 0: not known
  TimestampMs deleted = 0;        // since when the topic is known to be deleted; 0: it is not
  bool is_replaced = false;       // a newer topic has its name
  bool has_settings = true;
  std::map<std::string, std::string> configs = {};
  std::string record = {}, layout = {};  // see archive::TopicManifest
  int32_t replicas = 0;                  // 0: not known

  // What the span has.
  std::vector<Offset> ends = {};            // by partition
  std::vector<TimestampMs> end_times = {};  // of the last objects; 0: not known
  int64_t offsets = 0;                      // with those of the gaps
  int64_t trimmed = 0;                      // offsets that are left out because they are deleted
  std::vector<Offset> trimmed_until = {};   // by partition
  PartitionGaps gaps = {};
  std::vector<std::string> damage = {};      // of objects
  std::vector<int32_t> open_ends = {};       // partitions that have no mark where their logs ended
  std::map<int32_t, Offset> compacted = {};  // by partition: tombstones from there on may be missing
  std::map<int32_t, Offset> diverged = {};   // by partition: a rollback has removed the records from there on

  bool is_known_to_be_empty() const { return !ends.empty() && offsets == 0 && damage.empty(); }
};

// `found` is what the archive has of a name; not empty. Returns the topic that a restore takes by default.
const StoredTopic& choose_archived(const std::vector<StoredTopic>& found);

// Returns the id of the topic that had the name last, if it was not deleted before `until`.
std::optional<std::string> last_living(const std::vector<StoredTopic>& found, TimestampMs until = INT64_MAX);
// Returns the deleted topic whose name the one with the id `present` has taken in the last week, or null.
const StoredTopic* find_displaced(const std::vector<StoredTopic>& found, const std::string& present,
                                  TimestampMs now);

// Finds the topic with this id, or else the newest one with records. Notes the other topics of that name.
Result<ArchivedTopic> find_archived_topic(Session& session, const ArchiveSource& source,
                                          const std::string& name, const std::string& id);

// Returns the names of the topics that a cluster has archived. If there are none, the error names the
// clusters that the archive has.
Result<std::vector<std::string>> list_archived_topics(Session& session, const std::string& cluster);
// Fails in the same way if the archive has nothing at all of the cluster.
Status check_archiving_cluster(Session& session, const std::string& cluster);

}  // namespace tributary::ops
