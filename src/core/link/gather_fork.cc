// The part of GatherSource that finds and repairs forks: the source has lost records that were read, and has
// given their offsets to others.
#include <fmt/format.h>

#include "tributary/link/gather_source.h"
#include "tributary/wire/own_tags.h"

namespace tributary::link {

using replica::FetchAction;

// Gathered records cannot be removed. They stay, and the source's new records follow them.
FetchAction GatherSource::continue_at_fork(Offset fork, LeaderEpoch epoch) {
  const Offset end = std::min(fork, next_);
  const std::string why =
      fmt::format("the source lost offsets {} to {} after they were read", end, next_ - 1);
  counters_.orphans.add_unshared(static_cast<uint64_t>(next_ - end));
  if (end < next_) add_fork(omitted_.forks, end);
  home_.keeper.note_change();
  letters_end_ = -1;
  resume_from(end, epoch);
  continue_ancestors();
  return {FetchAction::Kind::kBackOff, -1, why};
}

// A failback has removed the abort marker of a transaction that the flow has skipped, and the transaction may
// commit now. The records in between are read again too, so that the last value of each key is the source's.
FetchAction GatherSource::reread_reopened(const wire::FetchResponse::PartitionData& answer) {
  const auto bytes = wire::find_own_tag(answer.unknown_tags, wire::kReopenedTag);
  if (!bytes || bytes->size() < sizeof(Offset) + sizeof(int32_t)) return {};
  const LeaderEpoch epoch{load_be<int32_t>(bytes->data() + sizeof(Offset))};
  if (std::exchange(omitted_.cut_epoch, epoch) == epoch) return {};
  const Offset first = std::max({load_be<Offset>(bytes->data()), omitted_.began, source_start_});
  const Offset read = next_;
  if (read <= first || home_.table.find(key_) == nullptr) return {};
  FetchAction action = continue_at_fork(first, kNoLeaderEpoch);
  add_span(omitted_.repeated, {next_, read});
  action.why =
      fmt::format("a failback has reopened a transaction, so offsets from {} on are read again", next_);
  return action;
}

// A replay has its offsets in its definition. Batches that wait for their dead letters are fetched again.
void GatherSource::doubt_source() {
  if (witnesses_.empty() || flow_->replay || hearing_) return;
  if (!held_.empty()) resume_from(next_, epoch_);
  hearing_ = Hearing{witnesses_.size()};
}

// No record of an epoch is in the log without its witness.
Witnesses GatherSource::unwritten_witnesses(const wire::BatchView& batch) const {
  const PositionTable::Stream* written = home_.table.find(key_);
  if (written != nullptr && !written->witnesses.empty() &&
      written->witnesses.back().epoch == batch.leader_epoch())
    return {};
  Witnesses all = witnesses_;
  if (const auto witness = Witness::of(batch)) add_witness(all, *witness);
  return all;
}

FetchAction GatherSource::hear_witness(const wire::FetchResponse::PartitionData& answer) {
  const auto batch = wire::BatchView::parse(answer.records.value_or(ByteView{}));
  if (!batch) return {FetchAction::Kind::kAskOffsets, -1, {}};
  if (!batch->crc_matches())
    return {FetchAction::Kind::kBackOff, -1, "the source sent a batch with a wrong checksum"};
  return witnesses_[hearing_->left - 1].is_contradicted_by(*batch) ? drop_witness(batch->leader_epoch())
                                                                   : trust_witness();
}

// The source has not returned the batch. If it has deleted it, an end below it that it has reported before is
// all the evidence that there will be.
FetchAction GatherSource::seek_witness(Offset start, Offset end) {
  const Offset offset = witnesses_[hearing_->left - 1].offset;
  // That evidence must outlast a later, higher end: the log may have grown again with other records.
  hearing_->was_missing |= truncation_.is_suspected();
  if (offset < start && hearing_->was_missing) return drop_witness(kNoLeaderEpoch);
  if (offset < start) {
    on_unchecked();
    return trust_witness();
  }
  const bool is_after_fork = hearing_->left < witnesses_.size() && end <= offset;
  if (is_after_fork || truncation_.is_cut(end <= offset)) return drop_witness(kNoLeaderEpoch);
  return {FetchAction::Kind::kBackOff, -1,
          fmt::format("the source does not return offset {}, which was read before; its log ends at {}",
                      offset, end)};
}

// If the epoch was used again, nothing shows where in it the fork is. Reading too much loses nothing.
FetchAction GatherSource::trust_witness() {
  const Hearing heard = *std::exchange(hearing_, std::nullopt);
  if (heard.left == witnesses_.size()) return {};
  const Witness &same = witnesses_[heard.left - 1], &other = witnesses_[heard.left];
  if (!heard.is_epoch_reused) return continue_at_fork(other.offset, same.epoch);
  add_span(omitted_.repeated, {same.offset, other.offset});
  return continue_at_fork(same.offset, kNoLeaderEpoch);
}

FetchAction GatherSource::drop_witness(LeaderEpoch epoch_there) {
  truncation_ = {};
  hearing_->was_missing = false;
  if (--hearing_->left > 0) {
    hearing_->is_epoch_reused = epoch_there == witnesses_[hearing_->left - 1].epoch;
    return {};
  }
  const Witness oldest = witnesses_.front();
  const Offset first = std::min(omitted_.began, oldest.offset);
  // An election leads to a higher epoch, and the source knows its own cuts. A rollback that far does not.
  const LeaderEpoch now = epoch_there == kNoLeaderEpoch ? known_.leader : epoch_there;
  if (first < oldest.offset && (now == kNoLeaderEpoch || now > witnesses_.back().epoch))
    return continue_at_fork(oldest.offset, oldest.epoch);
  add_span(omitted_.repeated, {first, oldest.offset});
  return continue_at_fork(std::max(first, std::min(source_start_, oldest.offset)), kNoLeaderEpoch);
}

}  // namespace tributary::link
