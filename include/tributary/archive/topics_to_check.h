// The archived topics that may yet need work when they are deleted: those that exist, and deleted ones whose
// marks or hourly files are incomplete. A broker that takes that task over reads this list, and so need not
// look at all topics that there ever were:
//
//   CLUSTER/check-topics.json
//
// These functions block.
#pragma once
#include <map>

#include "tributary/archive/object_store.h"
#include "tributary/base/ids.h"
#include "tributary/base/uuid.h"

namespace tributary::archive {

struct TopicsToCheck {
  std::map<Uuid, std::string> names;
  bool is_stored = false;  // otherwise they are all topics of the archive, because it has no readable list
};

Result<TopicsToCheck> read_topics_to_check(ObjectStore& store, const std::string& cluster_id);
Status write_topics_to_check(ObjectStore& store, const std::string& cluster_id,
                             const std::map<Uuid, std::string>& names, TimestampMs now);

}  // namespace tributary::archive
