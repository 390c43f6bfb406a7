// Where and how a broker writes hourly files. The same for all topics; it does not change while the broker
// runs.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "tributary/archive/hourly_files.h"
#include "tributary/archive/segment_object.h"

namespace tributary::archive {

struct HourlyTarget {
  ObjectStore& store;  // has the records, and the notes on their files
  FileStore& files;    // gets the files; the same object as `store` unless they go to HDFS
  std::string folder;  // what the names of all files begin with
  std::vector<std::string> name_nodes = {};  // of HDFS
  HourlyOptions options = {};                // without a schema
  TimestampMs grace_ms = 0;                  // files are written so long after the end of their hour

  // Returns the schema of a topic's JSON values, or null if it has none.
  std::function<Result<std::optional<formats::ValueSchema>>(const std::string& topic)> schema_of =
      [](const std::string&) { return std::nullopt; };
  // Says whether the operator lets a topic with older files change to stable columns
  // (archive/topic_columns.h).
  std::function<bool(const std::string& topic)> wants_stable_columns = [](const std::string&) {
    return false;
  };
  // Is told of files that have been written.
  std::function<void(const HourlyFiles&)> on_files = [](const HourlyFiles&) {};
  // Is told of each gap that the files come to, and of what happens then.
  std::function<void(const PartitionAddress&, const OffsetRange&, std::string_view consequence)> on_gap =
      [](const PartitionAddress&, const OffsetRange&, std::string_view) {};
  // Is told why files that have been written lack typed fields of a registered schema, or have them
  // elsewhere.
  std::function<void(const PartitionAddress&, std::string_view why)> on_untyped = [](const PartitionAddress&,
                                                                                     std::string_view) {};

  bool is_in_bucket() const { return &files == &store; }

  // Returns when the records of an object must be in files. An object that was filled across the end of an
  // hour counts for the earlier hour. A few late records among new ones do not hurry the files, and a
  // producer whose clock is ahead does not delay them.
  TimestampMs due_of(const SegmentObject& object, TimestampMs now) const {
    return due_of(std::min(std::max(object.earliest, object.latest - grace_ms), now));
  }
  TimestampMs due_of(TimestampMs record_time) const {
    return end_of(hour_of(record_time, options.zone), options.zone) + grace_ms;
  }
};

}  // namespace tributary::archive
