#include "partitions/partition_manager.h"

#include <future>

#include "cluster/directory_reports.h"
#include "partitions/directory_cordons.h"
#include "partitions/full_disks.h"
#include "partitions/kept_logs.h"
#include "partitions/log_cleaner.h"
#include "partitions/log_dir_failures.h"
#include "partitions/read_checkpoint.h"
#include "partitions/replica_moves.h"
#include "shard/connection_overrides.h"
#include "shard/replication_throttle.h"
#include "shard/shard.h"
#include "shard/shard_part.h"
#include "tributary/base/assert.h"
#include "tributary/base/random.h"
#include "tributary/control/current_settings.h"
#include "tributary/control/metadata_version.h"
#include "tributary/storage/copied_directory.h"
#include "tributary/storage/partition_metadata.h"
#include "tributary/storage/segment_files.h"

namespace tributary::broker {

using storage::Log;
using storage::LogDirectory;
using storage::TopicPartition;

namespace {

bool knows_directories(const control::Image& image) {
  return control::metadata_version(image) >= control::kDirectoriesMetadataVersion;
}

// After a clean stop, the controller sees by the broker epoch whether the copy is the latest state.
bool is_copy_of_running_broker(storage::FileSystem& fs, const LogDirectory& directory) {
  return !directory.was_clean() && storage::is_copied_directory(fs, directory.path());
}

// To be called when each log of a copy has noted that in its own directory. If the disk is full, the next
// start tries again. The file system reports other errors.
void take_as_original(storage::FileSystem& fs, const LogDirectory& directory) {
  if (is_copy_of_running_broker(fs, directory)) {
    spdlog::warn(
        "{} is a copy of a log directory that was not stopped cleanly, so its logs may be missing records. A "
        "partition that has only such copies gets a leader when all its replicas are running",
        directory.path());
  }
  (void)storage::mark_as_original(fs, directory.path());
}

constexpr int64_t kOpenAgainMs = 2'000;
constexpr std::string_view kMetadataTopic = "__cluster_metadata";

}  // namespace

PartitionManager::PartitionManager(PartitionService& service, storage::FileSystem& fs,
                                   std::vector<std::unique_ptr<storage::LogDirectory>> directories)
    : service_(service),
      fs_(fs),
      directories_(std::move(directories)),
      absent_logs_(service.node.shards.size()),
      checkpoints_(service, directories_, absent_logs_),
      partitions_in_(directories_.size()),
      leaderless_logs_(service,
                       [this](const Key& key) {
                         const HostState state = hosted_.at(key).state;
                         return state == HostState::kOffline || state == HostState::kRetrying;
                       }),
      truncated_folders_(service) {}

storage::LogConfig PartitionManager::config_of(const control::Image& image, std::string_view topic) const {
  return control::resolve_log_config(image, *node_.values, node_.node_id, topic);
}

Status PartitionManager::read_checkpoints() {
  for (const auto& directory : directories_) {
    TRIBUTARY_ASSIGN(auto recovery, read_checkpoint(*directory, storage::kRecoveryPointCheckpoint,
                                                    "after a crash it checks these logs from the beginning"));
    TRIBUTARY_ASSIGN(auto start, read_checkpoint(*directory, storage::kLogStartCheckpoint,
                                                 "deleted records may be readable again"));
    TRIBUTARY_ASSIGN(auto high_watermark,
                     read_checkpoint(*directory, storage::kHighWatermarkCheckpoint,
                                     "the replicas determine the high watermarks again"));
    recovery_points_.push_back(std::move(recovery).value_or(LogDirectory::OffsetCheckpoint()));
    log_starts_.push_back(std::move(start));
    high_watermarks_.push_back(std::move(high_watermark).value_or(LogDirectory::OffsetCheckpoint()));
  }
  return {};
}

// A log directory that was left out for a while has old copies. Returns the directory that the metadata
// names, and sets the other copy aside. If the replica has never got a record there, the old copy is better.
Result<size_t> PartitionManager::choose_copy(const control::Image& image, const TopicPartition& name,
                                             size_t one, size_t other) {
  const control::TopicPtr topic = image.find_topic(name.topic);
  const bool is_assigned = topic && is_ours(*topic, name.partition);
  const auto is_named = [&](size_t directory) {
    const auto& named = topic->partitions[static_cast<size_t>(name.partition)].directories;
    return std::ranges::count(named, directories_[directory]->identity()->directory_id) > 0;
  };
  if (is_assigned && is_named(other)) std::swap(one, other);
  if (is_assigned && !is_named(one)) {
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{}-{} is in two log directories, {} and {}; move one of the copies out of log.dirs",
                    name.topic, name.partition, directories_[one]->path(), directories_[other]->path()));
  }
  if (is_assigned && storage::has_never_had_records(fs_, directories_[one]->partition_path(name))) {
    std::swap(one, other);
    incomplete_logs_.note_unproven();
  }
  set_aside(name, other);
  return one;
}

Result<std::map<TopicPartition, size_t>> PartitionManager::scan(const control::Image& image) {
  std::map<TopicPartition, size_t> found;
  for (size_t i = 0; i < directories_.size(); ++i) {
    TRIBUTARY_ASSIGN(auto contents, directories_[i]->scan());
    for (auto& log : contents.logs) {
      if (log.name.topic == kMetadataTopic) continue;
      const auto [at, fresh] = found.emplace(log.name, i);
      if (fresh) continue;
      TRIBUTARY_ASSIGN(at->second, choose_copy(image, log.name, at->second, i));
    }
    for (const std::string& path : contents.deleted) delete_later(path);
    for (auto& future : contents.futures) futures_.push_back({std::move(future), i});
  }
  TRIBUTARY_TRY(settle_futures(image, found));
  return found;
}

Status PartitionManager::load(const control::ImagePtr& image) {
  TRIBUTARY_ASSERT(!loaded_ && hosted_.empty());
  image_ = image;
  take_registration(*image);
  // The shards need the image before they get partitions, because the partitions' roles refer to it.
  for (auto& shard : node_.shards) {
    shard->post([&shard = *shard, image] { shard.set_image(image); });
  }
  set_limits();
  image->for_each_topic([&](const control::TopicPtr& topic) {
    pass_throttles(topic->id, throttles_of(*image, topic->name, node_.node_id));
  });
  TRIBUTARY_TRY(read_checkpoints());
  TRIBUTARY_ASSIGN(const auto found, scan(*image));
  set_aside_strays(found, *image);
  std::vector<std::function<Status()>> work;
  size_t absent = 0;
  image->for_each_topic([&](const control::TopicPtr& topic) {
    for (int32_t i = 0; i < static_cast<int32_t>(topic->partitions.size()); ++i) {
      if (!is_ours(*topic, i)) continue;
      const auto at = found.find({topic->name, i});
      const size_t directory = at == found.end() ? place_absent(*topic, i) : at->second;
      hosted_.emplace(Key{topic->id, i}, Hosted{topic->name, directory, HostState::kOnline});
      if (directory == LogDirFailures::kNowhere) {
        set_state({topic->id, i}, HostState::kOffline);
        continue;
      }
      const bool is_found = at != found.end();
      absent += !is_found;
      ++partitions_in_[directory];
      work.emplace_back(
          [this, topic, i, directory, is_found] { return open_one(topic, i, directory, is_found); });
    }
  });
  if (absent > 0)
    spdlog::warn("found no log for {} of the {} partitions of this broker; they start empty", absent,
                 hosted_.size());
  TRIBUTARY_TRY(open_all(work));
  for (const auto& directory : directories_) take_as_original(fs_, *directory);
  incomplete_logs_.log_summary();
  net::post(node_.control, [this] {
    if (incomplete_logs_.any()) service_.cluster.member->disown_clean_shutdown();
    check_truncated_folders();
  });
  net::post(node_.control, [this, image] { report_directories(*image); });
  if (!futures_.empty()) net::post(node_.control, [this] { resume_moves(); });
  loaded_ = true;
  return {};
}

// Returns the first error. After a reboot, opening a log takes a few reads that wait for the disk. So many
// logs are opened at the same time, even if the disk pool has few threads.
Status PartitionManager::open_all(const std::vector<std::function<Status()>>& work) {
  constexpr int64_t kLeastThreads = 16;
  net::WorkerPool pool(static_cast<size_t>(std::max(kLeastThreads, node_.values->get_long("io.threads"))));
  progress_.total = work.size();
  std::vector<std::future<Status>> results;
  results.reserve(work.size());
  for (const auto& one : work) {
    auto task = std::make_shared<std::packaged_task<Status()>>(one);
    results.push_back(task->get_future());
    net::post(pool, [task] { (*task)(); });
  }
  Status outcome;
  for (auto& result : results) {
    if (Status one = result.get(); !one && outcome) outcome = std::move(one);
  }
  return outcome;
}

storage::LogOptions PartitionManager::options_of(const control::TopicPtr& topic, int32_t index,
                                                 size_t directory) const {
  storage::LogOptions options;
  options.fs = &fs_;
  options.name = {topic->name, index};
  options.directory = directories_[directory]->partition_path(options.name);
  options.config = config_of(*image_, topic->name);
  options.probe = &node_.shards[node_.shard_of(topic->id, index)]->probe().log;
  options.clock = &node_.clock;
  options.now = node_.clock.wall_ms();
  options.topic_id = topic->id;
  return options;
}

Status PartitionManager::open_one(const control::TopicPtr& topic, int32_t index, size_t directory,
                                  bool is_found) {
  if (service_.start_cancelled) return fail(Errc::kCancelled, "startup was cancelled");
  const TopicPartition name{topic->name, index};
  // The directory may belong to an earlier topic with this name.
  const auto id = storage::read_partition_metadata(fs_, directories_[directory]->partition_path(name));
  const bool is_of_earlier_topic = id && *id && **id != topic->id;
  if (is_of_earlier_topic) set_aside(name, directory);
  const auto checkpoint = [&](const LogDirectory::OffsetCheckpoint& all) {
    const auto at = all.find(name);
    return at == all.end() || is_of_earlier_topic ? Offset{0} : at->second;
  };
  storage::LogOptions options = options_of(topic, index, directory);
  options.recovery_point = checkpoint(recovery_points_[directory]);
  options.high_watermark = checkpoint(high_watermarks_[directory]);
  const auto& log_starts = log_starts_[directory];
  if (log_starts) options.log_start_offset = checkpoint(*log_starts);
  options.first_dirty_offset = service_.cleaner->checkpoints().find(directory, name);
  // Records that are readable again need their leader epochs, which only a recovery finds.
  options.clean_shutdown =
      directories_[directory]->was_clean() && log_starts && !copies_taken_.contains(name);
  options.cancelled = &service_.start_cancelled;
  auto log = Log::open(std::move(options));
  // A full disk has not let this log be created so far. It must not keep the others from being deleted.
  if (!log && log.error().code == Errc::kNoSpace && service_.full_disks->is_full(directory) && !(id && *id) &&
      !recovery_points_[directory].contains(name)) {
    net::post(node_.control, [this, fresh = NewPartition{topic, index, directory}] { try_again(fresh); });
    return {};
  }
  if (!log && service_.log_dir_failures->has_failed(directory)) {
    say_offline({topic->id, index});
    return {};
  }
  if (!log) return tl::unexpected(std::move(log.error()));
  if (!is_found) incomplete_logs_.check_absent(**log, describe_absent(*topic, index));
  // A log that was not found may have been in any directory. A sole replica has nothing to be compared with.
  const auto may_be_old = [&](const auto& one) {
    return (!is_found || one == directories_[directory]) && is_copy_of_running_broker(fs_, *one);
  };
  if (!(*log)->loss() && topic->partitions[static_cast<size_t>(index)].replicas.size() > 1 &&
      std::ranges::any_of(directories_, may_be_old))
    (*log)->set_loss(
        {{.kind = storage::LogLoss::Kind::kCopy, .committed = checkpoint(high_watermarks_[directory])}});
  const auto synced = recovery_points_[directory].find(name);  // a clean stop leaves the log end there
  if (is_found && (synced == recovery_points_[directory].end() || synced->second != (*log)->end_offset()))
    incomplete_logs_.note_unproven();
  incomplete_logs_.check(**log);
  service_.cleaner->checkpoints().opened(directory, name, (*log)->first_dirty_offset());
  hand_over(topic, index, std::move(*log), checkpoint(high_watermarks_[directory]));
  ++progress_.opened;
  return {};
}

bool PartitionManager::is_ours(const control::TopicImage& topic, int32_t index) const {
  const auto at = static_cast<size_t>(index);
  return at < topic.partitions.size() && std::ranges::find(topic.partitions[at].replicas, node_.node_id) !=
                                             topic.partitions[at].replicas.end();
}

void PartitionManager::hand_over(const control::TopicPtr& topic, int32_t index, std::unique_ptr<Log> log,
                                 Offset high_watermark) {
  TRIBUTARY_ASSERT(log->name().topic == topic->name && log->name().partition == index,
                   "a partition would get the log of another");
  Shard& shard = *node_.shards[node_.shard_of(topic->id, index)];
  shard.post([&shard, id = topic->id, role = role_here(topic->partitions[static_cast<size_t>(index)]),
              high_watermark, log = std::move(log)]() mutable {
    shard.add_partition(
        std::make_unique<replica::Partition>(id, std::move(log), high_watermark, shard.roles()), role);
  });
}

// Renames the logs that the metadata does not assign to this broker. Most belong to recently deleted topics.
// As in Kafka, the logs are kept, so that a user who mixed up directories can restore them.
void PartitionManager::set_aside_strays(const std::map<TopicPartition, size_t>& found,
                                        const control::Image& image) const {
  for (const auto& [name, directory] : found) {
    const auto topic = image.find_topic(name.topic);
    if (!topic || !is_ours(*topic, name.partition)) set_aside(name, directory);
  }
}

void PartitionManager::set_aside(const TopicPartition& name, size_t directory) const {
  // The topic may have been deleted while this broker was down, with records that the archive lacks.
  const std::string path = directories_[directory]->partition_path(name);
  const auto id = storage::read_partition_metadata(fs_, path).value_or(std::nullopt);
  if (keeper_ != nullptr && id && !image_->find_topic(*id) &&
      fs_.rename(path, KeptLog{name, *id}.folder_beside(path)))
    return;
  Random random = Random::from_system();
  const auto aside = directories_[directory]->set_aside(name, Uuid::generate(random));
  if (!aside) return spdlog::error("{}", aside.error().message);
  spdlog::warn(
      "renamed {} to {}: the metadata does not assign this replica to this directory; delete the directory "
      "if you do not need it",
      path, *aside);
}

// Returns a cordoned directory only if all are cordoned: the replica may have been assigned before that.
size_t PartitionManager::emptiest_directory() const {
  size_t emptiest = LogDirFailures::kNowhere;
  const auto cost = [&](size_t i) {
    return std::tuple(service_.directory_cordons->is_cordoned(i), service_.full_disks->is_full(i),
                      partitions_in_[i]);
  };
  for (size_t i = 0; i < directories_.size(); ++i) {
    if (service_.log_dir_failures->has_failed(i)) continue;
    if (emptiest == LogDirFailures::kNowhere || cost(i) < cost(emptiest)) emptiest = i;
  }
  return emptiest;
}

// ---- following the image

void PartitionManager::apply(const control::ImagePtr& image) {
  node_.control.assert_owner();
  const control::ImagePtr before = std::exchange(image_, image);
  const bool just_registered = take_registration(*image);
  outstanding_.add();  // when_current() must wait until all of this has begun
  auto deleted = std::make_shared<std::vector<std::string>>();
  control::Image::for_each_topic_change(*before, *image, [&](const auto& old, const auto& now) {
    if (!now) {
      deleted->push_back(old->name);
      pass_throttles(old->id, {});
    }
    for (int32_t i = 0; old && i < static_cast<int32_t>(old->partitions.size()); ++i) {
      if (!now || !is_ours(*now, i)) remove({old->id, i}, now != nullptr);
    }
  });
  // New partitions come after the removed ones, because one of these may have the same name.
  control::Image::for_each_topic_change(*before, *image, [&](const auto& old, const auto& now) {
    for (int32_t i = 0; now && i < static_cast<int32_t>(now->partitions.size()); ++i) {
      if (!is_ours(*now, i)) continue;
      const bool fresh = !hosted_.contains({now->id, i});
      if (fresh) create(now, i);
      if (!node_.is_single_node) report_directory(*now, i);
      if (fresh) {
        report_leaderless(*now, i);
        continue;
      }
      if (!old || !(old->partitions[static_cast<size_t>(i)] == now->partitions[static_cast<size_t>(i)])) {
        pass_role(now, i);
      }
    }
  });
  if (!knows_directories(*before) && knows_directories(*image)) report_directories(*image);
  if (just_registered) pass_roles();
  pass_changed_configs(*before);
  pass_to_shards(image);
  if (!deleted->empty()) forget_offsets_of(deleted);
  one_done();
}

namespace {

// The brokers' settings include the records of links and mirrored topics, which do not affect logs.
bool have_log_defaults_changed(const control::Image& before, const control::Image& now,
                               std::string_view broker) {
  return control::ConfigMap::has_changed(
      before.find_config(control::ResourceType::kBroker, broker),
      now.find_config(control::ResourceType::kBroker, broker),
      [](const std::string& name) { return !name.starts_with("tributary."); });
}

}  // namespace

void PartitionManager::pass_changed_configs(const control::Image& before) {
  bool defaults_changed = false;
  std::vector<control::TopicPtr> changed;
  control::Image::for_each_config_change(before, *image_, [&](const control::ConfigResource& resource) {
    if (resource.type == control::ResourceType::kBroker &&
        (resource.name.empty() || resource.name == std::to_string(raw(node_.node_id))))
      defaults_changed |= have_log_defaults_changed(before, *image_, resource.name);
    if (resource.type != control::ResourceType::kTopic) return;
    if (auto topic = image_->find_topic(resource.name)) changed.push_back(std::move(topic));
  });
  if (defaults_changed) return reconfigure();
  for (const auto& topic : changed) pass_config(topic);
}

void PartitionManager::pass_config(const control::TopicPtr& topic) {
  const storage::LogConfig config = config_of(*image_, topic->name);
  for (auto& shard : node_.shards)
    shard->post([&shard = *shard, id = topic->id, config] { shard.set_config(id, config); });
  pass_throttles(topic->id, throttles_of(*image_, topic->name, node_.node_id));
}

void PartitionManager::pass_throttles(const Uuid& topic, const TopicThrottles& throttles) {
  if (throttles.empty()) {
    if (throttled_.erase(topic) == 0) return;
  } else {
    throttled_.insert(topic);
  }
  for (auto& shard : node_.shards) {
    shard->post([&shard = *shard, topic, throttles] { shard.roles().set_throttles(topic, throttles); });
  }
}

void PartitionManager::set_limits() {
  const auto rate = [&](std::string_view name) {
    return static_cast<double>(control::broker_number(*image_, *node_.values, node_.node_id, name));
  };
  service_.leader_throttle.set_rate(rate("leader.replication.throttled.rate"));
  service_.follower_throttle.set_rate(rate("follower.replication.throttled.rate"));
  service_.spread_throttle.set_rate(rate("rack.spread.max.bytes.per.second"));
  service_.move_throttle.set_rate(rate("reassignment.max.bytes.per.second"));
  service_.copy_slots.set_count(static_cast<size_t>(rate("reassignment.max.concurrent.copies")));
  std::string overrides =
      control::broker_text(*image_, *node_.values, node_.node_id, "max.connections.per.ip.overrides");
  // To apply them takes time, because they can have host names.
  if (std::exchange(overrides_, overrides) != overrides) apply_connection_overrides(node_, *image_);
}

// A single node only reports the replicas that it has moved. It has no other replicas to elect if a directory
// fails, and it refuses to start without a directory that the metadata names.
void PartitionManager::report_directories(const control::Image& image) {
  if (node_.is_single_node) return;
  image.for_each_topic([&](const control::TopicPtr& topic) {
    for (int32_t i = 0; i < static_cast<int32_t>(topic->partitions.size()); ++i) {
      if (is_ours(*topic, i)) report_directory(*topic, i);
    }
  });
}

void PartitionManager::report_directory(const control::TopicImage& topic, int32_t index) {
  const Hosted& hosted = hosted_.at({topic.id, index});
  const bool nowhere = hosted.directory == LogDirFailures::kNowhere;
  if (nowhere || !knows_directories(*image_)) return;
  const auto& partition = topic.partitions[static_cast<size_t>(index)];
  const auto place = std::ranges::find(partition.replicas, node_.node_id) - partition.replicas.begin();
  TRIBUTARY_ASSERT(place < std::ssize(partition.replicas), "the replica is not assigned to this broker");
  const Uuid& here = directories_[hosted.directory]->identity()->directory_id;
  const auto at = static_cast<size_t>(place);
  if (at < partition.directories.size() && partition.directories[at] == here) return;
  service_.cluster.directory_reports->report(topic.id, index, here);
}

// Until this process is registered, the metadata has the roles of the previous one, which may have had more
// records. Its followers would truncate their logs. Returns true for the first image with this process.
bool PartitionManager::take_registration(const control::Image& image) {
  if (registered_) return false;
  registered_ = service_.cluster.member->is_registered_in(image);
  return registered_;
}

ReplicaRole PartitionManager::role_here(const control::PartitionImage& partition) const {
  if (registered_) return role_of(partition);
  return {kNoNode, {{}, {}, kNoLeaderEpoch, -1}};
}

void PartitionManager::pass_roles() {
  image_->for_each_topic([&](const control::TopicPtr& topic) {
    for (int32_t i = 0; i < static_cast<int32_t>(topic->partitions.size()); ++i) {
      if (is_ours(*topic, i)) pass_role(topic, i);
    }
  });
}

// A partition that is still being opened is ignored here: it gets its role in hand_over().
void PartitionManager::pass_role(const control::TopicPtr& topic, int32_t index) {
  Shard& shard = *node_.shards[node_.shard_of(topic->id, index)];
  shard.post(
      [&shard, id = topic->id, index, role = role_here(topic->partitions[static_cast<size_t>(index)])] {
        shard.set_role(id, index, role);
      });
  report_leaderless(*topic, index);
}

void PartitionManager::report_leaderless(const control::TopicImage& topic, int32_t index) {
  if (registered_) leaderless_logs_.set_role({topic.id, index}, topic.partitions[static_cast<size_t>(index)]);
}

void PartitionManager::forget_offsets_of(const std::shared_ptr<const std::vector<std::string>>& deleted) {
  for (auto& shard : node_.shards) {
    shard->post([&shard = *shard, deleted] {
      shard.for_each_part([&](ShardPart& part) { part.on_deleted_topics(deleted); });
    });
  }
}

void PartitionManager::reconfigure() {
  set_limits();
  image_->for_each_topic([&](const control::TopicPtr& topic) { pass_config(topic); });
}

void PartitionManager::pass_to_shards(const control::ImagePtr& image) {
  for (auto& shard : node_.shards) {
    shard->post([&shard = *shard, image] { shard.set_image(image); });
    await(*shard);
  }
}

void PartitionManager::create(const control::TopicPtr& topic, int32_t index) {
  const NewPartition fresh{topic, index, directory_for_new({topic->name, index})};
  hosted_.emplace(fresh.key(), Hosted{topic->name, fresh.directory, HostState::kWaitingForName});
  if (fresh.directory == LogDirFailures::kNowhere) return set_state(fresh.key(), HostState::kOffline);
  ++partitions_in_[fresh.directory];
  outstanding_.add();
  if (const auto before = leaving_.find(fresh.name()); before != leaving_.end()) {
    before->second = fresh;
  } else {
    open_new(fresh);
  }
}

void PartitionManager::open_new(const NewPartition& fresh) {
  TRIBUTARY_ASSERT(!outstanding_.is_done(), "when_current() would not wait for this log");
  set_state(fresh.key(), HostState::kOpening);
  storage::LogOptions options = options_of(fresh.topic, fresh.index, fresh.directory);
  net::post(node_.disk_pool, [this, fresh, options = std::move(options)]() mutable {
    net::post(node_.control, [this, fresh, log = Log::open(std::move(options))]() mutable {
      opened(fresh, std::move(log));
      one_done();
    });
  });
}

void PartitionManager::opened(const NewPartition& fresh, Result<std::unique_ptr<Log>> log) {
  const bool wanted = is_opening(fresh.key());
  if (wanted && service_.log_dir_failures->has_failed(fresh.directory)) {
    set_state(fresh.key(), HostState::kOffline);
    if (log) drop(std::move(*log));
  } else if (!log) {
    if (node_.storage_log.allow(node_.clock.monotonic_ns()))
      spdlog::error("cannot open the log of {}-{}: {}", fresh.topic->name, fresh.index, log.error().message);
    wanted ? try_again(fresh) : gone(fresh.name());
  } else if (wanted) {
    set_state(fresh.key(), HostState::kOnline);
    // The configuration and the role may have changed since open_new().
    (*log)->set_config(config_of(*image_, fresh.topic->name));
    const control::TopicPtr now = image_->find_topic(fresh.topic->id);
    hand_over(now ? now : fresh.topic, fresh.index, std::move(*log), 0);
    await(*node_.shards[node_.shard_of(fresh.topic->id, fresh.index)]);
  } else {  // removed meanwhile
    finish_removal(std::move(*log));
  }
}

// Returns false if the partition was removed while its log was on the disk pool. If it has been assigned
// again since then, it waits for its name and begins with an empty log.
bool PartitionManager::is_opening(const Key& key) const {
  const auto at = hosted_.find(key);
  return at != hosted_.end() && at->second.state == HostState::kOpening;
}

void PartitionManager::set_state(const Key& key, HostState state) {
  const HostState before = std::exchange(hosted_.at(key).state, state);
  TRIBUTARY_ASSERT(state != before && state != HostState::kWaitingForName);
  TRIBUTARY_ASSERT(state != HostState::kOnline || before == HostState::kOpening, "no log was opened");
  TRIBUTARY_ASSERT(state != HostState::kOpening || before != HostState::kOffline, "its disk has failed");
  leaderless_logs_.note_change(key);
  if (state == HostState::kOffline) say_offline(key);
}

void PartitionManager::try_again(const NewPartition& fresh) {
  set_state(fresh.key(), HostState::kRetrying);
  net::post_after(node_.control, std::chrono::milliseconds(kOpenAgainMs), [this, fresh] {
    const auto at = hosted_.find(fresh.key());
    if (at == hosted_.end() || at->second.state != HostState::kRetrying) return;
    outstanding_.add();
    open_new(fresh);
  });
}

// `elsewhere` is true if the topic still exists, so that only other brokers have the partition.
void PartitionManager::remove(const Key& key, bool elsewhere) {
  const auto found = hosted_.find(key);
  if (found == hosted_.end()) return;
  service_.replica_moves->cancel(key);
  const Hosted gone = std::move(found->second);
  hosted_.erase(found);
  leaderless_logs_.remove(key);
  if (gone.directory != LogDirFailures::kNowhere) --partitions_in_[gone.directory];
  const TopicPartition name{gone.topic, key.second};
  switch (gone.state) {
    case HostState::kWaitingForName:
      TRIBUTARY_ASSERT(leaving_.at(name) && leaving_.at(name)->key() == key);
      leaving_.at(name).reset();
      return one_done();
    case HostState::kOffline:
      return forget_offline(key);
    case HostState::kOpening:  // opened() or swapped() removes it
      leaving_.try_emplace(name);
      return;
    case HostState::kRetrying:
    case HostState::kOnline:
      leaving_.try_emplace(name);
      take_from_shard(
          key, name,
          elsewhere ? wire::ErrorCode::kNotLeaderOrFollower : wire::ErrorCode::kUnknownTopicOrPartition);
  }
}

void PartitionManager::take_from_shard(const Key& key, const TopicPartition& name, wire::ErrorCode why) {
  Shard& shard = *node_.shards[node_.shard_of(key.first, key.second)];
  shard.post([this, &shard, key, name, why] {
    const replica::Partition* leaving = shard.find_partition(key.first, key.second);
    const bool is_deleted = leaving != nullptr && why == wire::ErrorCode::kUnknownTopicOrPartition;
    std::string description = is_deleted && keeper_ != nullptr ? keeper_->describe(shard, *leaving) : "";
    auto partition = shard.remove_partition(key.first, key.second);
    if (partition) partition->abandon(why);
    net::post(node_.control, [this, name, description = std::move(description),
                              log = partition ? partition->take_log() : nullptr]() mutable {
      if (log) return finish_removal(std::move(log), std::move(description));
      gone(name);
    });
  });
}

bool PartitionManager::leave_to_keeper(Log& log, std::string description) {
  if (description.empty() || !log.topic_id()) return false;
  std::string folder = KeptLog{log.name(), *log.topic_id()}.folder_beside(log.directory());
  log.cancel_cleaning();
  if (!fs_.rename(log.directory(), folder)) return false;
  keeper_->keep(std::move(folder), std::move(description));
  return true;
}

void PartitionManager::finish_removal(std::unique_ptr<Log> log, std::string description) {
  TRIBUTARY_ASSERT(leaving_.contains(log->name()), "a new log could take the name of {} too early",
                   log->directory());
  Random random = Random::from_system();
  const int64_t delay = log->config().file_delete_delay_ms;
  if (!leave_to_keeper(*log, std::move(description))) {
    if (const auto aside = log->mark_deleted(Uuid::generate(random))) {
      service_.full_disks->remove_after(delay, [this, path = *aside] { delete_later(path); });
    } else {
      spdlog::error("cannot delete {}: {}", log->directory(), aside.error().message);
    }
  }
  // The cleaner's offset must not apply to a new topic with the same name.
  service_.cleaner->forget(log->name());
  // The name becomes free when no checkpoint has this log any more. Otherwise the next log with this name
  // would use the recovery point of this one.
  checkpoint([this, name = log->name()](const Status&) { gone(name); });
}

// The name is free now. Opens the partition that waits for it, if there is one.
void PartitionManager::gone(const TopicPartition& name) {
  const auto left = leaving_.extract(name);
  if (left && left.mapped()) open_new(*left.mapped());
}

void PartitionManager::delete_later(std::string path) {
  net::post(node_.disk_pool, [this, path = std::move(path)] {
    if (Status removed = fs_.remove_all(path); !removed) spdlog::error("{}", removed.error().message);
  });
}

// Makes when_current() wait until the shard has done everything that was posted to it so far.
void PartitionManager::await(Shard& shard) {
  outstanding_.add();
  shard.post([this] { net::post(node_.control, [this] { one_done(); }); });
}

void PartitionManager::one_done() {
  if (!outstanding_.finish_one()) return;
  for (auto& action : std::exchange(waiting_, {})) action();
}

void PartitionManager::when_current(std::function<void()> action) {
  node_.control.assert_owner();
  if (outstanding_.is_done()) return action();
  waiting_.push_back(std::move(action));
}

}  // namespace tributary::broker
