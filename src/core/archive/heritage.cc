#include "tributary/archive/heritage.h"

#include "tributary/archive/gaps.h"
#include "tributary/archive/hourly_topic.h"
#include "tributary/archive/topic_manifest.h"

namespace tributary::archive {
namespace {

Result<Heritage> heritage_within(ObjectStore& store, const PartitionAddress& address, int generations) {
  TRIBUTARY_ASSIGN(const ArchivedTopic topic,
                   read_topic(store, address.cluster_id, address.topic, address.topic_id));
  const auto origin = HourlyTopic::parse(topic.manifest.restored_from);
  const Offset until = topic.manifest.restored_until(address.partition);
  if (!origin || until <= 0 || generations == 0) return Heritage{};
  const PartitionAddress earlier = origin->partition(address.partition);
  TRIBUTARY_ASSIGN(const SegmentListing stored, list_segments(store, earlier, 0));
  Heritage found{Timeline::of(stored), {}, std::make_shared<const std::string>(earlier.prefix()), until};
  found.gaps = find_gaps(stored, found.timeline);
  if (found.timeline.empty() || found.timeline.start() > 0) {
    TRIBUTARY_ASSIGN(const Heritage older, heritage_within(store, earlier, generations - 1));
    older.add_to(found.timeline, found.gaps);
  }
  found.timeline.drop_before(found.timeline.deleted_until());
  return found;
}

}  // namespace

void Heritage::add_to(Timeline& own, std::vector<OffsetRange>& own_gaps, Offset log_start) const {
  if (!folder) return;
  const Offset end = std::min({until, log_start, own.empty() ? INT64_MAX : own.start(),
                               own_gaps.empty() ? INT64_MAX : own_gaps.front().from});
  own.inherit(timeline, folder, end);
  const std::vector<OffsetRange> before = without(gaps, {{end, INT64_MAX}});
  own_gaps.insert(own_gaps.begin(), before.begin(), before.end());
}

Result<Heritage> read_heritage(ObjectStore& store, const PartitionAddress& address) {
  constexpr int kMostGenerations = 8;
  return heritage_within(store, address, kMostGenerations);
}

}  // namespace tributary::archive
