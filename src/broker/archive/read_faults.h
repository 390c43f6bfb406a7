// Watches the requests that the readers of a shard's partitions send to the store. If those of a partition
// fail or get no answer, it raises an ArchiveProblem. The problem ends when the same request succeeds, or
// when nobody has sent it for a while. Runs on its shard.
#pragma once
#include <map>
#include <optional>
#include <string>

#include "archive/archive_problems.h"
#include "shard/shard.h"

namespace tributary::broker {

class ReadFaults {
 public:
  using Key = std::pair<Uuid, int32_t>;  // topic and partition

  explicit ReadFaults(Shard& shard) : shard_(shard) {}

  // Each begin() is followed by one end(). `object` is the name of what was read, or empty for a listing.
  void begin(const archive::PartitionAddress& address);
  void end(const Key& key, const std::string& object, const Status& outcome);
  // The object has been read, maybe ahead of its readers.
  void note_success(const Key& key, const std::string& object);

  // Returns the partition's problem, if it has one. The message names partition, store and key.
  std::optional<Error> of(const Key& key) const;
  // Returns the error of this request if it has failed so recently that it should not be repeated yet.
  Status check_pause(const Key& key, const std::string& object) const;
  // Returns the error for a client that cannot wait for the store any longer.
  Error silence(const archive::PartitionAddress& address) const;
  void stop();

 private:
  struct Reads {
    Reads(ArchiveProblems& problems, archive::PartitionAddress of)
        : address(std::move(of)), problem(problems, ArchiveTrouble::kRead) {}

    archive::PartitionAddress address;
    int pending = 0;
    int64_t waits_since_ns = 0;  // the pending requests have got no answer since
    std::optional<Error> fault;
    std::optional<std::string> failed_object;  // null: the fault is that the store is silent
    int64_t failed_ns = 0;
    ArchiveProblem problem;

    void clear_fault() {
      fault.reset();
      failed_object.reset();
      problem.clear();
    }
  };

  Error explain(const archive::PartitionAddress& address, const Error& cause) const;
  void raise(Reads& reads, const Error& cause, std::optional<std::string> object);
  void review_later();
  void review();

  Shard& shard_;
  std::map<Key, Reads> partitions_;  // those with pending requests or a fault
  net::TimerQueue::Handle timer_;
  bool is_stopped_ = false;
};

}  // namespace tributary::broker
