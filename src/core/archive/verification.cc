#include "tributary/archive/verification.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "tributary/base/json.h"
#include "tributary/base/parse_number.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

class Walk {
 public:
  explicit Walk(const ArchiveVisitor& visitor) : visitor_(visitor) {}

  Status visit(const Listing::Object& object) {
    if (folder_.empty() || !object.key.starts_with(folder_)) {
      TRIBUTARY_TRY(end_partition());
      classify(object);
    }
    if (!folder_.empty() && is_wanted_)
      listing_.add(std::string_view(object.key).substr(folder_.size()), object.size);
    return {};
  }

  Status end_partition() {
    if (std::exchange(folder_, {}).empty() || !is_wanted_) return {};
    return visitor_.on_partition(address_, std::exchange(listing_, {}));
  }

  // Returns from where on to list after `last`. No name in a partition's folder sorts behind a tilde.
  std::string next_key(const std::string& last) const {
    return folder_.empty() || is_wanted_ ? last : std::max(last, folder_ + "~");
  }

 private:
  // Keys are CLUSTER/NAME, CLUSTER/TOPIC/TOPIC-ID/NAME and CLUSTER/TOPIC/TOPIC-ID/FOLDER/NAME.
  void classify(const Listing::Object& object) {
    std::vector<std::string_view> parts;
    for (const auto part : std::views::split(object.key, '/')) parts.emplace_back(part.begin(), part.end());
    if (parts.size() == 2 && parts[1].starts_with("settings-") && visitor_.on_settings)
      visitor_.on_settings(object);
    if (parts.size() != 4 && parts.size() != 5) return;
    const auto id = Uuid::parse(parts[2]);
    if (!id) return;
    address_ = {std::string(parts[0]), std::string(parts[1]), *id, 0};
    if (parts.size() == 4) {
      if (parts[3].starts_with("topic-") && visitor_.on_manifest) visitor_.on_manifest(address_, object);
      return;
    }
    address_.partition = parse_number<int32_t>(parts[3]).value_or(-1);
    if (address_.partition < 0 || !object.key.starts_with(address_.prefix())) return;
    folder_ = address_.prefix();
    is_wanted_ = visitor_.wants_partition(address_);
  }

  const ArchiveVisitor& visitor_;
  PartitionAddress address_;
  std::string folder_;  // of the partition that the last key belongs to; empty: it belongs to none
  bool is_wanted_ = false;
  SegmentListing listing_;
};

std::vector<OffsetRange> overlaps_in(const std::vector<SegmentObject>& objects) {
  std::vector<OffsetRange> overlaps;
  Offset end = 0;
  for (const SegmentObject& object : objects) {
    const OffsetRange twice{object.first, std::min(object.next, end)};
    end = std::max(end, object.next);
    if (twice.from >= twice.until) continue;
    if (overlaps.empty() || overlaps.back().until < twice.from) overlaps.push_back(twice);
    overlaps.back().until = std::max(overlaps.back().until, twice.until);
  }
  return overlaps;
}

}  // namespace

Status walk_archive(const ListPage& list, const std::string& prefix, const ArchiveVisitor& visitor) {
  Walk walk(visitor);
  ListRequest request{prefix, "", ""};
  do {
    TRIBUTARY_ASSIGN(const Listing page, list(request));
    for (const Listing::Object& object : page.objects) TRIBUTARY_TRY(walk.visit(object));
    request.after = page.next.empty() ? "" : walk.next_key(page.next);
  } while (!request.after.empty());
  return walk.end_partition();
}

PartitionFindings examine(const SegmentListing& stored, OffsetRange expected) {
  Timeline timeline = Timeline::of(stored);
  const std::vector<OffsetRange> all_gaps = find_gaps(stored, timeline, expected);
  timeline.drop_before(timeline.deleted_until());
  PartitionFindings found;
  found.stored = {timeline.start(), timeline.end()};
  found.objects = stored.objects.size();
  found.gaps = without(all_gaps, stored.accepted);
  found.accepted_gaps = without(all_gaps, {found.gaps.begin(), found.gaps.end()});
  found.compacted = {stored.compacted.upper_bound(timeline.start()), stored.compacted.end()};
  found.overlaps = overlaps_in(stored.objects);
  for (const SegmentObject& object : stored.objects) {
    found.bytes += object.size;
    if (object.size < wire::kBatchHeaderSize) found.too_small.push_back(object);
  }
  return found;
}

Status check_records(ObjectStore& store, const PartitionAddress& address, const SegmentObject& object) {
  TRIBUTARY_ASSIGN(const SegmentContent content, read_segment(store, address, object, 0, INT64_MAX));
  // The CRC does not cover the base offset. Only the first batch may begin below the name's first offset.
  Offset next = -1;
  for (ByteView rest = content.batches; !rest.empty();) {
    const auto batch = wire::BatchView::parse(rest);
    if (batch->base_offset() < next || batch->last_offset() < object.first)
      return fail(Errc::kCorruption, fmt::format("{}{} is corrupt: its offsets are out of order",
                                                 address.prefix(), object.name()));
    next = batch->next_offset();
    rest = rest.subspan(batch->size());
  }
  return {};
}

Status check_settings(ObjectStore& store, const std::string& key, bool may_be_lost) {
  constexpr uint64_t kLargest = 64 << 20;
  TRIBUTARY_ASSIGN(const auto content, store.get(key, 0, kLargest));
  const nlohmann::json settings = read_json(as_text(content));
  const bool is_of_cluster = std::ranges::count(key, '/') == 1;
  const bool has_partitions =
      settings.is_object() && settings.value("partitions", nlohmann::json()).is_number_integer();
  if (may_be_lost && has_partitions && settings.contains("restoring"))
    return fail(Errc::kCorruption, fmt::format("{} belongs to an unfinished restore, which may be missing "
                                               "records; verify the source that it refers to",
                                               key));
  if (is_of_cluster ? settings.is_array() : has_partitions) return {};
  return fail(Errc::kCorruption, fmt::format("{} is corrupt: it is not the JSON that brokers store", key));
}

}  // namespace tributary::archive
