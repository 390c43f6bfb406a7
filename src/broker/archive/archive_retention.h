// Deletes what the archive has kept for long enough (archive/expiry.h). One broker of the cluster does that
// on the archive's pool: once a day for backups, and more often for topics that are only tiered.
#pragma once
#include <string>

#include "archive/archive_service.h"
#include "tributary/archive/expiry.h"
#include "tributary/base/metrics.h"

namespace tributary::broker {

// Returns whether this broker looks after the objects of topics that have no leader to do so. Two brokers may
// believe that for a moment; the second one then finds nothing to do.
bool is_archive_keeper(const ArchiveService& service, const control::Image& image);

class ArchiveRetention {
 public:
  ArchiveRetention(ArchiveService& service, const config::Values& values);

  void start();  // to be called when the shards run

  uint64_t deleted_objects() const { return deleted_.value(); }
  uint64_t failures() const { return failures_.value(); }

 private:
  void run();
  void schedule(std::chrono::milliseconds at_most);
  void delete_old();
  void run_for_tiered();
  std::optional<Error> delete_old_tiered(const control::Image& image);
  void report(ArchiveProblem& problem, const std::optional<Error>& fault);
  Result<archive::ExpiryRule> rule_for(const std::string& topic, const Uuid& id) const;
  Result<archive::ExpiryRule> rule_for_deleted(const std::string& topic, const Uuid& id) const;

  ArchiveService& service_;
  Node& node_ = service_.node;
  const std::chrono::milliseconds retention_, shortest_pause_;
  Counter deleted_, failures_;
  ArchiveProblem problem_, tiered_problem_;
  JobPool::Job job_, tiered_job_;
};

}  // namespace tributary::broker
