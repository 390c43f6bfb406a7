// The locks and delivery counts of a share group.
#pragma once
#include "tributary/ops/session.h"
#include "tributary/reports/shares.h"

namespace tributary::ops {

struct GroupInFlight {
  // A leader loads a partition only while members of the group use it. The others have no locks.
  std::vector<reports::RecordsInFlight> partitions;
};
// A broker that does not answer is a failure in the report.
Result<GroupInFlight> read_in_flight(Session& session, const std::string& group);
Json to_json(const GroupInFlight& group);

}  // namespace tributary::ops
