#include "partitions/log_cleaner.h"

#include <algorithm>

#include "partitions/log_scrubber.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "shard/ask_shard.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/base/thread_priority.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

using storage::Cleaning;
using storage::TopicPartition;

namespace {

constexpr int64_t kLeastIoBuffer = 4096;
constexpr int kNiceness = 10;
constexpr double kMebibyte = 1 << 20;

double mebibytes(uint64_t bytes) { return static_cast<double>(bytes) / kMebibyte; }

// Records that are exported wait for their upload even on a full disk, because nothing would show the loss.
Offset compactable_end(const replica::Partition& partition) {
  return std::min(partition.high_watermark(),
                  partition.is_exported ? partition.tombstones_kept_from() : INT64_MAX);
}

std::vector<CleanerCandidate> collect_candidates(Shard& shard) {
  const TimestampMs now = shard.node().clock.wall_ms();
  std::vector<CleanerCandidate> found;
  shard.for_each_partition([&](replica::Partition& partition) {
    const storage::Log& log = partition.log();
    if (!log.config().compact_policy || log.is_being_cleaned()) return;
    found.push_back({partition.topic_id(), shard.index(), log.name(), log.directory(),
                     log.cleanable(now, compactable_end(partition)), 0, log.checkpoint_lags()});
  });
  return found;
}

}  // namespace

LogCleaner::LogCleaner(PartitionService& service, const CleanerCheckpoints::Directories& directories,
                       Cleaned on_cleaned)
    : service_(service),
      on_cleaned_(std::move(on_cleaned)),
      directories_(directories),
      checkpoints_(directories),
      random_(Random::from_system()),
      timer_(service.node.control),
      uncleanable_in_(directories.size()) {}

LogCleaner::~LogCleaner() = default;

Status LogCleaner::start() {
  TRIBUTARY_TRY(checkpoints_.settle());
  last_look_ms_.set(node_.clock.wall_ms());
  take_settings();
  look();
  return {};
}

void LogCleaner::take_settings() {
  settings_ = control::resolve_cleaner_config(*service_.manager->image(), *node_.values, node_.node_id);
  throttle_.set_rate(settings_.io_bytes_per_second);
}

void LogCleaner::reconfigure() {
  const control::CleanerConfig before = settings_;
  take_settings();
  if (settings_ == before) return;
  uncleanable_.clear();
  look();
}

void LogCleaner::forget(const TopicPartition& name) {
  uncleanable_.erase(name);
  checkpoints_.forget(name);
}

// ---- looking

size_t LogCleaner::running() const {
  return static_cast<size_t>(std::count_if(workers_.begin(), workers_.end(),
                                           [](const auto& worker) { return worker->pass != nullptr; }));
}

void LogCleaner::look() {
  if (looking_ || !settings_.enabled || running() >= static_cast<size_t>(std::max(settings_.threads, 0)))
    return;
  looking_ = true;
  last_look_ms_.set(node_.clock.wall_ms());
  gather(Checkpoint::kAsItIs);
}

void LogCleaner::look_later() {
  looking_ = false;
  timer_.after(std::chrono::milliseconds(std::max<int64_t>(settings_.backoff_ms, 1)), [this] { look(); });
}

void LogCleaner::gather(Checkpoint checkpoint) {
  const auto collect = [](Shard& shard) { return collect_candidates(shard); };
  ask_shards(node_, collect, [this, checkpoint](std::vector<Candidates>& by_shard) {
    const auto all = std::make_shared<Candidates>();
    for (Candidates& some : by_shard) std::ranges::move(some, std::back_inserter(*all));
    gathered(all, checkpoint);
  });
}

void LogCleaner::gathered(const std::shared_ptr<Candidates>& all, Checkpoint checkpoint) {
  const bool lags =
      std::any_of(all->begin(), all->end(), [](const auto& one) { return one.checkpoint_lags; });
  if (lags && checkpoint == Checkpoint::kAsItIs) {
    return service_.manager->checkpoint([this](const Status&) { gather(Checkpoint::kWritten); });
  }
  // The age of a segment may have to be read from its file.
  net::post(node_.disk_pool, [this, all] {
    for (CleanerCandidate& one : *all) one.overdue_ms = one.found.overdue_ms().value_or(0);
    net::post(node_.control, [this, all] { choose(*all); });
  });
}

void LogCleaner::show_choice(const Candidates& all) {
  double dirtiest = 0;
  int64_t delay_ms = 0;
  std::vector<std::pair<int64_t, int64_t>> aside(directories_.size());
  for (const CleanerCandidate& one : all) {
    const auto found = uncleanable_.find(one.name);
    if (found == uncleanable_.end()) {
      dirtiest = std::max(dirtiest, one.found.dirty_ratio());
      delay_ms = std::max(delay_ms, one.overdue_ms);
      continue;
    }
    for (size_t i = 0; i < directories_.size(); ++i) {
      if (directories_[i]->partition_path(one.name) != one.directory) continue;
      ++aside[i].first;
      aside[i].second += static_cast<int64_t>(one.found.cleanable_bytes);
    }
  }
  max_dirty_percent_.set(static_cast<int64_t>(100 * dirtiest));
  max_delay_seconds_.set(delay_ms / 1000);
  for (size_t i = 0; i < aside.size(); ++i) {
    uncleanable_in_[i].partitions.set(aside[i].first);
    uncleanable_in_[i].bytes.set(aside[i].second);
  }
}

void LogCleaner::choose(const Candidates& all) {
  TRIBUTARY_ASSERT(looking_);
  show_choice(all);
  const CleanerCandidate* filthiest = nullptr;
  for (const CleanerCandidate& one : all) {
    if (uncleanable_.contains(one.name) || !one.found.worth_cleaning(one.overdue_ms)) continue;
    if (service_.replica_moves->is_moving({one.topic_id, one.name.partition})) continue;
    if (filthiest == nullptr || one.found.dirty_ratio() > filthiest->found.dirty_ratio()) filthiest = &one;
  }
  if (filthiest == nullptr) return look_later();
  begin(*filthiest);
}

// ---- passes

LogCleaner::Worker* LogCleaner::idle_worker() {
  const auto idle = std::find_if(workers_.begin(), workers_.end(),
                                 [](const auto& worker) { return worker->pass == nullptr; });
  if (idle != workers_.end()) return idle->get();
  workers_.push_back(std::make_unique<Worker>());
  net::post(workers_.back()->pool, [] { lower_thread_priority(kNiceness); });
  return workers_.back().get();
}

void LogCleaner::begin(const CleanerCandidate& candidate) {
  const int64_t threads = std::max(settings_.threads, 1);
  storage::CleaningOptions options;
  options.now = node_.clock.wall_ms();
  options.map_bytes = static_cast<size_t>(settings_.dedupe_buffer_bytes / threads);
  options.map_load_factor = settings_.load_factor;
  options.io_buffer_bytes =
      static_cast<size_t>(std::max(settings_.io_buffer_bytes / threads / 2, kLeastIoBuffer));
  options.hash_secret = {random_.next(), random_.next()};
  Shard& shard = *node_.shards[candidate.shard];
  shard.post([this, &shard, candidate, options]() mutable {
    Result<std::unique_ptr<Cleaning>> cleaning =
        fail(Errc::kNotFound, "this broker no longer has the partition");
    if (auto* partition = shard.find_partition(candidate.topic_id, candidate.name.partition)) {
      options.tombstones_kept_from = partition->tombstones_kept_from();
      options.waits_for_all_copies = partition->may_fail_back;
      cleaning = partition->log().begin_cleaning(options, compactable_end(*partition));
    }
    net::post(node_.control, [this, candidate, cleaning = std::move(cleaning)]() mutable {
      started(candidate, std::move(cleaning));
    });
  });
}

void LogCleaner::started(const CleanerCandidate& candidate, Result<std::unique_ptr<Cleaning>> cleaning) {
  if (!cleaning) return look_later();
  looking_ = false;
  Worker& worker = *idle_worker();
  const auto on_end = [this, &worker](std::shared_ptr<CleanerPass> pass, Status status) {
    net::post(node_.control,
              [this, &worker, pass = std::move(pass), status = std::move(status)] { ended(worker, status); });
  };
  worker.pass = std::make_shared<CleanerPass>(service_, worker.pool, throttle_, candidate,
                                              std::move(*cleaning), on_end);
  worker.pass->start();
  look();  // other threads may have work too
}

void LogCleaner::ended(Worker& worker, const Status& status) {
  TRIBUTARY_ASSERT(worker.pass != nullptr, "a pass has ended twice");
  CleanerPass& pass = *worker.pass;
  Status outcome = status;
  if (outcome) {
    note_pass(worker, pass, pass.cleaning().stats());
    outcome =
        checkpoints_.set(pass.candidate().directory, pass.candidate().name, pass.cleaning().end_offset());
  }
  if (!outcome) set_aside(pass.candidate(), outcome.error());
  const bool cleaned = outcome.has_value();
  const auto before = [cleaned, end = pass.cleaning().end_offset()](storage::Log& log) {
    if (cleaned) log.set_first_dirty_offset(end);
  };
  pass.release(before, [this, &worker, cleaned] {
    if (cleaned) on_cleaned_(worker.pass->candidate().name);
    worker.pass.reset();
    if (looking_) return;
    cleaned ? look() : look_later();
  });
}

void LogCleaner::set_aside(const CleanerCandidate& candidate, const Error& error) {
  if (error.code == Errc::kBusy) return;  // the log was truncated, closed, deleted or is no longer compacted
  failed_passes_.add();
  const bool for_good = error.code == Errc::kCorruption || error.code == Errc::kTooLarge;
  if (!for_good) {
    spdlog::warn("cannot compact {}-{}, will retry: {}", candidate.name.topic, candidate.name.partition,
                 error.message);
    return;
  }
  uncleanable_[candidate.name] = candidate.directory;
  if (error.code == Errc::kCorruption) {
    service_.scrubber->check_soon(
        {candidate.shard, candidate.topic_id, candidate.name.partition, candidate.found.first_uncleanable});
  }
  spdlog::error(
      "cannot compact {}-{} in {}, skipping it until the broker restarts or the log cleaner settings change: "
      "{}",
      candidate.name.topic, candidate.name.partition, candidate.directory, error.message);
}

void LogCleaner::note_pass(Worker& worker, const CleanerPass& pass, const storage::CleaningStats& stats) {
  const CleanerCandidate& log = pass.candidate();
  worker.seconds = static_cast<double>(node_.clock.monotonic_ns() - pass.begun_ns()) / 1e9;
  worker.recopied =
      static_cast<double>(stats.bytes_written) / static_cast<double>(std::max<uint64_t>(stats.bytes_read, 1));
  worker.map_utilization = stats.map_utilization;
  passes_.add();
  double seconds = 0, recopied = 0, utilization = 0;
  for (const auto& one : workers_) {
    seconds = std::max(seconds, one->seconds);
    recopied = std::max(recopied, one->recopied);
    utilization = std::max(utilization, one->map_utilization);
  }
  max_clean_seconds_.set(static_cast<int64_t>(seconds));
  recopy_percent_.set(static_cast<int64_t>(100 * recopied));
  max_utilization_percent_.set(static_cast<int64_t>(100 * utilization));
  spdlog::info(
      "compacted {}-{}, offsets {} to {}: read {:.1f} MiB for the key map, rewrote {:.1f} MiB ({} records) "
      "as {:.1f} MiB ({} records) in {:.1f} s, key map {:.1f}% full",
      log.name.topic, log.name.partition, pass.candidate().found.first_dirty,
      pass.candidate().found.first_uncleanable, mebibytes(stats.map_bytes_read), mebibytes(stats.bytes_read),
      stats.records_read, mebibytes(stats.bytes_written), stats.records_kept, worker.seconds,
      100 * stats.map_utilization);
  if (stats.keyless_records > 0) {
    spdlog::warn(
        "{}-{}: compaction removed {} records without a key; records of a compacted topic must have keys",
        log.name.topic, log.name.partition, stats.keyless_records);
  }
}

void LogCleaner::stop() {
  timer_.cancel();
  for (auto& worker : workers_) {
    if (worker->pass) worker->pass->stop();
  }
  // Files that a pass wrote but did not swap in are removed when the log is next opened.
  for (auto& worker : workers_) worker->pool.drop_handlers();
}

void LogCleaner::collect(MetricSink& sink) const {
  const auto gauge = [&](std::string_view name, std::string_view help, double value) {
    sink.gauge(name, help, {}, value);
  };
  gauge("kafka_log_logcleanermanager_max_dirty_percent", "Uncompacted share of the dirtiest log, percent.",
        static_cast<double>(max_dirty_percent_.value()));
  gauge("kafka_log_logcleanermanager_time_since_last_run_ms",
        "Time since the log cleaner last looked for logs to compact, milliseconds.",
        static_cast<double>(node_.clock.wall_ms() - last_look_ms_.value()));
  gauge("kafka_log_logcleaner_cleaner_recopy_percent",
        "Share of the bytes that the last compaction kept, percent.",
        static_cast<double>(recopy_percent_.value()));
  gauge("kafka_log_logcleaner_max_clean_time_secs", "Duration of the last compaction, seconds.",
        static_cast<double>(max_clean_seconds_.value()));
  gauge("kafka_log_logcleaner_max_buffer_utilization_percent",
        "Share of the key map that the last compaction used, percent.",
        static_cast<double>(max_utilization_percent_.value()));
  gauge("kafka_log_logcleaner_max_compaction_delay_secs",
        "Time by which the most overdue log exceeds max.compaction.lag.ms, seconds.",
        static_cast<double>(max_delay_seconds_.value()));
  gauge("kafka_log_logcleaner_deadthreadcount", "Cleaner threads that died.", 0);
  sink.counter("tributary_log_cleaner_passes_total", "Completed compactions.", {},
               static_cast<double>(passes_.value()));
  sink.counter("tributary_log_cleaner_failed_passes_total", "Failed compactions.", {},
               static_cast<double>(failed_passes_.value()));
  for (size_t i = 0; i < directories_.size(); ++i) {
    const Labels labels = {{"logDirectory", directories_[i]->path()}};
    sink.gauge("kafka_log_logcleanermanager_uncleanable_partitions_count",
               "Partitions that the log cleaner skips because it cannot compact them.", labels,
               static_cast<double>(uncleanable_in_[i].partitions.value()));
    sink.gauge("kafka_log_logcleanermanager_uncleanable_bytes",
               "Uncompacted bytes of the partitions that the log cleaner skips.", labels,
               static_cast<double>(uncleanable_in_[i].bytes.value()));
  }
}

}  // namespace tributary::broker
