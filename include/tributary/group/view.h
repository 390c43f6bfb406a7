// The view of __consumer_offsets: the newest state of every group. Records of unknown types are stored
// unchanged. See coordinator/view.h.
#pragma once
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/coordinator/view.h"
#include "tributary/group/record.h"
#include "tributary/group/stored_group.h"

namespace tributary::group {

using coordinator::LogMarker;
using coordinator::LogRecord;
using coordinator::LogState;
using coordinator::ViewPosition;

struct GroupSummary {
  std::string id;
  std::string protocol_type;
  bool has_members = false;
  bool foreign = false;
  TimestampMs state_timestamp = kNoTimestamp;  // if the group has no members: since when
  GroupType type = GroupType::kClassic;
};

// Decides which offsets have expired (KIP-211).
struct Expiry {
  TimestampMs now = 0;
  int64_t retention_ms = 0;
};

class View : public coordinator::View {
 public:
  static Result<std::unique_ptr<View>> open(const std::string& directory, const Options& options);

  virtual Result<StoredGroup> load(int32_t partition, std::string_view group) = 0;
  // Visits the groups whose id is greater than `after`, in order of id. `visit` returns false to stop.
  using VisitGroup = std::function<bool(const GroupSummary&)>;
  virtual Status for_each_group(int32_t partition, const std::optional<std::string>& after,
                                const VisitGroup& visit) = 0;
  // The same, but only groups that have an offset that may have expired, or nothing left in them.
  virtual Status for_each_expired(int32_t partition, const std::optional<std::string>& after,
                                  const Expiry& expiry, const VisitGroup& visit) = 0;
  // The same, but only groups that have an offset of one of the topics, and all share groups.
  virtual Status for_each_with_topic(int32_t partition, const std::optional<std::string>& after,
                                     const std::vector<std::string>& topics, const VisitGroup& visit) = 0;

 protected:
  using coordinator::View::View;
};

}  // namespace tributary::group
