// What was seen to be committed and what was acknowledged, and whether all that replicas show and leaders
// have is in line with it. An unclean election begins a new line of history: of what came before, only what
// its leader has is in it.
#pragma once
#include <map>
#include <optional>
#include <string>

#include "tributary/base/ids.h"
#include "tributary/wire/record_batch.h"

namespace tributary::sim {

struct BatchPrint {
  uint64_t hash = 0;  // of all but the leader epoch
  Offset last = -1;
  LeaderEpoch epoch = kNoLeaderEpoch;
  bool operator==(const BatchPrint&) const = default;
};
BatchPrint print_of(const wire::BatchView& batch);
using Content = std::map<Offset, BatchPrint>;  // of a log, by base offset

// Of one partition.
class ReplicationHistory {
 public:
  // What a replica in `epoch` shows from one offset on to its high watermark: where that differs, if it does.
  std::optional<Offset> show(LeaderEpoch epoch, const Content& content, Offset from, Offset to);
  void acknowledge(LeaderEpoch epoch, Offset base, BatchPrint print);
  // What was acknowledged before, or in it, and is not in the log of the one who leads in `epoch`.
  std::optional<Offset> missing(LeaderEpoch epoch, const Content& log);
  // Somebody leads whose epoch was, or comes after, that of an unclean election.
  void lead_after_unclean(LeaderEpoch election, const Content& log);
  void delete_below(Offset offset) { deleted_below_ = std::max(deleted_below_, offset); }
  Offset deleted_below() const { return deleted_below_; }

 private:
  struct Line {
    Content committed, acknowledged;
    std::map<Offset, LeaderEpoch> acknowledged_in;
  };
  Line& line(LeaderEpoch epoch) { return std::prev(lines_.upper_bound(epoch))->second; }

  std::map<LeaderEpoch, Line> lines_{{kNoLeaderEpoch, {}}};  // by the election each began with
  Offset deleted_below_ = 0;
};

}  // namespace tributary::sim
