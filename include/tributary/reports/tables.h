// What a broker tells about Iceberg tables. No answer has a key, a value or a header of a record.
#pragma once
#include "tributary/reports/archive.h"

namespace tributary::reports {

inline constexpr std::string_view kTableQuestion = "tributary.table.ask/";

// For the writers of tables: a partition that this broker leads. The times are as in archive::HourlyProgress.
struct ArchivedPartition {
  Uuid topic_id;
  int32_t partition = 0, epoch = 0;
  Offset next = 0;
  Range expected;
  TimestampMs archived = 0, copied = INT64_MAX, told = 0;

  void cells(auto& f) { f.cells(topic_id, partition, epoch, next, expected, archived, copied, told); }
};
inline constexpr Question<NoArguments, List<ArchivedPartition>> kArchivedPartitions{kTableQuestion,
                                                                                    "archived"};

struct TableFacts {
  std::string topic, kind;
  std::string state;  // starting, backfilling, following, stalled or stopped; empty if there is no table
  std::optional<int64_t> rows = {}, files = {}, bytes = {}, unparsed = {};
  TimestampMs written_until = 0, complete_until = 0;  // 0: not known
  std::optional<int32_t> broker = {};                 // that writes it
  std::string problem = {};

  void fields(auto& f) {
    f("topic", topic, "kind", kind, "state", state, "rows", rows, "files", files, "bytes", bytes);
    f("unparsed", unparsed, "written_until_ms", written_until, "complete_until_ms", complete_until);
    f("broker", broker, "problem", problem);
  }
};
// The tables that this broker writes. Each topic that asks for a table has another item, without a `broker`.
inline constexpr Question<NoArguments, List<TableFacts>> kWrittenTables{kTableQuestion, "written"};
inline constexpr Question<NoArguments, List<std::string>> kStoredTables{kTableQuestion, "stored"};

struct OneTable {
  std::string topic;

  void fields(auto& f) { f("topic", topic); }
};
struct TableColumn {
  int32_t id = 0;
  std::string name, type;

  void cells(auto& f) { f.cells(id, name, type); }
};
struct StoredTable : List<TableColumn> {
  TableFacts facts;
  std::string location, metadata_location;
  int64_t snapshots = 0;
  std::vector<std::string> former_locations;  // in the last part

  void fields(auto& f) {
    List::fields(f), f("facts", facts, "location", location, "metadata_location", metadata_location);
    f("snapshots", snapshots, "former_locations", former_locations);
  }
};
inline constexpr Question<OneTable, StoredTable> kStoredTable{kTableQuestion, "describe"};
inline constexpr Question<OneTable, List<>> kDropTable{kTableQuestion, "drop"};

// The first question with a token begins a verification. It is given up if nobody asks for a minute.
struct TableToVerify {
  std::string topic;
  int64_t token = 0;

  void fields(auto& f) { f("topic", topic, "token", token); }
};
struct VerifiedTable : List<std::string> {  // the items are examples of faults
  bool is_done = false;
  int64_t rows = 0, matched = 0, missing = 0, duplicated = 0, unexpected = 0, unchecked = 0;
  std::string delay = {};  // until it is done: why requests to the store fail, if they do

  void fields(auto& f) {
    List::fields(f), f("done", is_done, "rows", rows, "matched", matched, "missing", missing);
    f("duplicated", duplicated, "unexpected", unexpected, "unchecked", unchecked, "delay", delay);
  }
};
inline constexpr Question<TableToVerify, VerifiedTable> kVerifyTable{kTableQuestion, "verify"};

}  // namespace tributary::reports
