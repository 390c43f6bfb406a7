#include "cleaner/cleaner_copier.h"

#include <fmt/format.h>

#include "cleaner/cleaner_indexer.h"

namespace tributary::storage {

GroupCopier::GroupCopier(Tools tools, const SegmentGroup& group, CleanedPlace place)
    : tools_(tools), group_(group), output_(std::move(place), group.front().segment->base) {
  for (size_t i = 0; i < group.size(); ++i) {
    if (group[i].segment->size > 0) last_filled_ = i;
  }
}

Status GroupCopier::open_source() {
  const GroupedSegment& source = group_[source_];
  source.segment->hold();
  TRIBUTARY_TRY(source.segment->open_all());
  TRIBUTARY_ASSIGN(const auto aborted,
                   tools_.view.aborted(source.index, source.segment->base, source.end, ReadMode::kBlocking));
  if (tools_.sift == nullptr) {
    tools_.transactions.add_aborted(aborted);
  } else {
    for (const AbortedEntry& entry : aborted) aborted_.emplace(entry.last_offset, entry);
  }
  TRIBUTARY_ASSIGN(file_, source.segment->open(SegmentPart::kLog, ReadMode::kBlocking));
  scanner_ = std::make_unique<BatchScanner>(*file_, 0, source.segment->size, BatchScanner::Depth::kWhole,
                                            ReadMode::kBlocking, tools_.buffer);
  return {};
}

Result<bool> GroupCopier::step() {
  for (size_t read = 0; read < tools_.buffer;) {
    if (source_ == group_.size()) {
      TRIBUTARY_TRY(output_.finish());
      return true;
    }
    if (!scanner_) TRIBUTARY_TRY(open_source());
    TRIBUTARY_ASSIGN(const auto item, next_good_batch(*scanner_, group_[source_].segment->base));
    if (!item) {
      ++source_;
      scanner_.reset();
      continue;
    }
    read += item->bytes.size();
    TRIBUTARY_TRY(copy(*item));
    if (output_.buffered() >= tools_.buffer) TRIBUTARY_TRY(output_.flush());
  }
  TRIBUTARY_TRY(output_.flush());
  return false;
}

Result<BatchFilter::Outcome> GroupCopier::erase(const BatchScanner::Item& item) {
  std::vector<uint8_t>& out = output_.buffer();
  const size_t before = out.size();
  TRIBUTARY_ASSIGN(const bool is_changed, (*tools_.sift)(*wire::BatchView::parse(item.bytes), &out));
  if (!is_changed) out.append_range(item.bytes);
  BatchFilter::Outcome outcome;
  outcome.size = out.size() - before;
  if (const auto marker = aborted_.find(item.header.last_offset); marker != aborted_.end())
    outcome.aborted = marker->second;
  return outcome;
}

Status GroupCopier::copy(const BatchScanner::Item& item) {
  // The CRC does not cover the base offset. Among compacted batches, a wrong one may no longer stand out.
  const GroupedSegment& source = group_[source_];
  if (item.header.base_offset < std::max(next_, source.segment->base) ||
      item.header.last_offset >= source.end) {
    return fail(Errc::kCorruption, fmt::format("the offsets are out of order at position {} of segment {}",
                                               item.position, source.segment->base));
  }
  next_ = item.header.last_offset + 1;
  const bool last = source_ == last_filled_ && scanner_->position() == source.segment->size;
  const size_t at = output_.buffered();
  TRIBUTARY_ASSIGN(const auto outcome,
                   tools_.sift != nullptr
                       ? erase(item)
                       : tools_.filter->filter(item.header, item.bytes,
                                               last ? BatchPosition::kLastOfGroup : BatchPosition::kInside,
                                               tools_.transactions, output_.buffer()));
  tools_.stats.bytes_read += item.bytes.size();
  tools_.stats.bytes_written += outcome.size;
  tools_.stats.records_read += outcome.records_read;
  tools_.stats.records_kept += outcome.records_kept;
  tools_.stats.keyless_records += outcome.keyless;
  if (outcome.size > 0) TRIBUTARY_TRY(output_.note_batch(at));
  return outcome.aborted ? output_.note_aborted(*outcome.aborted) : Status{};
}

}  // namespace tributary::storage
