#include "tributary/archive/restore_reader.h"

#include <algorithm>

#include "tributary/archive/object_checks.h"
#include "tributary/archive/upload.h"
#include "tributary/storage/stored_segment.h"
#include "tributary/wire/batch_rewrite.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {
namespace {

struct TxnIndex {
  std::vector<storage::AbortedTransaction> aborted;
  bool is_whole = false;
};

Result<TxnIndex> read_txn_index(ObjectStore& store, const std::string& prefix, const SegmentObject& object) {
  if (!object.has_txn_index) return TxnIndex{};
  const auto bytes = store.get(object.txn_index_key(prefix), 0, UINT64_MAX);
  if (!bytes && bytes.error().code == Errc::kNotFound) return TxnIndex{};
  if (!bytes) return tl::unexpected<Error>(bytes.error());
  TxnIndex index{storage::decode_txn_index(*bytes)};
  index.is_whole = storage::encode_txn_index(index.aborted).size() == bytes->size();
  return index;
}

}  // namespace

// Copies the batches of one object, and ends the transactions that earlier objects have left open.
class RestoreReader::Mender {
 public:
  Mender(Transactions open, Offset from) : open_(std::move(open)), next_(from) {}

  // `follows_hole`: no object has the offsets before these batches.
  Part mend(ByteView batches, bool follows_hole) && {
    while (!batches.empty() && !open_.empty()) {
      const wire::BatchView batch = wire::BatchView::parse(batches).value();
      batches = batches.subspan(batch.size());
      timestamp_ = std::min(batch.base_timestamp(), batch.max_timestamp());
      if (next_ < batch.base_offset()) end_aborted(batch.base_offset());
      if (std::exchange(follows_hole, false)) end_in_hole(batch.base_offset());
      copy(batch);
    }
    add(batches);
    return std::move(part_);
  }

 private:
  // Compaction may also have removed a marker after the upload of the transaction's records.
  void end_aborted(Offset until) {
    end_those(until, [until](const Transaction& one) { return one.aborted_at.value_or(until) < until; });
  }

  // Any open transaction may have ended in the hole. If it goes on behind it, its own marker ends the rest.
  // The hole may have fewer offsets than there are transactions; those in doubt get theirs first.
  void end_in_hole(Offset until) {
    end_those(until, [](const Transaction& one) { return !one.aborted_at && !one.is_committed(); });
    end_those(until, [](const Transaction& one) { return one.is_committed(); });
    for (auto& [id, left] : open_) {
      left.crosses_hole = true;
      if (!left.aborted_at) part_.in_doubt.insert(left.first());
    }
  }

  template <typename Choose>
  void end_those(Offset until, Choose is_chosen) {
    for (auto at = open_.begin(); at != open_.end() && next_ < until;) {
      if (is_chosen(at->second)) {
        end(at->second, next_++);
        at = open_.erase(at);
      } else {
        ++at;
      }
    }
  }

  void copy(const wire::BatchView& batch) {
    next_ = batch.next_offset();
    const bool is_marker = batch.is_control() && batch.is_transactional();
    auto ended = is_marker ? open_.extract(batch.producer_id()) : Transactions::node_type{};
    if (!ended) return add(batch.bytes());
    Transaction& transaction = ended.mapped();
    const std::optional<wire::ControlType> type = control_type_of(batch);  // compaction may have emptied it
    // This marker may be that of the producer's next transaction.
    const bool may_be_aborted = transaction.crosses_hole
                                    ? transaction.aborted_at || !transaction.is_indexed
                                    : transaction.aborted_at.value_or(kNeverEnded) != kNeverEnded;
    if (type == wire::ControlType::kAbort || (type && !may_be_aborted)) return add(batch.bytes());
    if (type) part_.in_doubt.insert(transaction.first());
    transaction.producer.producer_epoch = batch.producer_epoch();
    end(transaction, batch.base_offset());
  }

  void end(const Transaction& transaction, Offset offset) {
    if (!transaction.aborted_at && !transaction.is_committed()) part_.in_doubt.insert(transaction.first());
    const storage::ActiveProducer& producer = transaction.producer;
    auto marker = wire::end_txn_batch({producer.producer_id, static_cast<int16_t>(producer.producer_epoch),
                                       transaction.is_committed(), std::max(producer.coordinator_epoch, 0)},
                                      timestamp_);
    wire::stamp_base_offset(marker, offset);
    add(marker);
  }

  void add(ByteView batches) { part_.batches.insert(part_.batches.end(), batches.begin(), batches.end()); }

  Transactions open_;
  Offset next_;
  TimestampMs timestamp_ = 0;  // for new markers: that of the batch behind them
  Part part_;
};

Result<RestoreReader::Part> RestoreReader::read(Offset from,
                                                std::span<const storage::ActiveProducer> producers) {
  if (searched_until_ < INT64_MAX)
    return search_tombstones(from).map([] { return Part{.is_searching = true}; });
  TRIBUTARY_ASSIGN(std::vector<uint8_t> batches, span_.read(from));
  TRIBUTARY_ASSIGN(batches, batches.empty() ? read_markers(from, producers)
                                            : sieve_.sift(std::move(batches), span_.begin()));
  const Transactions before = std::exchange(open_, {});
  for (const storage::ActiveProducer& producer : producers) {
    const Offset first = producer.current_transaction_start;
    const auto known = before.find(producer.producer_id);
    const bool is_known = known != before.end() && known->second.first() == first;
    Transaction& transaction = open_[producer.producer_id];
    transaction = is_known ? known->second : Transaction{.producer = producer, .checked = first};
    transaction.producer = producer;
  }
  if (open_.empty()) return Part{std::move(batches)};
  TRIBUTARY_TRY(read_outcomes(from));
  if (batches.empty()) return last_part();
  const wire::BatchView first = wire::BatchView::parse(batches).value();
  const Offset stored_from = std::min(first.base_offset(), span_.timeline().find(first.last_offset())->from);
  return Mender(open_, from).mend(batches, from < stored_from);
}

// Searches one object.
Status RestoreReader::search_tombstones(Offset from) {
  from = std::max(from, searched_until_);
  TRIBUTARY_ASSIGN(const std::vector<uint8_t> batches, span_.read(from));
  if (batches.empty()) {
    searched_until_ = INT64_MAX;
    return {};
  }
  const Piece& piece = *span_.timeline().find(wire::BatchView::parse(batches)->last_offset());
  TRIBUTARY_ASSIGN(const TxnIndex index, read_txn_index(store_, prefix_, piece.object));
  if (from < piece.from) sieve_.note_hole();
  TRIBUTARY_TRY(sieve_.find_tombstones(batches, index.aborted));
  for (ByteView rest = batches; const auto batch = wire::BatchView::parse(rest);
       rest = rest.subspan(batch->size()))
    searched_until_ = batch->next_offset();
  return {};
}

// Returns what the next object after the span has up to the last marker of these producers. Batches without
// records stand for all else.
Result<std::vector<uint8_t>> RestoreReader::read_markers(Offset from,
                                                         std::span<const storage::ActiveProducer> producers) {
  std::vector<uint8_t> out;
  if (producers.empty()) return out;
  std::set<ProducerId> open;
  for (const storage::ActiveProducer& producer : producers) open.insert(producer.producer_id);
  TRIBUTARY_ASSIGN(const std::vector<uint8_t> batches, span_.read_after(from));
  for (ByteView rest = batches; !rest.empty() && !open.empty();) {
    const wire::BatchView batch = wire::BatchView::parse(rest).value();
    rest = rest.subspan(batch.size());
    if (batch.is_control() && batch.is_transactional() && open.erase(batch.producer_id()) > 0) {
      out.insert(out.end(), batch.bytes().begin(), batch.bytes().end());
    } else {
      wire::write_gap(batch.base_offset(), batch.last_offset(), batch.leader_epoch(), out);
    }
  }
  return out;
}

// An object is uploaded only when its transactions have ended, so its index knows markers that come later.
Status RestoreReader::read_outcomes(Offset until) {
  const Timeline& timeline = span_.timeline();
  Offset from = until;
  for (const auto& [id, transaction] : open_) from = std::min(from, transaction.checked);
  for (const Piece* piece = timeline.find(from); piece != nullptr && std::max(piece->from, from) < until;
       piece = timeline.find(piece->until)) {
    TRIBUTARY_ASSIGN(const TxnIndex index, read_txn_index(store_, prefix_, piece->object));
    const Offset end = std::min(piece->until, until);
    for (const storage::AbortedTransaction& aborted : index.aborted) {
      const auto open = open_.find(aborted.producer_id);
      if (open != open_.end() && open->second.checked < end && aborted.first_offset < end &&
          aborted.last_offset >= open->second.first())
        open->second.aborted_at = aborted.last_offset;
    }
    for (auto& [id, transaction] : open_) {
      if (transaction.checked >= end) continue;
      if (piece->from <= transaction.first()) transaction.is_indexed = index.is_whole;
      // The first batch may begin below the first piece.
      transaction.crosses_hole |= piece->from > std::max(transaction.checked, timeline.start());
      transaction.checked = end;
    }
  }
  return {};
}

// A committed transaction may have more records than the archive, so it does not count without its marker.
RestoreReader::Part RestoreReader::last_part() const {
  Part part;
  for (const auto& [id, transaction] : open_) {
    if (transaction.aborted_at ? transaction.aborted_at == kNeverEnded : transaction.is_committed()) {
      ++part.unended;
    } else if (!transaction.aborted_at) {
      part.in_doubt.insert(transaction.first());
    }
  }
  return part;
}

void CommittedRecords::add(ByteView batches, Offset begin) {
  while (const auto batch = wire::BatchView::parse(batches)) {
    batches = batches.subspan(batch->size());
    if (!batch->is_control()) {
      int64_t& sum = batch->is_transactional() ? open_[batch->producer_id()] : count_;
      sum += std::min<int64_t>(batch->record_count(), batch->next_offset() - begin);
    } else if (const auto type = control_type_of(*batch); type && batch->is_transactional()) {
      const auto ended = open_.extract(batch->producer_id());
      if (!ended || type != wire::ControlType::kCommit) continue;
      count_ += ended.mapped();
      last_commit_ms_ = std::max(last_commit_ms_, batch->max_timestamp());
    }
  }
}

}  // namespace tributary::archive
