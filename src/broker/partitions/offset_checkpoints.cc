#include "partitions/offset_checkpoints.h"

#include <ranges>

#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/base/countdown.h"
#include "tributary/control/inodes.h"
#include "tributary/storage/checkpointed_start.h"

namespace tributary::broker {

using storage::LogDirectory;
using storage::TopicPartition;

namespace {

// Unchanged checkpoints are written again at times, so that a disk failure is noticed before it matters.
constexpr int64_t kLongestRestNs = 60'000'000'000;

}  // namespace

struct OffsetCheckpoints::Checkpoints {
  LogDirectory::OffsetCheckpoint recovery, start, high_watermark;
};

struct OffsetCheckpoints::Offsets {
  TopicPartition name;
  Uuid topic_id;
  std::string directory;  // of the log
  Offset recovery_point;
  Offset log_start;
  Offset high_watermark;

  bool are_of(const replica::Partition& partition) const {
    const storage::Log& log = partition.log();
    return topic_id == partition.topic_id() && recovery_point == log.recovery_point() &&
           log_start == storage::checkpointed_start(log) &&
           high_watermark == partition.high_watermark_for_checkpoint() && directory == log.directory() &&
           name == log.name();
  }
};

struct OffsetCheckpoints::Round {
  AllOffsets all;          // each shard sets its own
  std::vector<Cuts> cuts;  // the same
  SharedCountdown left;    // shards that have not done their part
  std::vector<Waiter> served;
  std::vector<const LogDirectory*> failed;
  std::atomic<uint64_t> bytes{0};  // of all logs
  uint64_t inodes = UINT64_MAX;
  storage::SpaceInfo space;

  bool has_written(const Offsets& offsets) const {
    return std::ranges::none_of(failed, [&](const LogDirectory* directory) {
      return offsets.directory == directory->partition_path(offsets.name);
    });
  }
  bool has_written(const TopicPartition& log) const {
    return std::ranges::any_of(all, [&](const auto& shard) {
      const auto found = std::ranges::find(*shard, log, &Offsets::name);
      return found != shard->end() && has_written(*found);
    });
  }
};

OffsetCheckpoints::OffsetCheckpoints(PartitionService& service, const Directories& directories,
                                     const AbsentLogs& absent)
    : service_(service), directories_(directories), absent_(absent) {}
OffsetCheckpoints::~OffsetCheckpoints() = default;

void OffsetCheckpoints::write(Written then, std::optional<TopicPartition> log) {
  net::post(node_.control, [this, asked = Waiter{std::move(then), std::move(log)}]() mutable {
    awaiting_.push_back(std::move(asked));
    if (!std::exchange(under_way_, true)) next_round();
  });
}

void OffsetCheckpoints::next_round() {
  under_way_ = !awaiting_.empty();
  if (!under_way_) return;
  auto round = std::make_shared<Round>();
  round->served = std::exchange(awaiting_, {});
  round->all.resize(node_.shards.size());
  round->cuts.resize(node_.shards.size());
  round->left.add(node_.shards.size());
  known_.resize(node_.shards.size());
  for (auto& shard : node_.shards) {
    shard->post([this, round, &shard = *shard] {
      ShardOffsets& known = known_[shard.index()];
      if (!known || !absent_.of(shard.index()).empty() || !are_current(*known, shard)) known = collect(shard);
      round->all[shard.index()] = known;
      round->cuts[shard.index()] = take_cuts(shard);
      shard.for_each_partition(
          [&](const replica::Partition& partition) { round->bytes += partition.log().size_bytes(); });
      if (round->left.finish_one()) net::post(node_.disk_pool, [this, round] { write_round(round); });
    });
  }
}

// Most logs rarely change, and to compare them with `known` is much cheaper than to collect them again.
bool OffsetCheckpoints::are_current(const std::vector<Offsets>& known, Shard& shard) {
  size_t count = 0;
  bool same = true;
  shard.for_each_partition([&](const replica::Partition& partition) {
    same = same && count < known.size() && known[count].are_of(partition);
    ++count;
  });
  return same && count == known.size();
}

OffsetCheckpoints::ShardOffsets OffsetCheckpoints::collect(Shard& shard) const {
  auto all = std::make_shared<std::vector<Offsets>>();
  // The files of an absent log are being changed, so recovery has to check all of them.
  for (const AbsentLogs::Entry& log : absent_.of(shard.index())) {
    all->push_back(
        {log.name, log.topic_id, log.directory, 0, log.checkpointed_start, log.checkpointed_high_watermark});
  }
  shard.for_each_partition([&](const replica::Partition& partition) {
    const storage::Log& log = partition.log();
    all->push_back({log.name(), partition.topic_id(), log.directory(), log.recovery_point(),
                    storage::checkpointed_start(log), partition.high_watermark_for_checkpoint()});
  });
  return all;
}

void OffsetCheckpoints::write_round(const std::shared_ptr<Round>& round) {
  const Lock lock(writing_);
  write_cleaner_checkpoints(round->cuts);
  if (finished_) return;
  TRIBUTARY_ASSERT(std::ranges::count(round->all, nullptr) == 0,
                   "the logs of a shard would lose their checkpoints");
  measure_disks(*round);
  const int64_t now_ns = node_.clock.monotonic_ns();
  if (written_ == round->all && now_ns - written_ns_ < kLongestRestNs) return end_round(round, {});
  const Status outcome = write_all(*round);
  written_ = outcome ? round->all : AllOffsets{};
  written_ns_ = now_ns;
  tell_shards(round, outcome);
}

void OffsetCheckpoints::measure_disks(Round& round) const {
  std::vector<std::string> paths;
  for (size_t i = 0; i < directories_.size(); ++i)
    if (!service_.log_dir_failures->has_failed(i)) paths.push_back(directories_[i]->path());
  uint64_t logs = 0;
  for (const ShardOffsets& shard : round.all) logs += shard->size();
  round.inodes = control::count_inodes(service_.manager->file_system(), paths, logs);
  round.space = control::count_space(service_.manager->file_system(), paths);
}

OffsetCheckpoints::Cuts OffsetCheckpoints::take_cuts(Shard& shard) {
  Cuts cuts;
  shard.for_each_partition([&](replica::Partition& partition) {
    if (const auto offset = partition.log().take_lowest_cut()) cuts.emplace_back(partition.name(), *offset);
  });
  return cuts;
}

// After a restart, what was appended after a truncation would pass for compacted, and a loss there would go
// unnoticed.
void OffsetCheckpoints::write_cleaner_checkpoints(const std::vector<Cuts>& cuts) const {
  for (const auto& [log, offset] : cuts | std::views::join)
    service_.cleaner->checkpoints().lower(log, offset);
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (service_.log_dir_failures->has_failed(i)) continue;
    if (Status written = service_.cleaner->checkpoints().write_forgotten(i); !written)
      spdlog::error("cannot write the log cleaner's checkpoint: {}", written.error().message);
  }
}

Status OffsetCheckpoints::write_all(Round& round) const {
  Status outcome;
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (service_.log_dir_failures->has_failed(i)) continue;
    const auto& directory = directories_[i];
    if (Status written = write_to(*directory, round.all, {}); !written) {
      outcome = written;
      spdlog::error("cannot write the checkpoints of {}: {}", directory->path(), written.error().message);
      round.failed.push_back(directory.get());
    }
  }
  return outcome;
}

Result<OffsetCheckpoints::Checkpoints> OffsetCheckpoints::read(const LogDirectory& directory) {
  Checkpoints there;
  TRIBUTARY_ASSIGN(there.recovery, directory.read_checkpoint(storage::kRecoveryPointCheckpoint));
  TRIBUTARY_ASSIGN(there.start, directory.read_checkpoint(storage::kLogStartCheckpoint));
  TRIBUTARY_ASSIGN(there.high_watermark, directory.read_checkpoint(storage::kHighWatermarkCheckpoint));
  return there;
}

// Writes the offsets of the logs in `directory`. The entries of other logs in `there` are kept.
Status OffsetCheckpoints::write_to(LogDirectory& directory, const AllOffsets& all, Checkpoints&& there) {
  for (const ShardOffsets& shard : all) {
    for (const Offsets& offsets : *shard) {
      if (offsets.directory != directory.partition_path(offsets.name)) continue;
      there.recovery[offsets.name] = offsets.recovery_point;
      if (offsets.log_start > 0) there.start[offsets.name] = offsets.log_start;
      there.high_watermark[offsets.name] = offsets.high_watermark;
    }
  }
  TRIBUTARY_TRY(directory.write_checkpoint(storage::kRecoveryPointCheckpoint, there.recovery));
  TRIBUTARY_TRY(directory.write_checkpoint(storage::kLogStartCheckpoint, there.start));
  return directory.write_checkpoint(storage::kHighWatermarkCheckpoint, there.high_watermark);
}

// Tells the shards which recovery points are on disk. The log cleaner may clean up to these.
void OffsetCheckpoints::tell_shards(const std::shared_ptr<Round>& round, const Status& outcome) {
  round->left.add(node_.shards.size());
  for (auto& shard : node_.shards) {
    shard->post([this, &shard = *shard, round, outcome] {
      for (const Offsets& offsets : *round->all[shard.index()]) {
        if (!round->has_written(offsets)) continue;
        if (auto* partition = shard.find_partition(offsets.topic_id, offsets.name.partition))
          partition->log().note_checkpointed(offsets.recovery_point);
      }
      if (round->left.finish_one()) end_round(round, outcome);
    });
  }
}

void OffsetCheckpoints::end_round(const std::shared_ptr<Round>& round, const Status& outcome) {
  net::post(node_.control, [this, round, outcome] {
    TRIBUTARY_ASSERT(under_way_);
    service_.cluster.member->set_disk_use(round->bytes, round->inodes);
    service_.cluster.member->set_space(round->space.total_bytes, round->space.usable_bytes);
    for (const auto& [then, log] : round->served) then(log && round->has_written(*log) ? Status{} : outcome);
    next_round();
  });
}

Status OffsetCheckpoints::finish(bool whole) {
  const Lock lock(writing_);
  finished_ = true;
  AllOffsets all;
  std::vector<Cuts> cuts;
  for (auto& shard : node_.shards) {
    all.push_back(collect(*shard));
    cuts.push_back(take_cuts(*shard));
  }
  if (whole) write_cleaner_checkpoints(cuts);
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (service_.log_dir_failures->has_failed(i)) continue;
    const auto& directory = directories_[i];
    TRIBUTARY_TRY(directory->sync());
    Checkpoints there;
    if (!whole) {
      auto known = read(*directory);
      if (!known && known.error().code == Errc::kCorruption) continue;  // the next start warns of it again
      if (!known) return tl::unexpected<Error>(known.error());
      there = std::move(*known);
    }
    TRIBUTARY_TRY(write_to(*directory, all, std::move(there)));
  }
  for (size_t i = 0; i < node_.shards.size(); ++i) {
    const auto& of_shard = absent_.of(i);
    if (!of_shard.empty())
      return fail(Errc::kBusy, of_shard.front().directory + " was being truncated or moved");
  }
  return {};
}

}  // namespace tributary::broker
