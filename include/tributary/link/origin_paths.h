// Tracks which clusters the records of a source passed through before they came to it. A topic that is itself
// gathered says this in its positions, which its readers receive as control batches. One thread.
#pragma once
#include <string>
#include <vector>

#include "tributary/link/position.h"

namespace tributary::link {

// A position with only this origin describes the records of a replay. They count as new records, like those
// of a client, so a link may copy them to any cluster. A replay ends, so it cannot cause a loop.
inline constexpr std::string_view kReplayOrigin = "@replay";

class OriginPaths {
 public:
  struct Range {
    Offset end;  // at the source; the range begins where the previous one ends
    std::vector<std::string> clusters;
  };

  // `before`: the clusters that all its records passed through.
  explicit OriginPaths(std::vector<std::string> before = {}) : before_(std::move(before)) {}

  // To be called for each control batch as it arrives.
  void note(const wire::BatchView& control);
  // Returns the origins of the batch's records. Records that clients wrote at the source have none.
  std::vector<Range> of(const wire::BatchView& data) const;
  // True if the records that the last position describes have not arrived yet. Whoever continues after that
  // position later would not know their origins.
  bool awaits(Offset next) const { return !ranges_.empty() && begin_ == next; }

 private:
  std::vector<std::string> before_;
  Offset begin_ = -1;
  LeaderEpoch epoch_ = kNoLeaderEpoch;
  std::vector<Range> ranges_;
};

}  // namespace tributary::link
