// The log cleaner. Cleans the compacted log that needs it most, and then looks again. If there is nothing to
// do, it looks again after log.cleaner.backoff.ms. At most log.cleaner.threads passes run at a time. Each has
// its own thread with low priority, so shards and cold reads do not wait for them. Runs on the control
// thread, except for collect().
//
// A log that cannot be cleaned (because of a damaged batch, or because the keys of one batch do not fit the
// map) is logged and skipped until the cleaner's settings change or the broker restarts. If a disk fails,
// cleaning is retried.
#pragma once
#include <map>
#include <memory>
#include <vector>
#include "tributary/net/timer.h"

#include "partitions/cleaner_checkpoints.h"
#include "partitions/cleaner_pass.h"
#include "partitions/partition_service.h"
#include "tributary/base/metrics.h"
#include "tributary/base/random.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

class LogCleaner {
 public:
  // Called on the control thread after each pass that has cleaned its log.
  using Cleaned = std::function<void(const storage::TopicPartition&)>;
  LogCleaner(PartitionService& service, const CleanerCheckpoints::Directories& directories,
             Cleaned on_cleaned);
  ~LogCleaner();

  CleanerCheckpoints& checkpoints() { return checkpoints_; }
  // To be called when all logs are open.
  Status start();
  void reconfigure();  // the cleaner's settings may have changed
  void forget(const storage::TopicPartition& name);
  // Ends all passes. To be called after the control thread and the shards' threads have ended, so that
  // nothing is posted to a pass any more, but while the logs are still open.
  void stop();
  void collect(MetricSink& sink) const;  // any thread

 private:
  struct Worker {
    net::WorkerPool pool{1};
    std::shared_ptr<CleanerPass> pass;  // null: idle
    double recopied = 0;                // of the last pass: bytes written per byte read
    double seconds = 0;
    double map_utilization = 0;
  };
  using Candidates = std::vector<CleanerCandidate>;
  enum class Checkpoint { kAsItIs, kWritten };

  void take_settings();
  void look();
  void look_later();
  void gather(Checkpoint checkpoint);
  void gathered(const std::shared_ptr<Candidates>& all, Checkpoint checkpoint);
  void choose(const Candidates& all);
  void show_choice(const Candidates& all);
  void begin(const CleanerCandidate& candidate);
  void started(const CleanerCandidate& candidate, Result<std::unique_ptr<storage::Cleaning>> cleaning);
  Worker* idle_worker();
  size_t running() const;
  void ended(Worker& worker, const Status& status);
  void note_pass(Worker& worker, const CleanerPass& pass, const storage::CleaningStats& stats);
  void set_aside(const CleanerCandidate& candidate, const Error& error);

  PartitionService& service_;
  Node& node_ = service_.node;
  const Cleaned on_cleaned_;
  const CleanerCheckpoints::Directories& directories_;
  CleanerCheckpoints checkpoints_;
  control::CleanerConfig settings_;
  net::IoThrottle throttle_;
  Random random_;
  net::Timer timer_;
  bool looking_ = false;
  std::vector<std::unique_ptr<Worker>> workers_;
  std::map<storage::TopicPartition, std::string> uncleanable_;  // and the log's directory

  Gauge max_dirty_percent_;
  Gauge last_look_ms_;
  Gauge max_delay_seconds_;
  Gauge recopy_percent_;
  Gauge max_clean_seconds_;
  Gauge max_utilization_percent_;
  Counter passes_;
  Counter failed_passes_;
  struct DirectoryNumbers {
    Gauge partitions;
    Gauge bytes;
  };
  std::vector<DirectoryNumbers> uncleanable_in_;  // by directory
};

}  // namespace tributary::broker
