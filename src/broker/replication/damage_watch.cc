#include "replication/damage_watch.h"

#include <filesystem>

#include "partitions/log_dir_failures.h"
#include "partitions/log_reader.h"
#include "replication/shard_replicas.h"
#include "tributary/storage/segment_files.h"

namespace tributary::broker {

namespace {

using SegmentFiles = std::vector<storage::SegmentFile>;

constexpr std::chrono::milliseconds kBetweenRounds{2000};
constexpr std::chrono::milliseconds kBetweenLooks{100};
constexpr size_t kFilesInALook = 100;

// A file may be longer than expected, because the log goes on writing.
std::string fault_of_file(storage::FileSystem& fs, const storage::SegmentFile& file) {
  const auto size = fs.size_of(file.path);
  if (!size && size.error().code == Errc::kNotFound) return file.path + " is missing";
  if (!size || *size >= file.size) return {};
  return fmt::format("{} has only {} of its {} bytes", file.path, *size, file.size);
}

std::optional<LogDamage> find_damaged_files(const SegmentFiles& files) {
  const auto fs = storage::make_posix_file_system();
  std::optional<LogDamage> damage;
  for (size_t i = 0; i < files.size(); ++i) {
    std::string fault = fault_of_file(*fs, files[i]);
    if (fault.empty()) continue;
    // A truncation removes an empty segment only together with records.
    if (!damage) damage = {files[files[i].size == 0 && i > 0 ? i - 1 : i].from, 0, std::move(fault)};
    damage->to = files[i].to;
  }
  return damage;
}

}  // namespace

void DamageWatch::stop() {
  is_stopped_ = true;
  next_.cancel();
}

void DamageWatch::begin_round() {
  behind_before_ = std::exchange(behind_, {});
  shard_.for_each_partition([this](const replica::Partition& partition) {
    left_.emplace_back(partition.topic_id(), partition.name().partition);
  });
  look_at_some();
}

void DamageWatch::look_at_some() {
  std::vector<std::pair<Key, SegmentFiles>> logs;
  for (size_t files = 0; files < kFilesInALook && !left_.empty(); left_.pop_back()) {
    const replica::Partition* partition = shard_.find_partition(left_.back().first, left_.back().second);
    if (partition == nullptr) continue;
    look_at_followers(left_.back(), *partition);
    files += logs.emplace_back(left_.back(), storage::segment_files(partition->log())).second.size();
  }
  if (logs.empty()) return end_look({});
  auto done = while_alive_([this](const std::vector<Key>& suspects) { end_look(suspects); });
  net::post(shard_.node().disk_pool, [&shard = shard_, logs = std::move(logs), done = std::move(done)] {
    std::vector<Key> suspects;
    for (const auto& [key, files] : logs) {
      if (find_damaged_files(files)) suspects.push_back(key);
    }
    shard.post([done, suspects = std::move(suspects)] { done(suspects); });
  });
}

void DamageWatch::end_look(const std::vector<Key>& suspects) {
  if (is_stopped_) return;
  for (const auto& [topic, index] : suspects) {
    if (replica::Partition* partition = shard_.find_partition(topic, index)) confirm_files(*partition);
  }
  next_ = left_.empty() ? shard_.timers().after(kBetweenRounds, [this] { begin_round(); })
                        : shard_.timers().after(kBetweenLooks, [this] { look_at_some(); });
}

// Only here, on the shard, no retention, compaction or truncation changes the files meanwhile.
void DamageWatch::confirm_files(replica::Partition& partition) {
  const storage::Log& log = partition.log();
  auto damage = find_damaged_files(storage::segment_files(log));
  if (!damage) return;
  const std::string log_dir = std::filesystem::path(log.directory()).parent_path();
  if (!shard_.replicas().partitions().log_dir_failures->confirm_present(log_dir)) return;
  damage->to = std::max(damage->to, log.start_offset() + 1);  // an empty log would lose its next record
  found_(partition, *damage);
}

// Records go from the page cache to a follower without a check. If they are damaged, it asks for them again
// and again.
void DamageWatch::look_at_followers(const Key& key, const replica::Partition& partition) {
  if (!partition.is_leader()) return;
  for (const NodeId id : partition.state().replicas) {
    const auto end = partition.in_sync()->log_end_of(id);
    if (!end || *end >= partition.log().end_offset() || !shard_.roles().active_epoch(id)) continue;
    behind_[{key, id}] = *end;
    const auto before = behind_before_.find({key, id});
    if (before != behind_before_.end() && before->second == *end) suspect(partition, *end);
  }
}

// Uncommitted records of a follower may be truncated during the read.
void DamageWatch::suspect(const replica::Partition& partition, Offset offset) {
  const Offset end = partition.is_leader() ? partition.log().end_offset() : partition.high_watermark();
  if (offset < partition.log().start_offset() || offset >= end || std::exchange(is_reading_, true)) return;
  const auto take = [this, topic = partition.topic_id(), index = partition.name().partition, offset,
                     epoch = partition.leader_epoch()](const Result<std::vector<uint8_t>>& read) {
    is_reading_ = false;
    replica::Partition* same = shard_.find_partition(topic, index);
    if (read || is_stopped_ || same == nullptr || same->leader_epoch() != epoch) return;
    confirm_files(*same);
    if (read.error().code == Errc::kCorruption) note_corrupt(*same, offset, read.error());
  };
  read_log(shard_, partition, offset, 1, while_alive_(take));
}

void DamageWatch::note_corrupt(replica::Partition& partition, Offset offset, const Error& error) {
  if (is_stopped_) return;
  for (const storage::SegmentFile& file : storage::segment_files(partition.log())) {
    if (offset < file.from || offset >= file.to) continue;
    found_(partition, {file.from, file.to, fmt::format("{} is corrupt: {}", file.path, error.message)});
  }
}

}  // namespace tributary::broker
