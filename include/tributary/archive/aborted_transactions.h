// Says which transactions of a piece are aborted in the log that a timeline describes.
//
// The .txnindex of an object holds for the log of the leader that stored it. An unclean election or a
// failback can keep the records of a transaction and cut off its marker, and the transaction may then end the
// other way. That can happen only where a leader epoch begins. So for a transaction that is open at the end
// of a piece, the indexes at the next such offsets overrule the piece's own, and its marker overrules them
// all. Markers cost more to find, so they are looked for only if there is reason for doubt.
#pragma once
#include <optional>
#include <vector>

#include "tributary/archive/timeline.h"
#include "tributary/wire/record_batch.h"

namespace tributary::archive {

using AbortedTransactions = std::vector<storage::AbortedTransaction>;

// Says which batches were written in transactions that were aborted.
class AbortedBatches {
 public:
  explicit AbortedBatches(std::span<const storage::AbortedTransaction> transactions);

  // To be called for each batch, in order.
  bool contain(const wire::BatchView& batch);

 private:
  std::vector<storage::AbortedTransaction> transactions_;  // by first offset
  size_t next_ = 0;
  std::map<ProducerId, Offset> markers_;  // where the last aborted transaction of each producer ends
};

// The pieces in which the next leader epochs begin.
struct Witnesses {
  std::vector<const Piece*> pieces;  // of the timeline
  bool has_log = false;              // an epoch begins behind the last piece, so only the leader's log knows
  bool has_cut = false;              // one of these epochs has replaced archived records
};
Witnesses witnesses_of(const Timeline& timeline, const Piece& piece);

// What the leader has on its disk.
struct LogOnDisk {
  Offset start = 0;
  std::optional<storage::ReadPlan> first_read = {};  // from the start up to the log's end; null: it is empty
};

// `batches` are those that the caller reads of the piece, and `indexed` is the index of its object. A
// transaction that has lost its marker and has no new one counts as aborted. Without the `log` that is
// unknown, and it keeps its earlier outcome.
Result<AbortedTransactions> find_aborted(ObjectStore& store, const PartitionAddress& address,
                                         const Timeline& timeline, const Piece& piece, ByteView batches,
                                         const AbortedTransactions& indexed, const LogOnDisk* log = nullptr);

}  // namespace tributary::archive
