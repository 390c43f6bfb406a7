// The archive's part of a shard. It keeps a LedPartition for each archived partition that is led here, a
// Restore for each one that is being restored, and the reader of old records.
#pragma once
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "archive/archive_service.h"
#include "archive/late_removals.h"
#include "archive/led_partition.h"
#include "archive/old_records.h"
#include "archive/restore.h"
#include "archive/table_topics.h"
#include "tributary/base/name_patterns.h"

namespace tributary::broker {

// The topics that a setting chooses by patterns.
class TopicChoice {
 public:
  // Returns whether the choice has changed.
  bool set(std::string_view setting, std::string patterns);
  bool has(const std::string& topic) const { return patterns_ && patterns_->match(topic); }
  bool is_empty() const { return text_.empty(); }

 private:
  std::string text_;
  std::optional<NamePatterns> patterns_;
};

class ShardArchive final : public ShardPart {
 public:
  ShardArchive(Shard& shard, ArchiveService& service)
      : shard_(shard), service_(service), old_records_(shard) {}
  ArchiveService& service() const { return service_; }

  void on_image(const control::ImagePtr& before, const control::ImagePtr& now) override;
  void on_added(replica::Partition& partition) override;
  void on_role(replica::Partition& partition) override;
  void on_config(replica::Partition& partition) override;
  void on_removing(replica::Partition& partition) override;
  void stop() override;
  // The settings may have changed.
  void reconfigure(const control::Image& image);

  // ---- for requests and restores

  OldRecords& old_records() { return old_records_; }
  // The first offset that is not archived yet. Null: the partition is not archived, or that is not known yet.
  std::optional<Offset> next_of(const replica::Partition& partition) const;
  // Returns null unless this broker uploads the partition.
  const archive::RemovalWatch* removals_of(const replica::Partition& partition) const;
  std::optional<ArchiveLag> lag_of(const replica::Partition& partition) const;  // null: it is not archived
  // A client wants to delete the records below `offset`. Calls `done` when the backup has them, or needs none
  // of them, or the disk is filling. Otherwise it gets an error, after `most_wait` at the latest.
  void when_deletable(const replica::Partition& partition, Offset offset, std::chrono::milliseconds most_wait,
                      std::function<void(const Status&)> done);
  // The records below `offset` are deleted on purpose, and need no upload.
  void skip_until(replica::Partition& partition, Offset offset);
  // Returns whether tiering was just turned on, and the store does not know yet at which offset.
  bool awaits_tiering_mark(const replica::Partition& partition) const;
  // Returns whether so much of a tiered partition waits for the archive that a restore into it should pause.
  bool is_far_behind(const replica::Partition& partition) const;

  bool is_hourly(const std::string& topic) const { return hourly_.has(topic); }
  const TableTopics& tables() const { return tables_; }
  bool is_backed_up(const std::string& topic) const;
  // Returns whether leaders upload the records of a topic with these settings.
  bool is_uploaded(const std::string& topic, const storage::LogConfig& config) const;

  // ---- for LastUploads

  // Null: the archive does not need the log of this partition, whose topic is being deleted.
  std::optional<archive::DeletedLog> describe_deleted(const replica::Partition& partition) const;
  void give_way(const replica::Partition& partition);  // see LedPartition

  // ---- for the archive's pool

  // Returns null if the term has ended.
  LedPartition* find(const ArchivePlace& place);
  archive::TopicManifest manifest_of(const replica::Partition& partition) const;
  // StoreWatch::is_trusted() has changed.
  void allow_deletions();
  std::vector<ArchiveLag> lags() const;
  // Adds how far each partition is archived, and the topics whose first partitions are led here.
  void add_progress(archive::Progress& progress, std::vector<LedTopic>& topics) const;
  uint64_t lost_offsets() const { return lost_offsets_.value(); }  // any thread

  // ---- for LedPartition

  void start_interval(const ArchivePlace& place, bool has_table);
  uint64_t most_waiting_bytes() const { return most_waiting_bytes_; }
  void count_lost(const archive::OffsetRange& offsets) {
    lost_offsets_.add_unshared(static_cast<uint64_t>(offsets.until - offsets.from));
  }

 private:
  using Key = std::pair<Uuid, int32_t>;
  struct KeyHash {
    size_t operator()(const Key& key) const {
      return UuidHash{}(key.first) + static_cast<size_t>(key.second);
    }
  };
  struct Interval {
    int64_t began_ns;
    ArchivePlace place;
  };
  struct Intervals {
    std::chrono::milliseconds longest;
    std::deque<Interval> running = {};  // the oldest first
    net::TimerQueue::Handle timer = {};
  };
  static Key key_of(const replica::Partition& partition) {
    return {partition.topic_id(), partition.name().partition};
  }

  LedPartition* find(const replica::Partition& partition) const;
  void update_restore(replica::Partition& partition);
  void update_tiering(const replica::Partition& partition, bool is_config_change);
  void update_upload(replica::Partition& partition);
  void end_upload(const replica::Partition& partition);
  void find_age_later(const ArchivePlace& place);
  void end_intervals(Intervals& intervals);
  void follow_choices();

  Shard& shard_;
  ArchiveService& service_;
  OldRecords old_records_;
  TopicChoice stored_, hourly_;
  TableTopics tables_;
  std::unordered_map<Key, std::unique_ptr<LedPartition>, KeyHash> partitions_;
  std::unordered_map<Key, LateRemovalWatch, KeyHash> not_uploaded_;  // the others that are led here
  // The tiered partitions that are led here. True: tiering was turned on, and no term has marked that yet.
  std::unordered_map<Key, bool, KeyHash> tiered_;
  std::map<Key, Restore> restores_;
  uint64_t terms_ = 0;
  uint64_t most_waiting_bytes_ = UINT64_MAX;      // of a partition
  Counter lost_offsets_;                          // deleted here before they were archived
  Intervals intervals_{std::chrono::years(100)};  // more would overflow the clock
  Intervals table_intervals_{kLongestTableInterval};
  std::vector<ArchivePlace> of_unknown_age_;  // they wait for age_timer_
  net::TimerQueue::Handle age_timer_;
};

}  // namespace tributary::broker
