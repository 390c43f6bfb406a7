// Keeps the logs on disk in line with the metadata image: opens this broker's partitions, closes and deletes
// those that it no longer has, and passes on configuration changes. Runs on the control thread. Logs are
// opened and closed on the disk pool and then passed to the shards that own them.
#pragma once
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "partitions/absent_logs.h"
#include "partitions/incomplete_logs.h"
#include "partitions/leaderless_logs.h"
#include "partitions/offset_checkpoints.h"
#include "partitions/partition_service.h"
#include "partitions/truncated_folders.h"
#include "tributary/base/countdown.h"
#include "tributary/replica/partition.h"
#include "tributary/storage/future_log.h"
#include "tributary/storage/log_directory.h"

namespace tributary::broker {

class LogKeeper;
struct ReplicaRole;
struct TopicThrottles;

class PartitionManager {
 public:
  PartitionManager(PartitionService& service, storage::FileSystem& fs,
                   std::vector<std::unique_ptr<storage::LogDirectory>> directories);

  // To be called before load(). Without a keeper, no log outlasts its topic.
  void set_keeper(LogKeeper& keeper) { keeper_ = &keeper; }
  LogKeeper* keeper() const { return keeper_; }

  // Opens all of this broker's partitions in the image, with recovery after an unclean shutdown, and returns
  // when all are on their shards. To be called before the shards accept connections. Blocks the calling
  // (main) thread.
  Status load(const control::ImagePtr& image);
  struct Progress {
    std::atomic<size_t> opened{0};
    std::atomic<size_t> total{0};
  };
  const Progress& progress() const { return progress_; }
  const IncompleteLogs& incomplete_logs() const { return incomplete_logs_; }  // as load() has found them

  // Applies a new revision. Control thread.
  void apply(const control::ImagePtr& image);
  // The static configuration has changed. Control thread.
  void reconfigure();
  // The directory's disk has failed. Abandons its logs as they are. Control thread.
  void take_offline(size_t directory);
  // `action` runs on the control thread when all shards have the newest revision and its partitions.
  void when_current(std::function<void()> action);

  // Periodic work, called on the control thread. These functions return soon; shards and the pool do the
  // work.
  void apply_retention();
  void expire_producers();
  void check_truncated_folders() { truncated_folders_.check(); }

  // Any thread.
  void checkpoint(OffsetCheckpoints::Written then, std::optional<storage::TopicPartition> log = {}) {
    checkpoints_.write(std::move(then), std::move(log));
  }
  void remove_segments(storage::SegmentRemoval removal, int64_t delay_ms);

  // Syncs and closes all logs and writes the checkpoints. The shards must have stopped, and nothing else may
  // be running.
  Status close();

  // For moves between log directories. Control thread.
  std::optional<size_t> directory_of(const std::pair<Uuid, int32_t>& key) const;
  bool is_offline(const std::pair<Uuid, int32_t>& key) const;  // its log directory has failed
  storage::LogOptions options_of(const control::TopicPtr& topic, int32_t index, size_t directory) const;
  // Takes the partition from its shard, which fails its requests with NOT_LEADER_OR_FOLLOWER. Then `swap`
  // runs on the pool and may replace the log, and the partition is returned to the shard. `done` runs on the
  // control thread.
  using Swap = std::function<storage::FutureLog::Promoted(storage::Log& live)>;
  void replace_log(const std::pair<Uuid, int32_t>& key, size_t directory, Swap swap,
                   std::function<void(const Status&)> done);
  // The same for `work` that changes the log in place. It does not run if the log is not open.
  void borrow_log(const std::pair<Uuid, int32_t>& key, std::function<void(storage::Log&)> work,
                  std::function<void()> done);
  const AbsentLogs& absent_logs() const { return absent_logs_; }  // taken by these two; on a shard
  // Where the replica is to be created if this broker gets it. Known until a restart, as in Kafka.
  void prefer_directory(storage::TopicPartition name, size_t directory);
  void remove_directory(std::string path) { delete_later(std::move(path)); }

  const control::ImagePtr& image() const { return image_; }  // control thread
  storage::FileSystem& file_system() { return fs_; }
  const std::vector<std::unique_ptr<storage::LogDirectory>>& directories() const { return directories_; }

 private:
  using Key = std::pair<Uuid, int32_t>;
  // A partition that the metadata assigns to this broker is in exactly one of these states.
  enum class HostState {
    kWaitingForName,  // until the log of a deleted partition has left the directory name
    kOpening,         // its log is on the disk pool, to be opened or replaced
    kRetrying,        // its log could not be opened, perhaps because the disk is full; tried again soon
    kOnline,          // a shard has it
    kOffline,         // its log directory has failed
  };
  struct Hosted {
    std::string topic;
    size_t directory;  // index into directories_, or LogDirFailures::kNowhere
    HostState state;
  };

  void check_invariants() const;  // visits every partition
  Status read_checkpoints();
  Result<std::map<storage::TopicPartition, size_t>> scan(const control::Image& image);
  Result<size_t> choose_copy(const control::Image& image, const storage::TopicPartition& name, size_t one,
                             size_t other);
  Status settle_futures(const control::Image& image, std::map<storage::TopicPartition, size_t>& found);
  void resume_moves();
  Status open_all(const std::vector<std::function<Status()>>& work);
  Status open_one(const control::TopicPtr& topic, int32_t index, size_t directory, bool is_found);
  IncompleteLogs::Absent describe_absent(const control::TopicImage& topic, int32_t index) const;
  void hand_over(const control::TopicPtr& topic, int32_t index, std::unique_ptr<storage::Log> log,
                 Offset high_watermark);
  void set_aside_strays(const std::map<storage::TopicPartition, size_t>& found,
                        const control::Image& image) const;
  void set_aside(const storage::TopicPartition& name, size_t directory) const;
  size_t emptiest_directory() const;
  size_t directory_for_new(const storage::TopicPartition& name);
  size_t place_absent(const control::TopicImage& topic, int32_t index) const;
  void set_state(const Key& key, HostState state);
  void say_offline(const Key& key);
  void forget_offline(const Key& key);
  void drop(std::unique_ptr<storage::Log> log);
  struct NewPartition {
    control::TopicPtr topic;
    int32_t index;
    size_t directory;
    storage::TopicPartition name() const { return {topic->name, index}; }
    Key key() const { return {topic->id, index}; }
  };
  void create(const control::TopicPtr& topic, int32_t index);
  void open_new(const NewPartition& fresh);
  void opened(const NewPartition& fresh, Result<std::unique_ptr<storage::Log>> log);
  bool is_opening(const Key& key) const;
  void try_again(const NewPartition& fresh);
  void remove(const Key& key, bool elsewhere);
  void take_from_shard(const Key& key, const storage::TopicPartition& name, wire::ErrorCode why);
  bool is_ours(const control::TopicImage& topic, int32_t index) const;
  void report_directories(const control::Image& image);
  void report_directory(const control::TopicImage& topic, int32_t index);
  bool take_registration(const control::Image& image);
  ReplicaRole role_here(const control::PartitionImage& partition) const;
  void report_leaderless(const control::TopicImage& topic, int32_t index);
  void pass_roles();
  void pass_role(const control::TopicPtr& topic, int32_t index);
  void gone(const storage::TopicPartition& name);
  void finish_removal(std::unique_ptr<storage::Log> log, std::string description = {});
  bool leave_to_keeper(storage::Log& log, std::string description);
  void delete_later(std::string path);
  void pass_to_shards(const control::ImagePtr& image);
  void pass_changed_configs(const control::Image& before);
  void pass_config(const control::TopicPtr& topic);
  void pass_throttles(const Uuid& topic, const TopicThrottles& throttles);
  void set_limits();
  void forget_offsets_of(const std::shared_ptr<const std::vector<std::string>>& deleted);
  struct Swapped {
    Key key;
    storage::TopicPartition name;
    size_t directory;
    Offset high_watermark;
    std::unique_ptr<storage::Log> live;
    storage::FutureLog::Promoted promoted{
        tl::unexpected(Error{Errc::kNotFound, "this broker no longer has the partition"}), {}, true};
  };
  void swapped(Swapped result, const std::function<void(const Status&)>& done);
  void one_done();
  void await(Shard& shard);
  storage::LogConfig config_of(const control::Image& image, std::string_view topic) const;

  PartitionService& service_;
  Node& node_ = service_.node;
  storage::FileSystem& fs_;
  LogKeeper* keeper_ = nullptr;
  std::vector<std::unique_ptr<storage::LogDirectory>> directories_;
  AbsentLogs absent_logs_;
  OffsetCheckpoints checkpoints_;
  std::vector<storage::LogDirectory::OffsetCheckpoint> recovery_points_;  // as read at start, by directory
  std::vector<std::optional<storage::LogDirectory::OffsetCheckpoint>> log_starts_;  // null: malformed
  std::vector<storage::LogDirectory::OffsetCheckpoint> high_watermarks_;
  control::ImagePtr image_;
  std::set<Uuid> throttled_;  // topics with throttled replicas
  std::string overrides_;     // of the limits of connections, as they were applied
  std::map<Key, Hosted> hosted_;
  std::vector<size_t> partitions_in_;  // by directory
  std::map<storage::TopicPartition, size_t> preferred_;
  // Partitions that this broker is removing, while their directory still has its name. Each has the partition
  // that waits for that name, if there is one.
  std::map<storage::TopicPartition, std::optional<NewPartition>> leaving_;
  Countdown outstanding_;  // logs that are being opened or handed over
  std::vector<std::function<void()>> waiting_;
  Progress progress_;
  IncompleteLogs incomplete_logs_;
  LeaderlessLogs leaderless_logs_;
  TruncatedFolders truncated_folders_;
  bool loaded_ = false;
  bool registered_ = false;  // an image has contained this process
  struct Future {
    storage::FoundFuture found;
    size_t directory;
  };
  std::vector<Future> futures_;                     // as found at start
  std::set<storage::TopicPartition> copies_taken_;  // logs taken from unfinished moves; not closed cleanly
};

}  // namespace tributary::broker
