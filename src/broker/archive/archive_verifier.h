// Compares the archive with the logs that are led here (archive/verification.h): all of them now and then,
// and single ones when somebody suspects a gap. Leaders upload again what their logs still have. A gap that
// remains is a problem until it is filled or accepted. Any thread.
#pragma once
#include <functional>
#include <map>
#include <set>
#include <vector>

#include "archive/archive_place.h"
#include "archive/archive_service.h"
#include "archive/lost_offsets.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

class ArchiveVerifier {
 public:
  explicit ArchiveVerifier(ArchiveService& service);

  // `done` is called on a thread of the pool when the comparison has succeeded. It is repeated until then.
  using Done = std::function<void()>;
  void verify_all(Done done);
  // Compares these topics, and the partitions with known gaps. Also stores the settings of the topics again.
  void verify(const std::vector<Uuid>& topics, Done done);
  LostOffsets& lost_offsets() { return lost_offsets_; }

 private:
  using Key = std::pair<Uuid, int32_t>;
  struct Order {
    bool is_all = false;
    std::set<Uuid> topics;
    std::set<Key> partitions;
    std::vector<Done> waiting;

    void add(Order other);
    bool has(const ArchiveLag& lag) const;
  };
  using Partitions = std::map<int32_t, ArchiveLag>;  // of one topic

  void add_order(Order order, std::chrono::milliseconds delay);
  void run();
  Status carry_out(const Order& order);
  Status compare_topic(const Partitions& partitions);
  Status compare(const ArchiveLag& lag, const archive::SegmentListing& stored);

  ArchiveService& service_;
  Node& node_ = service_.node;
  LostOffsets lost_offsets_{service_};
  Mutex mutex_;
  Order order_ GUARDED_BY(mutex_);
  std::set<Key> with_gaps_;  // only the job uses these two
  ArchiveProblem problem_;
  JobPool::Job verifying_, ordering_;
};

}  // namespace tributary::broker
