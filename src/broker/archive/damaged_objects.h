// Keeps the objects that `tributary archive verify` has found damaged as problems of this broker. It reads
// them again in each interval, until they are put back or deleted. Any thread.
#pragma once
#include <map>
#include <string>

#include "archive/archive_service.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class DamagedObjects {
 public:
  explicit DamagedObjects(ArchiveService& service);

  // Only the first few are kept, because each one costs a read in each interval.
  void add(const archive::PartitionAddress& address, const archive::SegmentObject& object,
           const std::string& fault);
  void read_again() { job_.run_now(); }

 private:
  struct Damaged {
    archive::PartitionAddress address;
    archive::SegmentObject object;
    std::shared_ptr<ArchiveProblem> problem;
  };

  void run();

  ArchiveService& service_;
  Mutex mutex_;
  std::map<std::string, Damaged> damaged_ GUARDED_BY(mutex_);  // by key
  JobPool::Job job_;
};

}  // namespace tributary::broker
