// Lists the archive of a topic for its timeline, within limits. Of a partition with too many objects it lists
// the oldest and the newest.
#pragma once
#include <set>

#include "activity/timeline_layout.h"
#include "tributary/archive/verification.h"

namespace tributary::ops {

struct ListingRequest {
  std::string prefix;      // CLUSTER/TOPIC/TOPIC-ID/
  int32_t partitions = 0;  // those with a higher index are left out
  size_t most_keys = 0;    // the listing tries to stay below that, and ends at three times as many
  archive::ListPage list;
  std::function<bool()> is_late;
  // Returns the offsets that the archive must have, as in archive::find_gaps(). Unless `stored` is complete,
  // it lacks the marks.
  std::function<archive::OffsetRange(int32_t partition, const archive::SegmentListing& stored)> expected;
};

struct ArchiveListing {
  TopicRecords records;       // of the partitions that were listed to their end
  std::set<int32_t> thinned;  // some of their objects were skipped
  bool is_cut = false;        // a limit has ended the listing
  Status status;              // or an error of `list`
};

ArchiveListing list_for_timeline(const ListingRequest& request);

}  // namespace tributary::ops
