#include "tributary/link/fork_search.h"

#include <utility>

#include "same_records.h"

namespace tributary::link {

bool ForkSearch::on_fetched(ByteView batches) {
  auto batch = wire::BatchView::parse(batches);
  if (!batch) return false;
  // The cleaner keeps the last batch of a producer even if it has removed all its records.
  while (batch->record_count() <= 0) {
    const auto following = wire::BatchView::parse(batches.subspan(batch->size()));
    if (!following) break;
    batches = batches.subspan(batch->size());
    batch = following;
  }
  if (batch->base_offset() >= high_) {
    lower_high(position());
    return true;
  }
  first_record_ = first_record_offset(*batch, inflated_limit_).value_or(batch->base_offset());
  const ByteView bytes = batches.first(batch->size());
  theirs_.assign(bytes.begin(), bytes.end());
  return true;
}

// A batch that cannot be read counts as different, so that it is not skipped.
void ForkSearch::on_own_batch(ByteView batch) {
  const std::vector<uint8_t> fetched = std::exchange(theirs_, {});
  const auto theirs = wire::BatchView::parse(fetched), ours = wire::BatchView::parse(batch);
  const bool overlaps = ours && ours->base_offset() < std::min(theirs->next_offset(), fork_);
  has_compared_ |= overlaps && is_comparable(*ours, *theirs);
  const bool differs = overlaps && (ours->next_offset() > fork_ ||
                                    !may_be_the_same(*ours, *theirs, inflated_limit_).value_or(false));
  if (!differs) {
    low_ = std::min(std::max(theirs->next_offset(), position() + 1), high_);
    return;
  }
  fork_ = std::max(std::min(ours->base_offset(), theirs->base_offset()), low_);
  lower_high(std::min(fork_, position()));
}

void ForkSearch::lower_high(Offset high) {
  high_ = high;
  if (step_ < INT32_MAX) step_ *= 4;
}

}  // namespace tributary::link
