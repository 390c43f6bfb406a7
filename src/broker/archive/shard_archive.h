// Finds out which partitions led on this shard have records that the archive does not have yet, and hands
// them to the archiver: when enough has come together for a large object, or when the oldest record has
// waited for tributary.archive.interval.ms. A partition without new records costs nothing. Also restores
// partitions from the archive. Runs on its shard.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "archive/old_records.h"
#include "archive/restore.h"
#include "shard/shard.h"
#include "tributary/archive/progress.h"
#include "tributary/archive/segment_object.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/name_patterns.h"

namespace tributary::broker {

// Enough for one request to cost little, and little enough to hold in memory.
inline constexpr size_t kArchiveObjectBytes = 8 << 20;

// A partition that is led here.
struct ArchivePlace {
  size_t shard = 0;
  Uuid topic_id;
  int32_t partition = 0;
  uint64_t term = 0;  // of leading it; what was begun in an earlier one does not count
};

// What is to be done next for a partition.
struct ArchiveTask {
  archive::PartitionAddress address;
  Offset from = 0, until = 0;
  archive::TopicManifest topic;
  bool is_hourly = false;  // files are made of it, too
  // The archive has all records that were appended before `complete`, and those before `seen` once it has the
  // ones below `seen_end`.
  TimestampMs complete = 0, seen = 0;
  Offset seen_end = 0;
  archive::Epochs epochs;  // of the log; empty if the store is known to have them
  // The records to store. Null: first find out what is stored from `from` on.
  std::optional<storage::ReadPlan> records;
  std::vector<uint8_t> producers = {};  // a snapshot of them; empty if no replica will need one
  control::ImagePtr cluster = {};
  // Only without records.
  archive::LogEnd log_end = {};
  std::vector<NodeId> earlier_leaders = {};  // those whose progress may spare the listing
};

// A topic whose first partition is led here.
struct LedTopic {
  std::string name;
  Uuid id;
  archive::TopicManifest manifest;
  std::vector<NodeId> replicas;  // of that partition
};

// How far a partition is behind.
struct ArchiveLag {
  std::string topic;
  Uuid topic_id;
  int32_t partition = 0;
  Offset archived = -1;  // up to here, exclusive; -1: not known yet
  Offset end = 0;        // of the committed records
  uint64_t bytes = 0;
  int64_t ms = 0;
  TimestampMs complete = 0;  // the archive has all records that were appended before
  bool is_hourly = false;    // files are made of it, too
};

// The topics that a setting chooses by patterns.
class TopicChoice {
 public:
  // Returns whether it has changed.
  bool set(std::string_view setting, std::string patterns);
  bool has(const std::string& topic) const { return patterns_ && patterns_->match(topic); }

 private:
  std::string text_;
  std::optional<NamePatterns> patterns_;
};

class ShardArchive final : public ShardPart, private replica::ProgressObserver {
 public:
  explicit ShardArchive(Shard& shard) : shard_(shard), old_records_(shard) {}

  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void on_role(replica::Partition& partition) override;
  void on_config(replica::Partition& partition) override;
  void on_removing(replica::Partition& partition) override;
  void stop() override;
  // The settings may have changed.
  void reconfigure(const control::Image& image);

  bool awaits_tiering_mark(const replica::Partition&) const { return false; }
  OldRecords& old_records() { return old_records_; }
  // The first offset that is not archived yet. Null: the partition is not archived, or that is not known yet.
  std::optional<Offset> next_of(const replica::Partition& partition) const;

  // Records below `offset` need not be archived.
  void skip_until(replica::Partition& partition, Offset offset);

  // Called for the archiver. Returns null if there is nothing to do for the partition now.
  std::optional<ArchiveTask> next_task(const ArchivePlace& place);
  void on_listed(const ArchivePlace& place, const std::vector<archive::SegmentObject>& objects);
  // Earlier leaders have stored everything below `next`.
  void on_found(const ArchivePlace& place, Offset next);
  // Everything below `next` is stored now; it took `bytes`.
  void on_stored(const ArchivePlace& place, Offset next, uint64_t bytes);
  // The records could not be read. They are tried again later.
  void on_unreadable(const ArchivePlace& place);

  // So much of the partition waits for the archive, while retention waits for that, that what fills it should
  // pause.
  bool is_far_behind(const replica::Partition& partition) const;

  bool is_hourly(const std::string& topic) const { return hourly_.has(topic); }
  bool is_backed_up(const std::string& topic) const { return stored_.has(topic) || hourly_.has(topic); }
  std::vector<ArchiveLag> lags() const;
  // Adds the partitions that are archived up to their ends, and the topics whose first partitions are led
  // here.
  void add_progress(archive::Progress& progress, std::vector<LedTopic>& topics) const;
  uint64_t lost_offsets() const { return lost_offsets_.value(); }  // any thread

 private:
  using Key = std::pair<Uuid, int32_t>;
  struct KeyHash {
    size_t operator()(const Key& key) const {
      return UuidHash{}(key.first) + static_cast<size_t>(key.second);
    }
  };
  struct Held : replica::ProgressHook {
    replica::Partition* partition = nullptr;
    uint64_t term = 0;
    Offset begun = 0;            // where the log started when this broker began to lead
    std::optional<Offset> next;  // the first record that is not archived; null: not known yet
    TimestampMs complete = 0;    // the archive has all records that were appended before
    struct {
      TimestampMs time = 0;
      int64_t ns = 0;  // the same by the monotonic clock
      Offset end = 0;
    } seen;  // where the log ended then
    bool is_hourly = false;
    bool is_clean =
        false;  // otherwise the store may have records that the log lacks, and only a listing shows them
    uint64_t pending_bytes = 0;  // too many at first: counted by whole segments
    int64_t pending_since_ns = 0;
    struct {
      Offset until = 0;  // all that could be stored then
      uint64_t seen_bytes = 0;
      int64_t ns = 0;
      LeaderEpoch epoch = kNoLeaderEpoch;
    } last_task;
    LeaderEpoch marked = kNoLeaderEpoch;  // the store has the epochs of the log up to this one
    bool is_submitted = false;            // the archiver has it
    bool awaits_turn = false;             // it is in turns_
    bool is_over_limit = false;           // retention may delete what is not archived
  };
  static Key key_of(const replica::Partition& partition) {
    return {partition.topic_id(), partition.name().partition};
  }

  void on_progress(replica::Partition& partition, replica::ProgressHook& hook) override;
  bool is_wanted(const replica::Partition& partition) const;
  void restore(replica::Partition& partition);
  void follow(replica::Partition& partition);
  void begin(replica::Partition& partition);
  archive::TopicManifest manifest_of(const replica::Partition& partition) const;
  bool is_cleanly_elected(const replica::Partition& partition) const;
  void find_age_later(const Held& held);
  void find_age(const Held& held);
  void take_age(const ArchivePlace& place, std::optional<Offset> next, TimestampMs oldest);
  ArchivePlace place_of(const Held& held) const;
  Held* find(const ArchivePlace& place);
  void submit(Held& held);
  static bool has_more(const Held& held);
  void go_on(Held& held);
  void set_next(Held& held, Offset next);
  void look_at_end(Held& held);
  void note_lost(Held& held);
  void limit(Held& held);
  void submit_later(Held& held);
  void arm();
  void submit_due();

  Shard& shard_;
  OldRecords old_records_;
  TopicChoice stored_, hourly_;
  std::unordered_map<Key, std::unique_ptr<Held>, KeyHash> partitions_;
  uint64_t terms_ = 0;
  uint64_t most_waiting_ = UINT64_MAX;  // bytes of a partition
  Counter lost_offsets_;                // deleted here before they were archived
  std::map<Key, Restore> restores_;
  struct Turn {
    int64_t due_ns;
    Key key;
  };
  std::deque<Turn> turns_;  // the earliest first
  net::TimerQueue::Handle timer_;
  std::vector<ArchivePlace> of_unknown_age_;  // they wait for age_timer_
  net::TimerQueue::Handle age_timer_;
};

}  // namespace tributary::broker
