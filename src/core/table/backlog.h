// What the archive had for a table at the last look, and is not exported yet. Partitions are listed only if
// their leaders report a change, and only when the backlog is empty.
#pragma once
#include "export.h"

namespace tributary::table {

class Backlog {
 public:
  // `topic` is the address of its partition 0.
  Backlog(archive::ObjectStore& store, archive::PartitionAddress topic, TimestampMs now)
      : store_(store), topic_(std::move(topic)), since_(now) {}

  bool is_empty() const { return waiting_.empty(); }
  TimestampMs since() const { return since_; }

  // The topic is deleted if the demand has no ID. Then no log can fill a gap, so the table passes it.
  Status look(const Demand& demand, Export& rows);
  // Exports segments until `rows` has committed, or until none is left.
  Status drain(Export& rows);

  // Of the last look.
  const Demand& demand() const { return demand_; }
  const Status& obstacle() const { return obstacle_; }  // the first reason for which a partition waits
  bool is_finished() const { return is_finished_; }     // see Waiting

 private:
  void add(Waiting waiting, const Metadata& table);

  archive::ObjectStore& store_;
  const archive::PartitionAddress topic_;
  const TimestampMs since_;
  Demand demand_;
  std::map<int32_t, std::optional<Archived>> seen_;
  std::multimap<int64_t, Waiting> waiting_;  // in the order of the export
  Status obstacle_;
  bool is_finished_ = false;
};

}  // namespace tributary::table
