// Makes hourly files of what is in the archive (archive/hourly_files.h). They are made from the stored
// objects, which never change, so names and contents come out the same after any failure. It has threads of
// its own. A partition's files are written when an hour is over, or when enough has come together.
#pragma once
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "archive/archive_context.h"
#include "archive/shard_archive.h"
#include "tributary/archive/hourly_files.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

class HourlyWriter {
 public:
  explicit HourlyWriter(ArchiveContext& context) : context_(context) {}

  // Reads the settings tributary.archive.hourly.* .
  Status open(const config::Values& values);
  void start(int threads);  // to be called when the shards run
  void stop();              // while they still run
  // This broker leads the partition now, with a log from `log_start` on. What an earlier leader has left is
  // written. Any thread.
  void begin(const ArchivePlace& place, const archive::PartitionAddress& address, Offset log_start);
  // The archive had all records that were appended before a time, and with another object those before a
  // later one.
  struct Progress {
    TimestampMs before = 0, with_object = 0;
  };
  // `object` was stored. Any thread.
  void note(const ArchivePlace& place, const archive::PartitionAddress& address,
            const archive::SegmentObject& object, const Progress& progress);
  // Returns a time: the files have all records of the partition that were appended before. 0: not known yet.
  // Any thread.
  TimestampMs complete_until(const ArchiveLag& lag) const;
  // Returns whether all that is stored of a partition that is led here has files. Any thread.
  bool is_done(const Uuid& topic_id, int32_t partition) const;

  // Puts an empty file _SUCCESS into the folders of the hours that end after `after` and not later than
  // `until`.
  Status mark_hours(const std::string& topic, TimestampMs after, TimestampMs until) const;
  TimestampMs grace_ms() const { return grace_ms_; }  // files are written so long after the end of an hour

  TimestampMs begun() const { return begun_; }  // when start() was called
  uint64_t files() const { return files_.value(); }
  uint64_t unparsed() const { return unparsed_.value(); }
  uint64_t failures() const { return failures_.value(); }

 private:
  using Key = std::pair<Uuid, int32_t>;
  static constexpr TimestampMs kNever = INT64_MAX;
  using Position = std::optional<archive::HourlyPosition>;  // null: not known yet
  struct Stored {
    Offset until = 0;
    LeaderEpoch epoch{};
    uint64_t bytes = 0;
    TimestampMs complete = 0;
  };
  struct Work {
    ArchivePlace place;
    archive::PartitionAddress address;
    Position position;
    bool is_busy = false;        // a thread is at it
    TimestampMs due = kNever;    // when the next one must be
    std::deque<Stored> waiting;  // stored since then, without files
    uint64_t waiting_bytes = 0;
    Offset first_new = INT64_MAX;  // nothing was stored from an earlier offset on since the last time
    bool is_done = false;          // everything that is stored has files
    TimestampMs over = kNever;     // when it must have
    TimestampMs complete = 0;      // files have all records that were appended before
    TimestampMs retry = 0;         // not earlier than this
  };

  archive::FileStore& destination() const;
  void run(const std::stop_token& stop);
  std::optional<Key> next_due(const std::stop_token& stop);
  Work& find_or_add(const ArchivePlace& place, const archive::PartitionAddress& address);
  void schedule(const Key& key, Work& work, TimestampMs due);
  void unschedule(const Key& key, Work& work);
  Work take(const Key& key);
  void take_progress(const Key& key, const Work& work, const Position& position,
                     const Result<TimestampMs>& rest);
  // Returns when the rest must be written; kNever: there is none.
  Result<TimestampMs> advance(const Work& work, Position& position);
  Result<archive::HourlyPosition> find_position(const Work& work);
  // Writes what was decided before, or by another leader.
  Status write_decided(const Work& work, const archive::HourlyDecision& decision);
  Status write(const Work& work, const archive::Timeline& timeline, const archive::HourlyDecision& decision);
  Result<archive::HourlyOptions> options_for(const std::string& topic) const;
  // Who writes the rest of a partition: this broker also does that for deleted topics.
  enum class Owner { kLeader, kOther, kNobody };
  Owner owner_of(const ArchivePlace& place) const;

  ArchiveContext& context_;
  archive::HourlyOptions options_;
  std::string folder_, schemas_;
  TimestampMs grace_ms_ = 0;
  std::atomic<TimestampMs> begun_{0};
  mutable std::mutex mutex_;
  std::condition_variable_any changed_;
  std::map<Key, Work> partitions_;  // guarded by the mutex, like the next one
  std::set<std::pair<TimestampMs, Key>> order_;
  std::string fault_;  // the last one that was logged
  Counter files_, unparsed_, failures_;
  std::vector<std::jthread> threads_;
};

}  // namespace tributary::broker
