#include "tributary/archive/fullest_copy.h"

#include "tributary/archive/hourly_topic.h"
#include "tributary/archive/span_reader.h"
#include "tributary/archive/topic_manifest.h"
#include "tributary/base/json.h"

namespace tributary::archive {
namespace {

Result<Offset> archived_end_of(ObjectStore& store, const PartitionAddress& address) {
  SpanReader reader(store, address, {0, INT64_MAX});
  return reader.locate().map([&] { return reader.end(); });
}

// Returns the offset below which the partition has all records of the one that it was restored from. A mirror
// has the same records as its predecessor.
Offset restored_until(const TopicManifest& manifest, int32_t partition) {
  const nlohmann::json record = read_json(manifest.record);
  if (!record.is_object() || record.contains("from_ms")) return 0;
  if (record.value("restored", nlohmann::json()) == true) return INT64_MAX;
  const nlohmann::json ends = record.value("ends", nlohmann::json());
  const auto index = static_cast<size_t>(partition);
  const bool is_known = record.value("link", nlohmann::json()) == "@archive" && ends.is_array() &&
                        index < ends.size() && ends[index].is_number_integer();
  return is_known ? ends[index].get<Offset>() : 0;
}

Result<PartitionAddress> fullest_within(ObjectStore& store, const PartitionAddress& address,
                                        int generations) {
  TRIBUTARY_ASSIGN(const ArchivedTopic topic,
                   read_topic(store, address.cluster_id, address.topic, address.topic_id));
  const auto origin = HourlyTopic::parse(topic.manifest.restored_from);
  const Offset same_until = restored_until(topic.manifest, address.partition);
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
