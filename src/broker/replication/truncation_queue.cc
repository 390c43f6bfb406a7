#include "replication/truncation_queue.h"

#include <filesystem>

#include "partitions/partition_manager.h"
#include "replication/shard_replicas.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/storage/segment_files.h"
#include "tributary/storage/truncated_records.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::seconds kPauseAfterFailure{1};

struct Truncation {
  std::pair<Uuid, int32_t> partition;
  LeaderEpoch leader_epoch;  // of the leader that has asked for it
  Offset log_end;            // when it did so
  replica::FetchAction action;
  TimestampMs now;
  bool may_lose_records;  // that were committed, and that the leader lacks
  bool keeps_records;
  std::optional<Status> outcome = {};  // null if it was not tried

  bool has_same_leader(const control::Image& image) const {
    const control::TopicPtr topic = image.find_topic(partition.first);
    return topic && topic->partitions[static_cast<size_t>(partition.second)].leader_epoch == leader_epoch;
  }

  void apply_to(storage::Log& log) {
    if (log.end_offset() != log_end) return;
    const auto& [topic, index] = log.name();
    const bool starts_anew = action.kind == replica::FetchAction::Kind::kStartAt;
    const Offset log_start = log.start_offset();
    const std::string folder = keeps_records ? storage::truncated_folder_of(log, now) : "";
    outcome = starts_anew ? log.truncate_fully_and_start_at(action.offset, folder)
                          : log.truncate_to(action.offset, folder);
    if (!*outcome) {
      return spdlog::error("cannot truncate {}-{} to {}, will retry: {}", topic, index, action.offset,
                           outcome->error().message);
    }
    if (!may_lose_records)
      return spdlog::info("truncated {}-{} from {} to {}: {}", topic, index, log_end, log.end_offset(),
                          action.why);
    spdlog::warn("truncated {}-{} from {} to {}, although offsets {} to {} may have been committed: {}; {}",
                 topic, index, log_end, log.end_offset(),
                 starts_anew ? log_start : std::max(log_start, log.end_offset()), log_end - 1, action.why,
                 keeps_records ? "they are kept in " + folder
                               : "log.truncated.retention.ms is 0, so they were deleted");
  }
};

}  // namespace

void TruncationQueue::add(std::function<void()> truncation) {
  waiting_.push_back(std::move(truncation));
  if (!std::exchange(busy_, true)) run_next_after({});
}

void TruncationQueue::stop() {
  next_.cancel();
  waiting_.clear();
}

void TruncationQueue::run_next_after(std::chrono::nanoseconds pause) {
  next_ = shard_.timers().after(pause, [this] {
    busy_ = !waiting_.empty();
    if (!busy_) return;
    const auto truncation = std::move(waiting_.front());
    waiting_.pop_front();
    run_next_after({});
    truncation();
  });
}

bool TruncationQueue::needs_disk_pool(const replica::Partition& partition,
                                      const replica::FetchAction& action) const {
  const bool cuts =
      action.kind == replica::FetchAction::Kind::kTruncate && action.offset < partition.log().end_offset();
  return cuts || may_remove_committed(partition, action);
}

// A follower's high watermark lags, most of all after a crash, so after an unclean election all records from
// before it count.
bool TruncationQueue::may_remove_committed(const replica::Partition& partition,
                                           const replica::FetchAction& action) const {
  const storage::Log& log = partition.log();
  const bool is_archived = action.offset > log.end_offset() && log.config().remote_storage;
  const bool removes_all = action.kind == replica::FetchAction::Kind::kStartAt && !is_archived;
  if (log.start_offset() == log.end_offset() || (action.offset >= log.end_offset() && !removes_all))
    return false;
  return action.offset < partition.high_watermark() || was_elected_uncleanly(partition, log.latest_epoch());
}

bool TruncationQueue::was_elected_uncleanly(const replica::Partition& partition, LeaderEpoch after) const {
  const control::TopicPtr topic = shard_.image()->find_topic(partition.topic_id());
  const auto index = static_cast<size_t>(partition.name().partition);
  return topic && index < topic->partitions.size() && topic->partitions[index].unclean_epoch > after;
}

// A shard hears of a new leader before it gets the image. It has that after a round trip to the control
// thread.
void TruncationQueue::keep_beginning(const replica::Partition& partition, const Beginning& before) {
  if (partition.log().start_offset() <= before.start || partition.log().config().remote_storage ||
      shard_.values().get_long("log.truncated.retention.ms") == 0)
    return;
  const auto decide = [this, topic = partition.topic_id(), index = partition.name().partition, before] {
    const replica::Partition* same = shard_.find_partition(topic, index);
    if (same != nullptr && was_elected_uncleanly(*same, before.latest_epoch))
      link_beginning(same->log(), before.start);
  };
  net::post(shard_.node().control, [&shard = shard_, decide] { shard.post(decide); });
}

// The segments stay in the log until retention removes them, so the folder gets hard links.
void TruncationQueue::link_beginning(const storage::Log& log, Offset from) {
  const std::filesystem::path folder = storage::truncated_folder_of(log, shard_.node().clock.wall_ms());
  const auto fs = storage::make_posix_file_system();
  Status linked = fs->create_directories(folder);
  for (const storage::SegmentFile& file : storage::segment_files(log, from)) {
    if (!linked || file.from >= log.start_offset()) break;
    linked = fs->link(file.path, folder / std::filesystem::path(file.path).filename());
  }
  spdlog::warn(
      "the leader of {}-{} was elected uncleanly and does not have offsets {} to {}; {}", log.name().topic,
      log.name().partition, from, log.start_offset() - 1,
      linked ? "they are kept in " + folder.string() : "they cannot be kept: " + linked.error().message);
  auto& partitions = shard_.replicas().partitions();
  net::post(partitions.node.control, [&partitions] { partitions.manager->check_truncated_folders(); });
}

void TruncationQueue::continue_on_disk_pool(const replica::Partition& partition,
                                            const replica::FetchAction& action,
                                            std::function<void(const Status&)> refused) {
  next_.cancel();
  TRIBUTARY_ASSERT(busy_, "two truncations would run at a time");
  // The leader of a mirror has removed them on purpose, unless it has never had them.
  const bool is_meant =
      partition.is_mirror && !was_elected_uncleanly(partition, partition.log().latest_epoch());
  const bool may_lose_records = !action.refetches && !is_meant && may_remove_committed(partition, action);
  const bool keeps_records = may_lose_records && shard_.values().get_long("log.truncated.retention.ms") != 0;
  const auto truncation =
      std::make_shared<Truncation>(Truncation{{partition.topic_id(), partition.name().partition},
                                              partition.leader_epoch(),
                                              partition.log().end_offset(),
                                              action,
                                              shard_.node().clock.wall_ms(),
                                              may_lose_records,
                                              keeps_records});
  auto done = [this, truncation, refused = std::move(refused)] {
    shard_.post([this, outcome = truncation->outcome, refused] {
      if (!outcome) refused(fail(Errc::kBusy, "the partition is changing its leader or its directory"));
      run_next_after(outcome.value_or(Status{}) ? std::chrono::seconds{} : kPauseAfterFailure);
    });
  };
  // The control thread sees new metadata first, so the partition gets no new role before it leaves the shard.
  auto& partitions = shard_.replicas().partitions();
  net::post(partitions.node.control, [&partitions = *partitions.manager, truncation, done = std::move(done)] {
    if (!truncation->has_same_leader(*partitions.image())) return done();
    partitions.borrow_log(
        truncation->partition, [truncation](storage::Log& log) { truncation->apply_to(log); },
        [&partitions, done] {
          partitions.check_truncated_folders();
          done();
        });
  });
}

}  // namespace tributary::broker
