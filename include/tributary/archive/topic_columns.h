// Which columns the hourly files of a topic have had, so that one query reads its whole folder. All
// partitions share the list. A writer stores a longer one with a conditional PUT before it writes files with
// new columns:
//
//   CLUSTER/TOPIC/TOPIC-ID/columns/N   the kind of `value`, a line end, and the columns as JSON
//
// N falls with each list, so a listing begins with the newest. A topic without a list takes over that of an
// earlier topic in the same folder. Calls wait for the store.
#pragma once
#include "tributary/archive/hourly_topic.h"
#include "tributary/formats/column_names.h"

namespace tributary::archive {

struct TopicColumns {
  enum class Value : uint8_t {
    kUndecided,   // the folder has no files yet
    kTyped,       // stable columns
    kBytes,       // older files have bytes there, so stable columns are in typed_value
    kPositional,  // earlier versions have written typed files
  };
  Value value = Value::kUndecided;
  formats::ColumnNames names = {};
  std::string first_schema = {};  // of kPositional: the Avro schema of the first typed file
  int64_t revision = 0;           // 0: the topic has no list of its own yet
};

Result<TopicColumns> read_topic_columns(const HourlyTarget& target, const HourlyTopic& topic);
// Stores them as the next revision. Returns false if another writer was faster.
Result<bool> store_topic_columns(ObjectStore& store, const HourlyTopic& topic, const TopicColumns& columns);

}  // namespace tributary::archive
