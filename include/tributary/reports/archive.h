// What a broker tells about the archive. Only brokers have the logs and the keys of the store. Each answer
// takes little time, so that the tool can show progress and be interrupted. None has a key, a value or a
// header of a record.
#pragma once
#include "tributary/base/ids.h"
#include "tributary/reports/report.h"

namespace tributary::reports {

template <typename Item = RawJson>
struct List {
  std::vector<Item> items;

  void fields(auto& f) { f("items", items); }
};

struct Range {
  Offset from = 0, until = 0;

  void cells(auto& f) { f.cells(from, until); }
};

// ---- the state of the archive on one broker

struct ArchiveTopicLag {  // of the partitions that are led there
  std::string topic;
  int64_t partitions = 0, index_sum = 0;
  int64_t unknown = 0;  // partitions of which it is not known yet how far they are archived
  int64_t lag = 0, lag_bytes = 0;
  double lag_seconds = 0;
  // With hourly files, as in archive::HourlyProgress. A time of 0 is not known.
  std::optional<TimestampMs> hourly_complete;
  TimestampMs archived_until = INT64_MAX, oldest_waiting = INT64_MAX;
  int64_t notes_version = 0;
  TimestampMs copied = INT64_MAX, told = 0;
  std::string waits_for = {};

  void fields(auto& f) {
    if (f.has(hourly_complete.has_value())) {
      f("archived_until_ms", archived_until, "hourly_complete_ms", hourly_complete);
      f("hourly_notes_version", notes_version, "hourly_oldest_waiting_ms", oldest_waiting);
    }
    if (f.has(copied != INT64_MAX))
      f("hourly_sources_ms", copied, "hourly_sources_told_ms", told, "hourly_waits_for", waits_for);
    f("index_sum", index_sum, "lag", lag, "lag_bytes", lag_bytes, "lag_seconds", lag_seconds);
    f("partitions", partitions, "topic", topic, "unknown", unknown);
  }
};
struct ArchiveProblem {
  std::string kind, reason;

  void fields(auto& f) { f("kind", kind, "reason", reason); }
};
inline constexpr std::string_view kArchiveStatus = "tributary.archive.status";
struct ArchiveStatus {
  int32_t broker = -1;
  std::string cluster_id, store;
  std::string fault;  // the first problem
  uint64_t last_uploads = 0, stored_bytes = 0, stored_objects = 0;
  std::vector<ArchiveTopicLag> topics;
  std::vector<ArchiveProblem> problems;  // in parts of their own

  void fields(auto& f) {
    f("broker", broker, "cluster_id", cluster_id, "fault", fault, "last_uploads", last_uploads);
    if (f.has(!problems.empty())) f("problems", problems);
    f("store", store, "stored_bytes", stored_bytes, "stored_objects", stored_objects);
    if (f.has(problems.empty())) f("topics", topics);
  }
};

// ---- what the store has

// A path follows. It says what the List has:
//   (empty)             the ids of the clusters
//   CLUSTER/            the names of its topics
//   CLUSTER/@settings   the items that archive/cluster_manifest.h describes
//   CLUSTER/TOPIC       a StoredTopic for each topic that had this name, the oldest first
//   CLUSTER/TOPIC/TOPIC-ID/FIRST/PARTITIONS/FROM/UNTIL, with /deleted if it includes deleted records
//                       the SpanFindings of a restore of this time, in partition FIRST and some of the next
inline constexpr TimestampMs kFromLogStart = -1;  // as FROM: where the lost logs began
inline constexpr std::string_view kArchiveContents = "tributary.archive.contents/";
inline constexpr std::string_view kArchivedSettings = "@settings";

struct StoredTopic {
  std::string id;
  int32_t partitions = 0;
  TimestampMs written = 0, deleted = 0;  // 0: it is not deleted
  TimestampMs stored_until = -1;         // the newest record of one partition; 0: none; -1: not known
  bool has_manifest = true;
  std::string unfinished_copy_of, damage, record, layout;
  std::map<std::string, std::string> configs;
  int32_t replicas = 0;  // 0: not known

  void fields(auto& f) {
    f("configs", configs, "damage", damage, "deleted_ms", deleted, "has_manifest", has_manifest);
    f("layout", layout, "partitions", partitions, "record", record);
    if (f.has(replicas > 0)) f("replicas", replicas);
    f("stored_until_ms", stored_until);
    f("topic_id", id, "unfinished_copy_of", unfinished_copy_of, "written_ms", written);
  }
};
struct SpanFinding {  // it has one of these; the offsets come last in each partition
  int32_t partition = 0;
  std::string damage = {};
  std::optional<Range> gap = {};
  bool open_end = false;
  std::optional<Offset> compacted = {};  // see archive::mark_compacted()
  std::optional<Range> offsets = {};
  TimestampMs latest = 0;               // of the last object
  std::optional<Offset> diverged = {};  // see archive::mark_diverged()
  int64_t trimmed = 0;                  // offsets that are left out because they are deleted
  Offset trimmed_until = 0;

  void fields(auto& f) {
    if (f.has(compacted.has_value())) f("compacted_from", compacted);
    if (f.has(diverged.has_value())) f("diverged_from", diverged);
    if (f.has(!damage.empty())) f("damage", damage);
    if (f.has(gap.has_value())) f("gap", gap);
    if (f.has(open_end)) f("open_end", open_end);
    if (f.has(offsets.has_value())) f("latest_ms", latest, "offsets", offsets);
    f("partition", partition);
    if (f.has(trimmed_until > 0)) f("trimmed", trimmed, "trimmed_until", trimmed_until);
  }
};

// ---- questions

inline constexpr std::string_view kArchiveQuestion = "tributary.archive.ask/";

struct Address {
  std::string cluster, topic;
  Uuid topic_id;
  int32_t partition = -1;

  void fields(auto& f) {
    f("cluster", cluster, "topic", topic, "topic_id", topic_id, "partition", partition);
  }
};

struct StoreAbility {
  std::string ability, fault;  // no fault: it works

  void cells(auto& f) { f.cells(ability, fault); }
};
struct StoreCheck : List<StoreAbility> {
  std::string store;

  void fields(auto& f) { List::fields(f), f("store", store); }
};
inline constexpr Question<NoArguments, StoreCheck> kCheckStore{kArchiveQuestion, "check"};

struct ChosenTopic {  // its records must be archived
  std::string name;
  Uuid id;
  int32_t partitions = 0;

  void cells(auto& f) { f.cells(name, id, partitions); }
};
inline constexpr Question<NoArguments, List<ChosenTopic>> kChosenTopics{kArchiveQuestion, "chosen"};

struct LeaderLog {
  Uuid topic_id;
  int32_t partition = 0;
  Range expected;  // what the archive must have, as far as it has no mark that says otherwise
  Offset end = 0;
  int64_t waiting = 0;  // committed records that are not archived
  bool is_late = false;
  Offset start = 0;

  void cells(auto& f) {
    f.cells(topic_id, partition, expected.from, expected.until, end, waiting, is_late, start);
  }
};
inline constexpr Question<NoArguments, List<LeaderLog>> kLeaderLogs{kArchiveQuestion, "partitions"};

struct PageStart {
  std::string prefix, after;

  void fields(auto& f) { f("prefix", prefix, "after", after); }
};
struct ListedObject {
  std::string key;
  uint64_t size = 0;

  void cells(auto& f) { f.cells(key, size); }
};
struct Page : List<ListedObject> {
  std::string next;  // the next page begins after it; empty: there is none

  void fields(auto& f) { List::fields(f), f("next", next); }
};
inline constexpr Question<PageStart, Page> kListObjects{kArchiveQuestion, "list"};

struct ObjectToRead {  // settings have only a key
  std::string key;
  Address address = {};
  std::optional<std::string> name = {};
  uint64_t size = 0;
  int32_t has_txn_index = 0;  // or 1

  void fields(auto& f) {
    f("key", key);
    if (f.has(name.has_value())) address.fields(f), f("name", name, "size", size, "txn_index", has_txn_index);
  }
};
struct ObjectsToRead {
  std::vector<ObjectToRead> objects;

  void fields(auto& f) { f("objects", objects); }
};
struct ReadObject {
  std::string key, fault;
  bool is_store_down = false;

  void cells(auto& f) { f.cells(key, fault, is_store_down); }
};
inline constexpr Question<ObjectsToRead, List<ReadObject>> kReadObjects{kArchiveQuestion, "read"};

struct OneCluster {
  std::string cluster;

  void fields(auto& f) { f("cluster", cluster); }
};
struct RecordedEnd {
  Uuid topic_id;
  int32_t partition = 0;
  Offset offset = 0;
  int32_t epoch = 0;
  bool has_start_mark = false;

  void cells(auto& f) { f.cells(topic_id, partition, offset, epoch, has_start_mark); }
};
inline constexpr Question<OneCluster, List<RecordedEnd>> kRecordedEnds{kArchiveQuestion, "ends"};

struct CompleteTopic {
  Uuid topic_id;
  TimestampMs until = 0;  // the archive has all records that were appended to it before

  void cells(auto& f) { f.cells(topic_id, until); }
};
struct LastState : List<CompleteTopic> {  // the list is empty unless the cluster had transactions
  TimestampMs written_ms = 0;             // when a broker last recorded its progress; 0: not known

  void fields(auto& f) { List::fields(f), f("written_ms", written_ms); }
};
inline constexpr Question<OneCluster, LastState> kLastState{kArchiveQuestion, "last-state"};

struct Gap {  // in the archive of this cluster
  Address address;
  Offset from = -1, until = -1;

  void fields(auto& f) { address.fields(f), f("from", from, "until", until); }
};
inline constexpr Question<Gap, List<>> kAcceptGap{kArchiveQuestion, "accept"};
// Accepts that tombstones may be missing from the gap's first offset on.
inline constexpr Question<Gap, List<>> kAcceptCompaction{kArchiveQuestion, "accept-compaction"};

// The leaders compare these topics, and the partitions with known gaps, and upload what is missing.
struct TopicsToRepair {
  std::vector<Uuid> ids;

  void fields(auto& f) { f("topic_ids", ids); }
};
inline constexpr Question<TopicsToRepair, List<>> kRepair{kArchiveQuestion, "repair"};

struct HourlyTopics : List<std::string> {
  std::optional<std::string> folder;
  std::string zone;
  bool is_in_bucket = false;

  void fields(auto& f) {
    if (f.has(folder.has_value())) f("folder", folder, "is_in_bucket", is_in_bucket);
    List::fields(f);
    if (f.has(folder.has_value())) f("zone", zone);
  }
};
inline constexpr Question<NoArguments, HourlyTopics> kHourlyTopics{kArchiveQuestion, "hourly"};

// The items are the folders with the notes of the topics from which a restore has brought back records.
struct Filed : List<std::string> {
  Offset until = 0;   // the records before it are in hourly files
  int32_t epoch = 0;  // of their log

  void fields(auto& f) { f("epoch", epoch), List::fields(f), f("until", until); }
};
inline constexpr Question<Address, Filed> kFiled{kArchiveQuestion, "filed"};

// Makes the hourly files again that have the record at this offset, and stores those of `keys`.
struct FilesToRemake {
  Address address;
  Offset offset = -1;
  std::vector<std::string> keys;

  void fields(auto& f) { address.fields(f), f("keys", keys, "offset", offset); }
};
struct RemadeFile {
  std::string key;

  void cells(auto& f) { f.cells(key); }
};
struct RemadeFiles : List<RemadeFile> {
  bool has_untyped_values = false;  // in the files that were written

  void fields(auto& f) { List::fields(f), f("has_untyped_values", has_untyped_values); }
};
inline constexpr Question<FilesToRemake, RemadeFiles> kRemakeFiles{kArchiveQuestion, "remake"};

struct SomeRows {  // of an hourly file
  std::string key;
  uint64_t size = UINT64_MAX;
  int32_t partition = -1;
  Offset from = -1, until = -1;

  void fields(auto& f) { f("key", key, "size", size, "partition", partition, "from", from, "until", until); }
};
// The items have the offsets and timestamps of the asked rows in turn, each as the difference to the last.
struct FileRows : List<std::vector<int64_t>> {
  struct Span {
    int32_t partition = 0;
    Range offsets;  // of its first row and its last one

    void cells(auto& f) { f.cells(partition, offsets); }
  };

  std::string damage;
  std::vector<Span> spans;  // in each part

  void fields(auto& f) {
    if (f.has(!damage.empty())) f("damage", damage);
    List::fields(f);
    if (f.has(damage.empty())) f("spans", spans);
  }
};
inline constexpr Question<SomeRows, FileRows> kFileRows{kArchiveQuestion, "rows"};

}  // namespace tributary::reports
