// `tributary archive ...` and `tributary restore`: records in an object store.
#pragma once
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tributary/ops/archives.h"
#include "tributary/ops/group_verbs.h"
#include "tributary/ops/session.h"
#include "tributary/ops/topics.h"
#include "tributary/wire/archive_notes.h"

namespace tributary::ops {

struct ArchiveStatusOptions {};
// If a broker cannot be reached, it ends early with what the others tell.
Result<ArchiveStatus> archive_status(Session& session, const ArchiveStatusOptions& options);

struct ArchiveCheckOptions {};
struct StoreCheck {
  int32_t broker = -1;
  std::string store, fault;
  std::vector<reports::StoreAbility> abilities;
};
Json to_json(const StoreCheck& check);
// Has each broker try whether the store can do what the archive needs.
Result<std::vector<StoreCheck>> archive_check(Session& session, const ArchiveCheckOptions& options);

struct ArchiveVerifyOptions {
  std::vector<std::string> topics;  // empty: all
  std::string cluster;              // empty: this one
  bool deep = false;                // also reads every object
  bool accept_gaps = false;
};
struct ArchiveFinding {
  std::string kind;
  std::optional<int32_t> partition;
  std::optional<Offset> start_offset, end_offset;
  std::string message;
};
struct VerifiedTopic {
  std::string name;
  Uuid id;
  uint64_t objects = 0, bytes = 0;
  std::optional<int64_t> waiting;  // records; missing if the topic is not archived now
  std::string status;
  std::vector<ArchiveFinding> findings;
};
struct VerifiedArchive {
  std::string cluster;
  bool deep = false;
  std::string settings_fault;
  std::vector<VerifiedTopic> topics;
};
Json to_json(const ArchiveFinding& finding);
Json to_json(const VerifiedTopic& topic);
Json to_json(const VerifiedArchive& archive);
// Compares the archive with the logs, and has the leaders upload again what it lacks.
Result<VerifiedArchive> archive_verify(Session& session, const ArchiveVerifyOptions& options);

struct ArchiveListOptions {
  std::string cluster;  // empty: this one
  bool clusters = false;
};
struct ArchivedNames {
  std::vector<std::string> names;
};
Json to_json(const ArchivedNames& list);
// Lists the topics that a cluster has archived, or the clusters that share the bucket.
Result<ArchivedNames> archive_list(Session& session, const ArchiveListOptions& options);

struct ArchiveSettingsOptions {
  std::string cluster;  // empty: this one
};
struct ArchivedSettings {
  Json items;  // as read_archived_settings() returns them
};
Json to_json(const ArchivedSettings& settings);
// Returns the settings, users, quotas and access rules that a cluster has archived.
Result<ArchivedSettings> archive_settings(Session& session, const ArchiveSettingsOptions& options);

struct RestoreOptions {
  std::vector<std::string> topics;
  bool all = false;         // all topics of `cluster`
  std::string cluster;      // that archived them; empty: this one
  std::string topic_id;     // if there were several topics of this name; empty: the last with records
  std::string into;         // name here; empty: the same
  std::string from, until;  // span of time; empty: everything
  std::vector<std::string> configs;  // instead of those that the topic had
  int16_t replicas = -1;             // -1: the cluster's default
  bool includes_deleted =
      false;  // trimmed records and the values of deleted keys; with `all`, deleted topics
  bool dry_run = false;
  bool wait = false;  // until all records are here, which can take any time
  // The brokers restore it by an order. So a topic of the name that clients have written to makes room, too.
  bool sets_aside = false;
  bool is_recovery = false;  // the archived settings replace this cluster's own
  // If this cluster enforces no access rules, `save_file` gets them for this file. Empty: they are not saved.
  std::string acl_file;
  std::function<Status(const std::string& path, const std::string& text)> save_file;
};

using PartitionGaps = std::map<int32_t, std::set<wire::ArchiveNotes::Gap>>;

struct RestoredRecords {
  int64_t count = 0;     // without those of aborted transactions
  bool is_exact = true;  // otherwise a leader has changed, and the offsets of its partition were counted
  int64_t transactions_in_doubt = 0;  // these are aborted, but may have been committed
  TimestampMs last_commit_ms = 0;     // of the other transactions
};
struct ArchivedEnd {
  Offset offset = 0;
  TimestampMs time = 0;  // of the newest record in the last object; 0: not known
};
struct RestoredTopic {
  std::string name;  // here
  int32_t partitions = 0;
  std::string cluster, source_topic, source_topic_id;
  std::string records_until, deleted;  // times as in RFC 3339; empty: there is none
  std::string status;                  // VALID, RESTORING or RESTORED
  PartitionGaps gaps;
  std::optional<RestoredRecords> records;  // only after a wait
  std::vector<ArchivedEnd> ends;           // by partition
};
Json to_json(const RestoredTopic& topic);
// Creates topics with the records, offsets and settings that the archive has. They are read-only until all
// records are here.
Result<std::vector<RestoredTopic>> restore(Session& session, const RestoreOptions& options);

struct GroupRestoreOptions {
  GroupNames groups;    // regular expressions; if empty, all
  std::string cluster;  // that archived them; empty: this one
  std::string since;    // empty: seven days before the last commit; older offsets had expired
};
struct RestoredOffset {
  std::string group;
  PartitionId partition;
  Offset offset = 0;
  wire::ErrorCode error{};
};
Json to_json(const RestoredOffset& restored);
// Commits the offsets that the archive has, where groups have none.
Result<std::optional<std::vector<RestoredOffset>>> group_restore(Session& session,
                                                                 const GroupRestoreOptions& options);

}  // namespace tributary::ops
