// Finds damage that the CRCs of the batches do not show: an object that was cut between two batches, and an
// index of aborted transactions that is missing or cut. All errors are kCorruption, and name the object.
#pragma once
#include <set>
#include <span>
#include <string_view>

#include "tributary/archive/timeline.h"
#include "tributary/wire/control_record.h"

namespace tributary::archive {

// Checks that `content` consists of whole batches, and ends with the last offset in the object's name.
Status check_length(std::string_view key, const SegmentObject& object, ByteView content);

// Checks that `aborted` has each transaction of which `batches` have both records and the abort marker.
// Returns the producers whose transactions are still open behind the last batch.
Result<std::set<ProducerId>> check_aborted(std::string_view key, ByteView batches,
                                           std::span<const storage::AbortedTransaction> aborted);

// Checks that `aborted` has each transaction that begins before `end`, and is in the index of the next
// object.
Status check_aborted_later(std::string_view key, Offset end,
                           std::span<const storage::AbortedTransaction> aborted,
                           std::span<const storage::AbortedTransaction> of_next_object);
// The same if the next object has no index either, by the markers among the batches with which it begins.
// `open` is the result of check_aborted().
Status check_markers_later(std::string_view key, std::set<ProducerId> open,
                           std::span<const storage::AbortedTransaction> aborted, ByteView next_batches);

// Makes the three checks above for `batches`, with which the piece's object ends. Without a complete index,
// readers would take aborted records for committed ones. `prefix` is that of the partition.
Status check_txn_index(ObjectStore& store, const std::string& prefix, const Timeline& timeline,
                       const Piece& piece, ByteView batches,
                       std::span<const storage::AbortedTransaction> aborted);

}  // namespace tributary::archive
