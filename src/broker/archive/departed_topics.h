// Looks after topics that have left the archive, so that no leader uploads anything of them. If such a topic
// was deleted, it gets the mark gone-TIME. If its tiering was turned off with remote.log.delete.on.disable,
// its objects are deleted. One broker of the cluster does that, on the archive's pool. It compares the store
// with the metadata when it takes this task over, so restarts lose no work.
#pragma once
#include <set>
#include <string>

#include "archive/archive_service.h"
#include "tributary/control/image.h"

namespace tributary::broker {

class DepartedTopics {
 public:
  explicit DepartedTopics(ArchiveService& service);

  // To be called when the metadata has changed. Any thread.
  void note_change();

 private:
  using Topic = std::pair<std::string, Uuid>;

  void run();
  control::ImagePtr current_image() const;
  Status mark_all_deleted();
  Status mark_newly_deleted(const control::Image& image);
  Status mark_deleted(const Topic& topic);
  Status purge_untiered(const control::Image& image);
  bool is_to_be_purged(const Topic& topic) const;
  Result<bool> purge(const Topic& topic);

  ArchiveService& service_;
  Node& node_ = service_.node;
  control::ImagePtr handled_;  // all topics that were deleted before this image have their marks
  std::set<Uuid> purged_;      // topics with remote.log.delete.on.disable that have nothing left to delete
  ArchiveProblem mark_problem_, purge_problem_;
  JobPool::Job job_;
};

}  // namespace tributary::broker
