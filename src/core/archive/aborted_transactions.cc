#include "tributary/archive/aborted_transactions.h"

#include <map>

#include "tributary/archive/object_checks.h"
#include "tributary/archive/upload.h"
#include "tributary/storage/last_reads.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

// Each costs a request. A transaction would have to stay open while as many leaders write.
constexpr size_t kMostWitnesses = 4;
constexpr size_t kLogReadBytes = 1 << 20;

using FirstOffsets = std::map<ProducerId, Offset>;

FirstOffsets open_behind(ByteView batches) {
  FirstOffsets open;
  while (const auto batch = wire::BatchView::parse(batches)) {
    batches = batches.subspan(batch->size());
    if (!batch->is_transactional() || batch->record_count() == 0) continue;
    batch->is_control() ? void(open.erase(batch->producer_id()))
                        : void(open.try_emplace(batch->producer_id(), batch->base_offset()));
  }
  return open;
}

// Returns no batches at the end of the log.
Result<SegmentContent> read_log(const LogOnDisk& log, Offset from, size_t max_bytes) {
  SegmentContent content;
  if (!log.first_read) return content;
  storage::ReadPlan plan =
      storage::plan_next_read(*log.first_read, {from, max_bytes, storage::Isolation::kCommitted, true});
  auto outcome = plan.size(storage::ReadMode::kBlocking).and_then([&](size_t size) {
    content.batches.resize(size);
    return plan.execute(content.batches, storage::ReadMode::kBlocking);
  });
  // If retention has just deleted the segment, the reader must try again, and not reset its position.
  if (!outcome) return fail(Errc::kIo, "cannot read the start of the log: " + outcome.error().message);
  content.batches.resize(outcome->bytes);
  content.aborted = std::move(outcome->aborted);
  return content;
}

// How the transactions that are open at the end of a piece have ended.
class Outcomes {
 public:
  Outcomes(ObjectStore& store, const PartitionAddress& address, const Timeline& timeline, Offset end,
           FirstOffsets open, const LogOnDisk* log)
      : store_(store), address_(address), timeline_(timeline), end_(end), open_(std::move(open)), log_(log) {}

  // Takes an index that holds for the records below `index_end`. That it lacks a transaction proves no
  // commit: its leader may never have had the records.
  void take_index(const AbortedTransactions& index, Offset index_end) {
    for (const storage::AbortedTransaction& one : index) {
      if (one.first_offset >= end_ || one.last_offset < end_ || !open_.contains(one.producer_id)) continue;
      aborted_[one.producer_id] = {one.first_offset, one.last_offset};
      is_in_doubt_ |= one.last_offset >= timeline_.next_epoch_start(index_end);
    }
  }

  Status ask(const Witnesses& witnesses) {
    for (const Piece* witness : witnesses.pieces) {
      if (!witness->object.has_txn_index) continue;
      TRIBUTARY_ASSIGN(const auto index,
                       store_.get(witness->object.txn_index_key(address_.prefix()), 0, UINT64_MAX));
      take_index(storage::decode_txn_index(index), witness->until);
    }
    if (witnesses.has_log && log_ != nullptr) {
      TRIBUTARY_ASSIGN(const SegmentContent first, read_log(*log_, log_->start, 1));
      take_index(first.aborted, INT64_MAX);
    }
    // A log that was cut below its start knows no earlier transactions, so no index names them.
    return is_in_doubt_ || witnesses.has_cut ? find_markers() : Status{};
  }

  // Their last stable offset is 0, so that it ends no search of the index.
  void add_aborted_to(AbortedTransactions& aborted) const {
    for (const auto& [producer, one] : aborted_) aborted.push_back({producer, one.first, one.marker, 0});
  }

 private:
  struct Abort {
    Offset first = 0, marker = 0;
  };

  // Stops at a missing offset, because the marker may have been there.
  Status find_markers() {
    FirstOffsets unended = open_;
    for (Offset next = end_; !unended.empty();) {
      const bool is_on_disk = log_ != nullptr && next >= log_->start;
      TRIBUTARY_ASSIGN(const auto batches, is_on_disk ? read_disk(next) : read_archive(next));
      if (batches.empty()) {
        if (!is_on_disk) return {};
        for (const auto& [producer, first] : unended) abort_at(producer, kNeverEnded);
        return {};
      }
      ByteView rest = batches;
      while (const auto batch = wire::BatchView::parse(rest)) {
        rest = rest.subspan(batch->size());
        if (batch->base_offset() > std::exchange(next, batch->next_offset())) return {};
        if (batch->is_control() && unended.erase(batch->producer_id()) > 0) take_marker(*batch);
      }
    }
    return {};
  }

  void take_marker(const wire::BatchView& marker) {
    const std::optional<wire::ControlType> type = control_type_of(marker);  // compaction may have emptied it
    if (type == wire::ControlType::kCommit) aborted_.erase(marker.producer_id());
    if (type == wire::ControlType::kAbort) abort_at(marker.producer_id(), marker.last_offset());
  }

  void abort_at(ProducerId producer, Offset marker) { aborted_[producer] = {open_.at(producer), marker}; }

  Result<std::vector<uint8_t>> read_disk(Offset from) const {
    TRIBUTARY_ASSIGN(SegmentContent content, read_log(*log_, from, kLogReadBytes));
    return std::move(content.batches);
  }

  Result<std::vector<uint8_t>> read_archive(Offset from) const {
    const Piece* piece = timeline_.find(from);
    if (piece == nullptr || piece->from > from) return std::vector<uint8_t>{};
    return read_batches(store_, address_, piece->object, from, piece->until);
  }

  ObjectStore& store_;
  const PartitionAddress& address_;
  const Timeline& timeline_;
  const Offset end_;
  const FirstOffsets open_;
  const LogOnDisk* const log_;
  std::map<ProducerId, Abort> aborted_;
  bool is_in_doubt_ = false;  // an index names a marker that may have been cut off
};

}  // namespace

Witnesses witnesses_of(const Timeline& timeline, const Piece& piece) {
  Witnesses witnesses;
  Offset end = piece.until;
  while (!witnesses.has_log && witnesses.pieces.size() < kMostWitnesses) {
    const Offset start = timeline.next_epoch_start(end);
    if (start == INT64_MAX) break;
    const Piece* witness = timeline.find(start);
    witnesses.has_log = witness == nullptr;
    end = witness == nullptr ? INT64_MAX : witness->until;
    if (witness != nullptr) witnesses.pieces.push_back(witness);
  }
  witnesses.has_cut = timeline.next_cut(piece.until) < end;
  return witnesses;
}

Result<AbortedTransactions> find_aborted(ObjectStore& store, const PartitionAddress& address,
                                         const Timeline& timeline, const Piece& piece, ByteView batches,
                                         const AbortedTransactions& indexed, const LogOnDisk* log) {
  AbortedTransactions aborted = indexed;
  std::erase_if(aborted, [&](const auto& one) { return one.last_offset >= piece.until; });
  FirstOffsets open = open_behind(batches);
  if (open.empty()) return aborted;
  Outcomes outcomes(store, address, timeline, piece.until, std::move(open), log);
  outcomes.take_index(indexed, piece.until);
  TRIBUTARY_TRY(outcomes.ask(witnesses_of(timeline, piece)));
  outcomes.add_aborted_to(aborted);
  return aborted;
}

AbortedBatches::AbortedBatches(std::span<const storage::AbortedTransaction> transactions)
    : transactions_(transactions.begin(), transactions.end()) {
  std::ranges::sort(transactions_, {}, &storage::AbortedTransaction::first_offset);
}

bool AbortedBatches::contain(const wire::BatchView& batch) {
  for (; next_ < transactions_.size() && transactions_[next_].first_offset <= batch.last_offset(); ++next_) {
    Offset& marker = markers_[transactions_[next_].producer_id];
    marker = std::max(marker, transactions_[next_].last_offset);
  }
  // The producer's next transaction may have been committed, and compaction may have removed the marker.
  if (batch.is_control()) markers_.erase(batch.producer_id());
  const auto marker = markers_.find(batch.producer_id());
  return batch.is_transactional() && marker != markers_.end() && batch.base_offset() <= marker->second;
}

}  // namespace tributary::archive
