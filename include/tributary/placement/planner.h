// Chooses the brokers of replicas, for new partitions, for the controller's own moves and for the tool. It
// does no IO, and equal brokers and partitions give equal plans.
//
// Racks come first (racks.h). Then each topic is spread over the brokers, and then the brokers get equal
// loads. Only running brokers that are not drained and have room get further replicas. Each step takes the
// earlier ones into account.
#pragma once
#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "tributary/base/random.h"
#include "tributary/base/result.h"

namespace tributary::placement {

using Replicas = std::vector<int32_t>;  // the first is the preferred leader

// In percent of a broker's disks.
inline constexpr int64_t kFullAfterBalancing = 75, kOverfull = 80, kFullAfterRepairs = 90;

struct Load {
  int64_t replicas = 0, leaders = 0, bytes = 0;
};

struct Space {
  int64_t capacity = 0;  // 0: it is not known
  int64_t free = 0;

  int64_t percent_used() const {
    return capacity > 0 ? 100 - free / std::max<int64_t>(capacity / 100, 1) : 0;
  }
  bool is_fuller_than(int64_t percent, int64_t more_bytes = 0) const {
    return capacity > 0 && capacity - free + more_bytes > capacity / 100 * percent;
  }
};

struct Broker {
  int32_t id = -1;
  std::string rack = {};  // empty: none
  bool is_running = true;
  bool is_drained = false;  // it keeps its replicas, but gets no further ones, and leads only if no other can
  bool reads_archive = true;
  Load load = {};  // besides that of the planner's partitions
  Space space = {};
};

struct Partition {
  uint32_t topic = 0;  // the topics are numbered from 0
  Replicas replicas;   // if it is moving, the target
  int64_t bytes = 0;
  Replicas adding = {}, removing = {};
  bool needs_archive = false;
};

class Layout;

// Partitions are named by their index. A replica on a broker that is not listed counts as one on a stopped
// broker without a rack.
class Planner {
 public:
  Planner(std::vector<Broker> brokers, std::span<const Partition> partitions);
  ~Planner();

  Replicas replicas_of(size_t partition) const;
  Load load_of(int32_t broker) const;

  // ---- new partitions, which belong to topic 0

  void note_existing(const Replicas& replicas);  // it is part of Broker::load already
  // Stopped brokers get replicas too, if their racks need them. There must be enough brokers, and one must
  // run.
  Replicas place(size_t factor, Random& random);

  // ---- changes of one partition. Those that fail say why, and change nothing that is not needed.

  Status resize(size_t partition, size_t factor);
  enum class Reach { kAnyRack, kSameRack };  // kSameRack: or without a rack, like the broker
  Status vacate(size_t partition, int32_t broker, Reach reach);
  // The operator has chosen the successor. If the replica is on its way to another broker, that move is
  // redirected.
  void hand_over(size_t partition, int32_t broker, int32_t successor);
  // Finds other brokers for new replicas whose brokers do not run.
  void redirect(size_t partition);
  // Moves a replica to a rack that has fewer. Returns false if there is none.
  bool spread(size_t partition);
  // Changes only the order of the replicas. Returns whether it has.
  bool choose_leader(size_t partition);

  // ---- many partitions

  enum class Goal { kCounts, kBytesAndCounts };
  // Spreads these over racks and brokers, until another plan would change nothing. Replicas stay if their
  // partition is moving, or if their broker is stopped or drained.
  void balance(std::span<const size_t> partitions, Goal goal);
  // The brokers that balance() has given less than their share, because their disks would be too full.
  Replicas short_of_room() const;

 private:
  std::unique_ptr<Layout> layout_;
};

}  // namespace tributary::placement
