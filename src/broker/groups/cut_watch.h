// Knows which records failbacks have cut off (link/failback.h), for the groups of a shard. Runs on the
// shard's thread.
#pragma once
#include "tributary/group/environment.h"
#include "tributary/link/failback.h"

namespace tributary::broker {

class CutWatch {
 public:
  // Returns whether the cuts have changed.
  bool follow(const control::Image& image, int64_t now_ms);
  const link::Failbacks& failbacks() const { return *failbacks_; }
  std::optional<group::PartitionCut> cut_of(const control::Image& image, std::string_view topic,
                                            int32_t partition) const;

 private:
  link::FailbacksPtr failbacks_ = link::Failbacks::read(nullptr);
  std::map<std::string, int64_t, std::less<>> settled_ms_;  // when this shard saw the end of each topic's cut
};

}  // namespace tributary::broker
