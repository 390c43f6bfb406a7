// Erases records from all copies in this cluster (docs/internals/erasure.md). Its jobs have a pool of their
// own.
#pragma once
#include "schemas/task_queue.h"
#include "tables/table_service.h"

namespace tributary::broker {

class CopyNotes;
class DiskEraser;
class ErasurePeers;
class ErasureRounds;
class Errands;
class SelectorFiles;

class ErasureService {
 public:
  explicit ErasureService(TableService& table_service);
  ~ErasureService();

  void open(const BrokerOptions& options);
  void start();                                 // when the broker serves
  void stop();                                  // before the tables, while the shards still run
  void follow(const control::ImagePtr& image);  // control thread

  // Any thread.
  control::ImagePtr image() const;
  bool is_stopping() const { return is_stopping_; }
  // Waits a moment, and longer with each `round`. Fails if the broker stops.
  Status pause(int round) const;

  TableService& tables;
  ArchiveService& archive = tables.archive;
  PartitionService& partitions = archive.links.groups.partitions;
  Node& node = archive.node;
  JobPool pool;
  // After this broker's disks have answered a round, its work in the store has ended.
  Mutex store_work;  // held while it changes the store
  std::unique_ptr<SelectorFiles> selectors;
  std::unique_ptr<ErasurePeers> peers;
  std::unique_ptr<DiskEraser> disks;
  std::unique_ptr<Errands> for_clients, for_brokers;
  std::unique_ptr<ErasureRounds> rounds;
  std::unique_ptr<CopyNotes> notes;
  TaskQueue calls{pool, 2};

 private:
  std::atomic<bool> is_stopping_{false};
  mutable Mutex mutex_;
  mutable ConditionVariable stops_;
  control::ImagePtr image_ GUARDED_BY(mutex_);
};

}  // namespace tributary::broker
