// The records that a share group has in flight, as the partition leaders know them.
#pragma once
#include "tributary/reports/activity.h"

namespace tributary::reports {

struct OneGroup {
  std::string group;

  void fields(auto& f) { f("group", group); }
};
struct RecordsInFlight {  // of a partition that is led here and loaded for the group
  std::string topic;
  int32_t partition = -1;
  int64_t locked = 0, awaiting_redelivery = 0, awaiting_dead_letter = 0;
  int32_t most_deliveries = 0;
  Offset most_delivered = -1;  // the first unfinished record with that many deliveries

  void cells(auto& f) {
    f.cells(topic, partition, locked, awaiting_redelivery, awaiting_dead_letter);
    f.cells(most_deliveries, most_delivered);
  }
};
// The answer names the topics of a group, so it needs DESCRIBE on the cluster, too.
inline constexpr Question<OneGroup, Activity<RecordsInFlight>> kRecordsInFlight{kActivity, "in_flight"};

}  // namespace tributary::reports
