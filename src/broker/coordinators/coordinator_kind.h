// All that tells one kind of coordinator from the others, for the code that runs them all.
#pragma once
#include <memory>
#include <string_view>

#include "tributary/coordinator/view.h"

namespace tributary::broker {

using ViewPtr = std::shared_ptr<coordinator::View>;

struct CoordinatorKind {
  std::string_view topic;
  std::string_view name;     // "group": in "the group view", and in the names of metrics
  std::string_view subject;  // "consumer group"
  // Before ".num.partitions", ".replication.factor" and ".segment.bytes".
  std::string_view topic_settings;
  std::string_view min_isr_setting;  // empty: the topic has the cluster's default
  std::string_view load_buffer_setting;
  Result<ViewPtr> (*open_view)(const std::string& directory, const coordinator::View::Options& options);
  // If not, a record builds on the earlier ones of its key, and the coordinator moves the log's start.
  bool is_compacted = true;
  bool is_optional = false;  // the view gets its directory only when it is first needed
};

}  // namespace tributary::broker
