// Checks the store at the start, every few minutes, and on request (archive/store_check.h). Retention deletes
// nothing because of an upload unless the store has passed. Any thread.
#pragma once
#include <atomic>
#include <functional>
#include <vector>

#include "archive/archive_service.h"
#include "tributary/archive/store_check.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class StoreWatch {
 public:
  StoreWatch(ArchiveService& service, const config::Values& values);

  // Returns whether records that the store has accepted can be read again.
  bool is_trusted() const { return is_trusted_; }
  bool has_checked() const { return has_checked_; }
  // The bucket protects its objects, so deletions are expected to fail for a while.
  bool is_write_once() const { return is_write_once_; }

  // Hourly files and tables need conditional writes.
  void set_conditional(bool is_needed);
  bool has_conditional_writes() const {
    return has_conditional_writes_;
  }  // at the last check that could tell
  void check_if_failed();
  // Begins another check, and calls `done` with the outcome on a thread of the pool.
  using Done = std::function<void(const std::vector<archive::CheckedAbility>&)>;
  void check(Done done);

 private:
  void run();
  void update_trust(bool keeps_records);
  void set_trusted(bool is_trusted);

  ArchiveService& service_;
  Node& node_ = service_.node;
  const bool deletes_;
  std::atomic<bool> needs_conditional_{false}, has_conditional_writes_{false}, is_trusted_{false},
      has_checked_{false}, is_write_once_{false};
  Mutex mutex_;
  std::vector<Done> waiting_ GUARDED_BY(mutex_);
  uint64_t failed_checks_ GUARDED_BY(mutex_) = 0;
  ArchiveProblem problem_;  // only the job uses it
  JobPool::Job checking_;
};

}  // namespace tributary::broker
