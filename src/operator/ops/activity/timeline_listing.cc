#include "activity/timeline_listing.h"

#include <algorithm>

namespace tributary::ops {
namespace {

class TimelineLister {
 public:
  explicit TimelineLister(const ListingRequest& request) : request_(request) {}

  ArchiveListing run() {
    archive::ArchiveVisitor visitor;
    visitor.wants_partition = [this](const archive::PartitionAddress& address) { return begin(address); };
    visitor.on_partition = [this](const auto& address, const auto& stored) {
      add(address.partition, stored);
      return Status{};
    };
    const Status walked = archive::walk_archive([this](const auto& asked) { return next_page(asked); },
                                                request_.prefix, visitor);
    if (!listing_.is_cut) listing_.status = walked;
    for (int32_t index = 0; walked && index < request_.partitions; ++index) {
      if (!listing_.records.contains(index)) add(index, {});  // its whole folder may be missing
    }
    return std::move(listing_);
  }

 private:
  bool begin(const archive::PartitionAddress& address) {
    const bool is_wanted = address.partition < request_.partitions;
    partition_ = address.partition;
    folder_ = is_wanted ? address.prefix() : "";
    keys_of_partition_ = 0;
    skipped_.clear();
    return is_wanted;
  }

  void add(int32_t index, const archive::SegmentListing& stored) {
    listing_.records[index] = records_in_archive(stored, request_.expected(index, stored), skipped_);
    if (!std::exchange(skipped_, {}).empty()) listing_.thinned.insert(index);
  }

  Result<archive::Listing> next_page(archive::ListRequest asked) {
    constexpr size_t kOverdraft = 3;
    listing_.is_cut = keys_ >= kOverdraft * request_.most_keys || request_.is_late();
    if (listing_.is_cut) return fail(Errc::kTooLarge, "the listing has reached its limit");
    if (const auto offset = offset_to_skip_to()) {
      const std::string name = archive::SegmentObject{.first = *offset}.name();
      asked.after = folder_ + name.substr(0, name.find('-'));
    }
    TRIBUTARY_ASSIGN(page_, request_.list(asked));
    keys_ += std::max<size_t>(page_.objects.size(), 1);
    return page_;
  }

  // The last page shows how many offsets go to a key, and so how far from the end the rest of the
  // partition's share begins.
  std::optional<Offset> offset_to_skip_to() {
    constexpr size_t kLeastNewest = 100;
    std::optional<archive::SegmentObject> first, last;
    size_t keys = 0;
    for (const archive::Listing::Object& object : page_.objects) {
      if (folder_.empty() || !object.key.starts_with(folder_)) continue;
      last = archive::SegmentObject::of(std::string_view(object.key).substr(folder_.size()));
      if (!first) first = last;
      ++keys;
    }
    keys_of_partition_ += keys;
    if (!first || !last || keys < kLeastNewest) return std::nullopt;
    const size_t share = request_.most_keys / static_cast<size_t>(request_.partitions);
    const size_t left = std::max(share - std::min(share, keys_of_partition_), kLeastNewest);
    const double newest = static_cast<double>(last->next - first->first) / static_cast<double>(keys) *
                          static_cast<double>(left);
    const Offset end = request_.expected(partition_, {}).until;
    // To skip less than a page would spare no request.
    const double least = static_cast<double>(last->next - first->first);
    if (end <= last->next || least <= 0 || static_cast<double>(end - last->next) <= newest + least)
      return std::nullopt;
    skipped_.push_back({last->next, end - static_cast<Offset>(newest)});
    return skipped_.back().until;
  }

  const ListingRequest& request_;
  ArchiveListing listing_;
  archive::Listing page_;  // the last one
  size_t keys_ = 0;

  // Of the partition in which the last page ends:
  int32_t partition_ = 0;
  std::string folder_;  // empty: it is not wanted
  size_t keys_of_partition_ = 0;
  std::vector<archive::OffsetRange> skipped_;
};

}  // namespace

ArchiveListing list_for_timeline(const ListingRequest& request) { return TimelineLister(request).run(); }

}  // namespace tributary::ops
