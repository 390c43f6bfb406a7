// One version of an Iceberg table's metadata file. Beside what readers need, it has the writer's own state in
// the property tributary.state. So rows and positions are committed together. See docs/internals/tables.md.
#pragma once
#include <map>

#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"
#include "tributary/formats/column_names.h"
#include "tributary/formats/table_format.h"

namespace tributary::table {

enum class Kind : uint8_t {
  kRecords,  // a row for each record, partitioned by day
  kLatest,   // a row for each key of each Kafka partition, partitioned like the topic
};
std::string_view name_of(Kind kind);
std::optional<Kind> kind_named(std::string_view name);

// How far a partition of the topic is in the table.
struct Position {
  Offset start = 0;                    // earlier records were deleted before the table began
  Offset next = 0;                     // the table has the records below
  Offset list_from = 0;                // archived segments that begin earlier need not be listed
  LeaderEpoch epoch = kNoLeaderEpoch;  // of the leader whose log is meant
  Offset earlier_end = 0;              // below it, the table may have the rows of an earlier log or topic
  bool operator==(const Position&) const = default;
};

struct Amount {
  int64_t files = 0, rows = 0, bytes = 0;
  bool operator==(const Amount&) const = default;
};

// Files are named relative to the table's location, such as data/NAME.parquet.
struct Snapshot {
  int64_t id = 0, parent = 0;
  int64_t version = 0;  // its sequence number
  TimestampMs time = 0;
  int32_t schema_id = 0;
  std::string manifest_list, operation;
  Amount added, deleted, total;
  bool operator==(const Snapshot&) const = default;
};

// At this time, this version with this manifest list was the current one.
struct Checkpoint {
  int64_t version = 0;
  TimestampMs time = 0;
  std::string manifest_list;
  bool operator==(const Checkpoint&) const = default;
};

struct Metadata {
  int64_t version = 0;
  std::string uuid, location;
  Kind kind = Kind::kRecords;
  TimestampMs updated = 0;
  std::map<int32_t, std::vector<formats::TableField>> schemas;  // by ID; the last is the current one
  std::vector<Snapshot> snapshots;                              // the last is the current one
  std::map<int64_t, TimestampMs> log;                           // of the previous versions

  Uuid topic_id;
  std::vector<Uuid> ancestors;      // the topics whose records it continues, because of restores
  std::vector<Uuid> former_topics;  // all that have had a table of this name before
  bool is_stopped = false;          // the topic is deleted, or no longer asks for a table
  std::vector<Position> positions;
  formats::ColumnNames names;
  TimestampMs written_until = 0;   // it has all records that were appended before; 0: not known
  TimestampMs complete_until = 0;  // the same, also for the sources of links
  int64_t unparsed = 0;            // values that did not fit their schemas
  // When `checkpoint` is old enough, it becomes `swept`: all earlier files that it does not use are deleted.
  // The manifest list of `swept` is empty when that is done.
  Checkpoint checkpoint, swept;

  const std::vector<formats::TableField>& fields() const { return schemas.rbegin()->second; }
  const Snapshot& current() const { return snapshots.back(); }
};

// `versions_url` is that of the folder with the metadata files.
std::string to_json(const Metadata& metadata, const std::string& versions_url);
// Fails with kCorruption. The result has a schema and a snapshot.
Result<Metadata> parse_metadata(std::string_view text);

// Both as Iceberg writes them in metadata files and manifests.
std::string schema_json(int32_t id, const std::vector<formats::TableField>& fields);
std::string partition_fields_json(Kind kind);

std::string version_name(int64_t version);
// Returns the version for which a file was written. Its name begins with it.
std::optional<int64_t> version_in(std::string_view key);
// Returns the last two parts of a file's URL.
std::string relative_name(std::string_view url);

}  // namespace tributary::table
