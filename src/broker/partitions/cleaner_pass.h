// One pass of the log cleaner over a log. Its steps run on a worker's thread, and the segments are swapped on
// the shard that owns the log. The work that is posted for it keeps it alive. It reports its end once, on the
// worker's thread.
#pragma once
#include <functional>
#include <memory>

#include "partitions/partition_service.h"
#include "tributary/base/uuid.h"
#include "tributary/net/io_throttle.h"
#include "tributary/storage/cleaner.h"

namespace tributary::broker {

// A log that could be cleaned, as its shard reported it.
struct CleanerCandidate {
  Uuid topic_id;
  size_t shard = 0;
  storage::TopicPartition name;
  std::string directory;
  storage::CleanableLog found;
  int64_t overdue_ms = 0;
  bool checkpoint_lags = false;
};

class CleanerPass : public std::enable_shared_from_this<CleanerPass> {
 public:
  using Ended = std::function<void(std::shared_ptr<CleanerPass>, Status)>;
  CleanerPass(PartitionService& service, net::WorkerPool& pool, net::IoThrottle& throttle,
              CleanerCandidate candidate, std::unique_ptr<storage::Cleaning> cleaning, Ended ended);

  void start();
  // Starts no further step. The owner of the pool then waits for the current one. Any thread.
  void stop() { stopping_ = true; }
  // Allows the next pass over the log. Runs on the shard.
  void release(std::function<void(storage::Log&)> before, std::function<void()> then);

  const CleanerCandidate& candidate() const { return candidate_; }
  storage::Cleaning& cleaning() { return *cleaning_; }
  int64_t begun_ns() const { return begun_ns_; }

 private:
  void run();
  void step_on();
  void wait(int64_t delay_ns);
  void swap();
  void swap_here();
  void end(Status status);

  PartitionService& service_;
  Node& node_ = service_.node;
  net::WorkerPool& pool_;
  net::IoThrottle& throttle_;
  const CleanerCandidate candidate_;
  std::unique_ptr<storage::Cleaning> cleaning_;
  Ended ended_;
  const int64_t begun_ns_;
  uint64_t bytes_paid_ = 0;  // the delays so far cover these
  std::atomic<bool> stopping_{false};
};

}  // namespace tributary::broker
