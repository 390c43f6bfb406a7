// Looks after topics that have left the archive, so that no leader uploads anything of them. If such a topic
// was deleted, it gets the mark gone-TIME, and its hourly files are completed. If its tiering was turned off
// with remote.log.delete.on.disable, its objects are deleted. One broker of the cluster does that, on the
// archive's pool. The store has the topics that are left to check, so restarts lose no work.
#pragma once
#include <set>
#include <string>

#include "archive/archive_service.h"
#include "tributary/archive/topics_to_check.h"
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
  Status check_topics();
  control::ImagePtr add_current_topics();
  Status mark_unlisted(const control::Image& image);
  Result<bool> settle(const Topic& topic, const control::Image& image);
  Status mark_deleted(const Topic& topic);
  Status purge_untiered(const control::Image& image);
  bool is_to_be_purged(const Topic& topic) const;
  Result<bool> purge(const Topic& topic);

  ArchiveService& service_;
  Node& node_ = service_.node;
  control::ImagePtr handled_;  // all topics that were deleted before this image have their marks
  std::optional<archive::TopicsToCheck> to_check_;  // null: this broker has not taken the task over
  std::set<Uuid> with_open_files_;                  // deleted topics of to_check_ that have their marks
  std::set<Uuid> purged_;  // topics with remote.log.delete.on.disable that have nothing left to delete
  ArchiveProblem mark_problem_, purge_problem_;
  JobPool::Job job_;
};

}  // namespace tributary::broker
