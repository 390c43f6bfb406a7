#include "tributary/archive/fullest_copy.h"

#include "tributary/archive/hourly_topic.h"
#include "tributary/archive/span_reader.h"
#include "tributary/archive/topic_manifest.h"

namespace tributary::archive {
namespace {

Result<Offset> archived_end_of(ObjectStore& store, const PartitionAddress& address) {
  SpanReader reader(store, address, {0, INT64_MAX}, Retained{});
  return reader.locate().map([&] { return reader.end(); });
}

Result<PartitionAddress> fullest_within(ObjectStore& store, const PartitionAddress& address,
                                        int generations) {
  TRIBUTARY_ASSIGN(const ArchivedTopic topic,
                   read_topic(store, address.cluster_id, address.topic, address.topic_id));
  const auto origin = HourlyTopic::parse(topic.manifest.restored_from);
  const Offset same_until = topic.manifest.restored_until(address.partition);
  if (!origin || same_until <= 0 || generations == 0) return address;
  TRIBUTARY_ASSIGN(const Offset own_end, archived_end_of(store, address));
  if (own_end >= same_until) return address;
  TRIBUTARY_ASSIGN(const PartitionAddress other,
                   fullest_within(store, origin->partition(address.partition), generations - 1));
  TRIBUTARY_ASSIGN(const Offset other_end, archived_end_of(store, other));
  return own_end < other_end && other_end <= same_until ? other : address;
}

}  // namespace

Result<PartitionAddress> fullest_copy(ObjectStore& store, const PartitionAddress& address) {
  constexpr int kMostGenerations = 8;
  return fullest_within(store, address, kMostGenerations);
}

}  // namespace tributary::archive
