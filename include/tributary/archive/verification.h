// Finds out from listings whether the archive is complete. Brokers and `tributary archive verify` both use
// this. Blocks.
#pragma once
#include <functional>

#include "tributary/archive/gaps.h"

namespace tributary::archive {

// Is told of everything below a prefix, in the order of the keys.
struct ArchiveVisitor {
  // The objects of other partitions are skipped where that spares requests.
  std::function<bool(const PartitionAddress&)> wants_partition;
  std::function<Status(const PartitionAddress&, const SegmentListing&)> on_partition;
  // The manifests of a topic come from the oldest to the newest. `topic.partition` means nothing.
  std::function<void(const PartitionAddress& topic, const Listing::Object&)> on_manifest;
  std::function<void(const Listing::Object&)> on_settings;  // of the cluster
};
using ListPage = std::function<Result<Listing>(const ListRequest&)>;
// Lists `prefix` once, however many partitions there are, and keeps one of them in memory. `wants_partition`
// and `on_partition` must be set.
Status walk_archive(const ListPage& list, const std::string& prefix, const ArchiveVisitor& visitor);

struct PartitionFindings {
  OffsetRange stored;  // from the first offset that a restore gets to the last one
  uint64_t objects = 0, bytes = 0;
  std::vector<OffsetRange> gaps;
  std::vector<OffsetRange> accepted_gaps;
  std::vector<OffsetRange> overlaps;     // several objects have these offsets; readers use one of them
  std::vector<SegmentObject> too_small;  // objects that cannot hold a batch
  std::map<Offset, bool> compacted;      // as in SegmentListing, if a restore gets earlier records
};
// `expected` is as in find_gaps().
PartitionFindings examine(const SegmentListing& stored, OffsetRange expected);

// Reads an object of records, checks its CRCs, and that it ends where its name says. Returns kCorruption if
// it is damaged.
Status check_records(ObjectStore& store, const PartitionAddress& address, const SegmentObject& object);
// Reads a manifest of a topic, or the settings of a cluster. Returns kCorruption if a restore cannot use it.
// In the archive of a cluster that may be lost, that includes the manifest of an unfinished restore.
Status check_settings(ObjectStore& store, const std::string& key, bool may_be_lost);

}  // namespace tributary::archive
