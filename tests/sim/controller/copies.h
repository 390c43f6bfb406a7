// Which replicas of a partition have all that producers were promised, if the leader acknowledges records
// whenever it may. Only these may be elected without loss.
#pragma once
#include <algorithm>
#include <set>
#include <vector>

#include "tributary/control/image.h"

namespace tributary::sim {

class CompleteCopies {
 public:
  bool has(NodeId broker) const { return brokers_.contains(broker); }
  bool empty() const { return brokers_.empty(); }
  // With fewer replicas in sync than `min_isr`, nothing is acknowledged.
  void write(const std::vector<NodeId>& isr, size_t min_isr) {
    if (isr.size() >= min_isr) brokers_.clear();
    brokers_.insert(isr.begin(), isr.end());
  }
  // A broker deletes its copy when it is no replica any more.
  void keep(const std::vector<NodeId>& replicas) {
    std::erase_if(brokers_,
                  [&](NodeId broker) { return std::ranges::find(replicas, broker) == replicas.end(); });
  }
  void lose(NodeId broker) { brokers_.erase(broker); }
  void add(NodeId broker) { brokers_.insert(broker); }
  // What it lacks is lost for ever.
  void make_valid(NodeId broker) { brokers_ = {broker}; }

 private:
  std::set<NodeId> brokers_;
};

}  // namespace tributary::sim
