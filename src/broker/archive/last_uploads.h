// Finishes the archive of deleted topics, on the archive's pool. Every replica keeps its log for that
// (partitions/kept_logs.h), through outages of the store and restarts. The leader uploads what is missing
// (tributary/archive/last_upload.h), and the others do so if the leader fails to. The objects of a topic that
// was only tiered are deleted instead. Of a topic that was neither, only its trims and purges are marked.
#pragma once
#include <atomic>
#include <list>
#include <map>
#include <set>

#include "archive/archive_service.h"
#include "partitions/kept_logs.h"
#include "tributary/archive/last_upload.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class LastUploads final : public LogKeeper {
 public:
  explicit LastUploads(ArchiveService& service);

  void start();                                // finds the logs that were kept before
  void stop();                                 // when the pool has stopped
  size_t pending() const { return pending_; }  // any thread

  std::string describe(Shard& shard, const replica::Partition& partition) override;
  void keep(std::string folder, std::string description) override;
  void give_way(Shard& shard, const replica::Partition& partition) override;
  void make_room() override;

 private:
  struct Kept {
    std::string folder;
    archive::PartitionAddress address;
    archive::DeletedLog log;
    bool is_described = false;  // otherwise this broker was down when the topic was deleted
    // Only the uploads use the rest.
    bool is_pending = true;
    std::optional<int64_t> waits_since_ns = {};
    int64_t not_before_ns = 0;

    bool needs_only_marks() const { return is_described && !log.is_backup && !log.term.is_tiered; }
  };
  enum class Step { kDone, kLeftToOperator, kWaiting };
  // What one pass over the logs has found out.
  struct Round {
    control::ImagePtr image;
    std::map<Uuid, bool> is_backup = {};
    std::set<Uuid> with_manifest = {}, failed = {};
    std::set<NodeId> busy_leaders = {};
  };

  // ---- the folders
  void tend();
  void adopt(const std::string& folder, const std::string& description);
  void shrink(const Kept& kept) REQUIRES(mutex_);
  uint64_t remove_segments(const Kept& kept, Offset below, bool only_counts = false);
  void release(Kept& kept, Step step);

  // ---- the store
  void run();
  Result<Step> advance(Kept& kept, Round& round);
  Result<bool> is_backup(const Kept& kept, Round& round);
  bool waits_for_leader(Kept& kept, const Round& round) const;
  Result<Step> finish(Kept& kept, Round& round);
  Result<Step> upload(const Kept& kept, archive::LastTerm term);
  Result<Step> purge(Kept& kept, const Round& round);
  Status keep_manifest(const Kept& kept);
  void end_pending(Kept& kept);

  ArchiveService& service_;
  Node& node_ = service_.node;
  PartitionService& partitions_ = service_.links.groups.partitions;
  storage::FileSystem& fs_;
  std::atomic<size_t> pending_{0};
  std::atomic<bool> needs_room_{false}, is_failing_{false};
  Mutex added_mutex_;
  std::vector<std::pair<std::string, std::string>> added_ GUARDED_BY(added_mutex_);  // as keep() gets them
  Mutex mutex_;  // held while files are removed
  std::list<Kept> kept_ GUARDED_BY(mutex_);
  const Kept* open_ GUARDED_BY(mutex_) = nullptr;  // its log is being uploaded
  std::atomic<int> waiting_rounds_{0};
  ArchiveProblem problem_;
  JobPool::Job tending_, uploading_;  // the first one never waits for the store
};

}  // namespace tributary::broker
