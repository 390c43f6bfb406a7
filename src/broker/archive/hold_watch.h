// Finds out whether this cluster is held (link/hold.h). It asks the store before the first write, and then
// once in each interval of the archive. If the cluster has not started empty, it notes that in the metadata,
// so that the links do not depend on the store at later starts.
#pragma once
#include <atomic>

#include "archive/archive_service.h"
#include "tributary/base/mutex.h"
#include "tributary/control/image.h"
#include "tributary/link/hold.h"

namespace tributary::broker {

class HoldWatch {
 public:
  explicit HoldWatch(ArchiveService& service);

  // To be called with each image, first before links start. Any thread.
  void follow(const control::Image& image);
  // Whoever writes to the archive asks this first. Fails if the cluster is held, or if the store does not
  // tell. May wait for the store.
  Status allow_writes();
  bool may_write() const { return may_write_; }
  bool is_replaced() const { return is_replaced_; }

 private:
  using Settings = std::vector<std::pair<std::string_view, std::string>>;
  struct InMetadata {
    bool has_ended = false, is_ordered = false;
    std::string incarnation = {}, archives = {};
    bool is_lowered = false;  // the metadata has a lower incarnation than this one, which it had before
    bool operator==(const InMetadata&) const = default;

    bool has_ended_for(std::string_view archive) const {
      return has_ended && link::archives_match(archives, archive);
    }
  };
  struct InStore {
    std::string highest_incarnation;
    std::string lost_topic;
    std::string archive;  // see link::checked_archive()
  };

  void run();
  Status ask_store() REQUIRES(asking_);
  link::HoldState state() const REQUIRES(mutex_);
  bool is_of_lost_cluster() const REQUIRES(mutex_);
  void announce() REQUIRES(mutex_);
  void report();
  void write_metadata(Settings settings);

  ArchiveService& service_;
  Node& node_ = service_.node;
  std::atomic<bool> may_write_{false}, is_replaced_{false};
  Mutex asking_;  // held while the store is asked
  Mutex mutex_;   // also orders the changes of ArchiveService::hold
  InMetadata metadata_ GUARDED_BY(mutex_);
  std::optional<InStore> stored_ GUARDED_BY(mutex_);  // null until the store has answered
  ArchiveProblem problem_;                            // only the job uses it
  JobPool::Job job_;
};

}  // namespace tributary::broker
