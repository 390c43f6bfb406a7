// Finds out whether this cluster is held (link/hold.h). It asks the store until it knows, and notes in the
// metadata if there is no hold, so that later starts do not depend on the store.
#pragma once
#include <atomic>

#include "archive/archive_service.h"
#include "tributary/base/mutex.h"
#include "tributary/control/image.h"

namespace tributary::broker {

class HoldWatch {
 public:
  explicit HoldWatch(ArchiveService& service);

  // To be called with each image, first before links start. Any thread.
  void follow(const control::Image& image);
  // Whoever writes to the archive asks this first. Fails if the cluster is held, or if the store does not
  // tell. May wait for the store.
  Status allow_writes();
  bool has_ended() const { return has_ended_; }

 private:
  void run();
  Status ask_store();
  void announce(const std::string& reason);
  void note_end();

  ArchiveService& service_;
  Node& node_ = service_.node;
  std::atomic<bool> has_ended_{false}, is_noted_{false};
  Mutex announcing_;  // orders the changes of ArchiveService::hold
  Mutex asking_;      // held while the store is asked
  std::string lost_topic_ GUARDED_BY(asking_);
  ArchiveProblem problem_;  // only the job uses it
  JobPool::Job job_;
};

}  // namespace tributary::broker
