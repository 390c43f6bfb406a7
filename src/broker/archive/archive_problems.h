// What stops or delays the archive on this broker. `tributary archive status` prints each problem and fails.
// The log, `tributary cluster health` and an alert show them too. Any thread.
#pragma once
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "shard/node.h"
#include "tributary/archive/segment_object.h"
#include "tributary/base/metrics.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

enum class ArchiveTrouble : uint8_t {
  kHold,   // see link/hold.h
  kStore,  // the store has failed its check
  kUpload,
  kSettings,
  kRead,
  kRestore,
  kHourlyFiles,
  kHourlySource,  // an hour is over, and a link has not copied all that its source had by then
  kTable,
  kExpiry,
  kVerify,  // the comparison with the logs fails
  kDamage,
  kGap,
};
std::string_view name_of(ArchiveTrouble kind);

class ArchiveProblems {
 public:
  struct Problem {
    ArchiveTrouble kind;
    std::string text;
  };

  ArchiveProblems(HealthProblems& health, const Clock& clock) : health_(health), clock_(clock) {}

  // Sorted by kind, and then by age.
  std::vector<Problem> list() const;
  bool has(ArchiveTrouble kind) const;

  // A reader has come to a gap. `consequence` ends the line in the log, for example "consumers skip them".
  void note_gap(const archive::PartitionAddress& address, const archive::OffsetRange& gap,
                std::string_view consequence);
  uint64_t gap_offsets() const { return gap_offsets_.value(); }
  // Has the partition compared with its log soon, if it is led here.
  void suspect_gap(const archive::PartitionAddress& address) const { on_gap_(address); }
  // `observer` is told of the partitions of both calls. To be called before any reader runs.
  void observe_gaps(std::function<void(const archive::PartitionAddress&)> observer) {
    on_gap_ = std::move(observer);
  }
  // Calls to the store fail while the broker stops. Those errors are no problems.
  void stop();

 private:
  friend class ArchiveProblem;
  using Key = std::pair<ArchiveTrouble, uint64_t>;

  Key raise(Key key, const std::string& text);
  void clear(const Key& key);
  bool has_locked(ArchiveTrouble kind) const REQUIRES(mutex_);

  HealthProblems& health_;
  const Clock& clock_;
  std::function<void(const archive::PartitionAddress&)> on_gap_;
  Counter gap_offsets_;
  mutable Mutex mutex_;
  std::map<Key, std::string> problems_ GUARDED_BY(mutex_);
  uint64_t last_number_ GUARDED_BY(mutex_) = 0;
  bool is_stopped_ GUARDED_BY(mutex_) = false;
  int64_t minute_ GUARDED_BY(mutex_) = 0;  // the log gets a limited number of lines in each
  int lines_ GUARDED_BY(mutex_) = 0;
};

// The problem of one task, such as the restore of a partition. It ends with this object at the latest. One
// thread at a time.
class ArchiveProblem {
 public:
  ArchiveProblem(ArchiveProblems& problems, ArchiveTrouble kind) : problems_(problems), key_(kind, 0) {}
  ArchiveProblem(const ArchiveProblem&) = delete;
  ArchiveProblem& operator=(const ArchiveProblem&) = delete;
  ~ArchiveProblem() { clear(); }

  // `text` says what fails, with bucket, key and cause. A new text is logged as an error.
  void raise(const std::string& text) { key_ = problems_.raise(key_, text); }
  void clear();
  bool is_raised() const { return key_.second != 0; }

 private:
  ArchiveProblems& problems_;
  ArchiveProblems::Key key_;  // its number is 0 while there is no problem
};

}  // namespace tributary::broker
