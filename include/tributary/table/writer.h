// Keeps the table of one topic name up to date: creates it, exports the archived records, merges files and
// deletes those that are no longer used. Any broker can take over at any point, and two writers at a time
// only waste work. Calls wait for the store. One thread at a time.
#pragma once
#include "tributary/archive/segment_object.h"
#include "tributary/schema/catalog.h"
#include "tributary/table/outside_catalog.h"
#include "tributary/table/table.h"

namespace tributary::table {

struct WriterOptions {
  schema::Catalog* catalog = nullptr;  // null: there is no registry
  OutsideCatalog* outside = nullptr;   // null: the tables are not published
  // Returns the schema of a topic's JSON values, or null if it has none.
  std::function<Result<std::optional<formats::ValueSchema>>(const std::string& topic)> schema_of =
      [](const std::string&) { return std::nullopt; };
  TimestampMs retention_ms = 3'600'000;  // of snapshots, and of the files that only they use
  size_t commit_bytes = 32 << 20;        // of uncompressed rows
  int64_t file_bytes = 64 << 20;         // merges aim at this size
  size_t batch_limit = size_t{512} << 20;
};

// What a partition's leader says that it has archived.
struct Archived {
  archive::OffsetRange expected;  // see archive::find_gaps()
  Offset next = 0;
  LeaderEpoch epoch{};
  bool operator==(const Archived&) const = default;
};

// What the cluster has under the table's name.
struct Demand {
  std::optional<Uuid> topic_id = {};  // null: there is no such topic
  std::optional<Kind> kind = {};      // null: it asks for no table
  bool is_restoring = false;
  std::vector<std::optional<Archived>> partitions = {};  // null: its leader has not told
  TimestampMs archived_until = 0, complete_until = 0;    // what Metadata gets when all that is exported
};

class Backlog;

class Writer {
 public:
  // The options must outlive this object.
  Writer(Place place, const WriterOptions& options, Random random);
  ~Writer();

  struct Outcome {
    Status status = {};
    bool has_more = false;  // the next turn should follow at once
    bool follows = false;   // new rows are committed, whatever else has failed
  };
  Outcome take_turn(const Demand& demand, TimestampMs now);

  const Table& table() const { return table_; }
  // Nothing is left to do until a topic asks for this table.
  bool is_at_rest() const;
  // As in Metadata. An idle table is further than its last commit says.
  TimestampMs written_until() const;
  TimestampMs complete_until() const;

 private:
  Status refresh();
  Result<bool> follow(const Demand& demand);
  Result<bool> follow_deleted(const Demand& demand);
  Result<bool> begin(const Demand& demand);
  Result<bool> export_records(const Demand& demand);
  Status stop();
  Status list_name();
  Status publish();
  bool is_published() const { return options_.outside == nullptr || published_ == table_.version(); }
  Status purge();
  Result<bool> maintain();
  Status commit(Metadata next);
  CommitTerms terms() { return {random_, now_, options_.retention_ms}; }
  void forget();

  Table table_;
  const WriterOptions& options_;
  Random random_;
  TimestampMs now_ = 0;
  std::unique_ptr<Backlog> backlog_;  // null: the archive has not been looked at
  TimestampMs written_until_ = 0, complete_until_ = 0;
  std::optional<TimestampMs> deleted_since_;
  bool is_listed_ = false;              // see Place::name_key()
  int64_t purged_ = 0, published_ = 0;  // versions
  Status maintenance_;                  // the last outcome
  TimestampMs maintain_from_ = 0;
};

}  // namespace tributary::table
