// The part of PartitionManager for moves between log directories. It knows the directory of each replica, and
// replaces one log by another.
#include "partitions/directory_cordons.h"
#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/partition_manager.h"
#include "partitions/replica_moves.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/control/topic_names.h"

namespace tributary::broker {

using storage::Log;
using storage::TopicPartition;

// Decides about the copies that unfinished moves left. If the live log exists, the move goes on. If not, the
// copy was complete or is all that a failed disk left: it becomes the live log. Useless copies are deleted.
// If a directory cannot be read, the live log may be in there, and the copy stays as it is.
Status PartitionManager::settle_futures(const control::Image& image,
                                        std::map<TopicPartition, size_t>& found) {
  for (const Future& future : std::exchange(futures_, {})) {
    const control::TopicPtr topic = image.find_topic(future.found.topic_id);
    if (!topic || !is_ours(*topic, future.found.partition)) {
      delete_later(future.found.directory);
      continue;
    }
    const TopicPartition name{topic->name, future.found.partition};
    const auto live = found.find(name);
    if (live == found.end() && !service_.log_dir_failures->unreadable().empty()) continue;
    if (live == found.end()) {
      const auto& directory = directories_[future.directory];
      TRIBUTARY_TRY(fs_.rename(future.found.directory, directory->partition_path(name)));
      TRIBUTARY_TRY(fs_.sync_directory(directory->path()));
      spdlog::warn("{}-{}: the original log is missing; using the copy that an unfinished move left in {}",
                   name.topic, name.partition, directory->path());
      found.emplace(name, future.directory);
      copies_taken_.insert(name);
    } else if (live->second == future.directory) {
      delete_later(future.found.directory);
    } else {
      futures_.push_back(future);
    }
  }
  return {};
}

void PartitionManager::resume_moves() {
  for (const Future& future : std::exchange(futures_, {})) {
    const control::TopicPtr topic = image_->find_topic(future.found.topic_id);
    if (!topic || !hosted_.contains({topic->id, future.found.partition})) {
      delete_later(future.found.directory);
    } else {
      service_.replica_moves->resume(topic, future.found.partition, future.directory, future.found.directory);
    }
  }
}

bool PartitionManager::is_offline(const Key& key) const {
  const auto at = hosted_.find(key);
  return at != hosted_.end() && at->second.state == HostState::kOffline;
}

std::optional<size_t> PartitionManager::directory_of(const std::pair<Uuid, int32_t>& key) const {
  const auto at = hosted_.find(key);
  if (at == hosted_.end() || at->second.state == HostState::kOffline) return std::nullopt;
  return at->second.directory;
}

void PartitionManager::prefer_directory(TopicPartition name, size_t directory) {
  constexpr size_t kMost = 100'000;
  if (name.partition < 0 || control::topic_name_fault(name.topic)) return;
  if (preferred_.size() >= kMost) preferred_.clear();  // most of these replicas were never created
  preferred_.insert_or_assign(std::move(name), directory);
}

size_t PartitionManager::directory_for_new(const TopicPartition& name) {
  const auto preferred = preferred_.extract(name);
  const bool usable = preferred && !service_.log_dir_failures->has_failed(preferred.mapped()) &&
                      !service_.directory_cordons->is_cordoned(preferred.mapped());
  return usable ? preferred.mapped() : emptiest_directory();
}

void PartitionManager::replace_log(const Key& key, size_t directory, Swap swap,
                                   std::function<void(const Status&)> done) {
  const auto hosted = hosted_.find(key);
  if (hosted == hosted_.end() || hosted->second.state != HostState::kOnline)
    return done(fail(Errc::kNotFound, "this broker no longer has the partition"));
  TRIBUTARY_ASSERT(directory < directories_.size());
  set_state(key, HostState::kOpening);
  outstanding_.add();
  Shard& shard = *node_.shards[node_.shard_of(key.first, key.second)];
  auto result = std::make_shared<Swapped>();
  result->key = key;
  result->name = {hosted->second.topic, key.second};
  result->directory = directory;
  shard.post(
      [this, &shard, result = std::move(result), swap = std::move(swap), done = std::move(done)]() mutable {
        auto partition = shard.remove_partition(result->key.first, result->key.second);
        if (partition) {
          // Answers waiting requests, and frees the log's staged batches: the log may come back.
          (void)partition->flush();
          absent_logs_.add(shard.index(), *partition);
          result->high_watermark = partition->high_watermark();
          partition->abandon(wire::ErrorCode::kNotLeaderOrFollower);
          result->live = partition->take_log();
        }
        net::post(node_.disk_pool, [this, result, swap = std::move(swap), done = std::move(done)]() mutable {
          if (result->live) result->promoted = swap(*result->live);
          net::post(node_.control, [this, result, done = std::move(done)] {
            swapped(std::move(*result), done);
            one_done();
          });
        });
      });
}

void PartitionManager::borrow_log(const Key& key, std::function<void(Log&)> work,
                                  std::function<void()> done) {
  auto in_place = [work = std::move(work)](Log& log) {
    work(log);
    return storage::FutureLog::Promoted{fail(Errc::kCancelled, "the log stays in its directory"), {}, true};
  };
  replace_log(key, 0, std::move(in_place), [done = std::move(done)](const Status&) { done(); });
}

void PartitionManager::swapped(Swapped result, const std::function<void(const Status&)>& done) {
  const bool moved = result.promoted.log.has_value();
  // True if the live log was renamed. The replica is then in the new directory, unless the old disk failed.
  const bool left = !result.promoted.live_intact;
  std::unique_ptr<Log> log = moved                         ? std::move(*result.promoted.log)
                             : result.promoted.live_intact ? std::move(result.live)
                                                           : nullptr;
  const bool wanted = is_opening(result.key);
  Shard& shard = *node_.shards[node_.shard_of(result.key.first, result.key.second)];
  const Status outcome = moved ? Status{} : tl::unexpected(result.promoted.log.error());
  if (moved) delete_later(result.promoted.old_directory);
  const auto failed = [&] { return service_.log_dir_failures->has_failed(hosted_.at(result.key).directory); };
  if (wanted && left && (moved || !failed())) {
    Hosted& hosted = hosted_.at(result.key);
    TRIBUTARY_ASSERT(partitions_in_.at(hosted.directory) > 0);
    --partitions_in_[hosted.directory];
    hosted.directory = result.directory;
    ++partitions_in_[hosted.directory];
  }
  if (wanted && failed()) {
    set_state(result.key, HostState::kOffline);
    if (log) drop(std::move(log));
  } else if (log && wanted) {
    set_state(result.key, HostState::kOnline);
    const control::TopicPtr topic = image_->find_topic(result.key.first);
    log->set_config(config_of(*image_, topic->name));
    hand_over(topic, result.key.second, std::move(log), result.high_watermark);
    await(shard);
  } else if (log) {
    finish_removal(std::move(log));
  } else if (wanted) {
    set_state(result.key, HostState::kOffline);
    spdlog::critical("{}-{} is offline until the broker is restarted: {}", result.name.topic,
                     result.name.partition, outcome.error().message);
  } else {
    gone(result.name);
  }
  if (wanted && left) report_directory(*image_->find_topic(result.key.first), result.key.second);
  shard.post([this, &shard, name = result.name] { absent_logs_.remove(shard.index(), name); });
  done(outcome);
  checkpoint([](const Status&) {});
}

}  // namespace tributary::broker
