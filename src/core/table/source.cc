#include "source.h"

#include <fmt/format.h>

#include "tributary/archive/gaps.h"
#include "tributary/archive/heritage.h"
#include "tributary/archive/hourly_group.h"
#include "tributary/wire/inflated.h"

namespace tributary::table {
namespace {

using archive::OffsetRange;

constexpr size_t kCopiesOfRecord = 3;  // in the batch, typed, and in the row

tl::unexpected<Error> wait_for_operator(const archive::PartitionAddress& address, std::string_view why) {
  return fail(Errc::kNotFound,
              fmt::format("partition {} waits, because {}. To continue regardless, run 'tributary "
                          "archive verify {} --accept-gaps'",
                          address.partition, why, address.topic));
}

// `stored` is the listing from offset 0 on. A restored topic continues the records of its origin.
Status find_obstacle(archive::ObjectStore& store, const archive::SegmentListing& stored, OffsetRange expected,
                     const Position& position, Waiting& waiting) {
  std::vector<OffsetRange> gaps = archive::find_gaps(stored, waiting.timeline, expected);
  if (waiting.timeline.empty() || position.next < waiting.timeline.start()) {
    TRIBUTARY_ASSIGN(archive::Heritage heritage, archive::read_heritage(store, waiting.address));
    // Nobody can accept the gaps of another topic's archive.
    heritage.gaps.clear();
    heritage.timeline.drop_before(heritage.timeline.trimmed_until());
    heritage.add_to(waiting.timeline, gaps);
  }
  const auto open = archive::without(archive::without(gaps, {{0, position.next}}), stored.accepted);
  if (open.empty()) return {};
  waiting.limit = open.front().from;
  waiting.obstacle = wait_for_operator(
      waiting.address, fmt::format("{} are missing under {} in {}", archive::to_string(open.front()),
                                   waiting.address.prefix(), store.name()));
  return {};
}

// Without those tombstones, the table would keep deleted keys.
void stop_at_lost_tombstones(const archive::SegmentListing& stored, const Position& position,
                             Waiting& waiting) {
  for (const auto& [offset, is_accepted] : stored.compacted) {
    if (is_accepted || offset <= position.start || offset >= waiting.limit) continue;
    waiting.limit = offset;
    waiting.obstacle = wait_for_operator(
        waiting.address, fmt::format("the archive may lack tombstones from offset {} on", offset));
  }
}

}  // namespace

const archive::Piece* Waiting::piece_at(Offset offset) const {
  const archive::Piece* piece = timeline.find(offset);
  return piece != nullptr && std::max(piece->from, offset) < limit ? piece : nullptr;
}

// Usually only the newest objects are listed. If they seem to lack something, the whole partition is.
Result<Location> locate(archive::ObjectStore& store, const archive::PartitionAddress& address, Kind kind,
                        const std::optional<Archived>& archived, Position& position) {
  Location found{{address}, {}};
  for (Offset from = position.list_from;; from = 0) {
    TRIBUTARY_ASSIGN(const archive::SegmentListing stored, archive::list_segments(store, address, from));
    const archive::Lineage lineage(stored.epochs);
    const Offset shared = lineage.shared_with(std::exchange(position.epoch, lineage.leader())).until;
    if (shared < position.next) {
      found.fork = shared;
      position.earlier_end = std::max(position.earlier_end, position.next);
      position.start = std::min(position.start, shared);
      position.next = kind == Kind::kLatest ? position.start : shared;
      position.list_from = 0;
    }
    OffsetRange expected{INT64_MAX, stored.last_end ? archive::archived_end(stored, *stored.last_end) : 0};
    if (archived)
      expected = {archived->expected.from,
                  archive::archived_end(stored, {archived->expected.until, archived->epoch})};
    found.waiting.timeline = archive::Timeline::of(stored);
    const bool has_hole = found.waiting.timeline.has_hole(position.next, expected.until);
    if (from > 0 && (has_hole || found.fork)) continue;
    if (has_hole) TRIBUTARY_TRY(find_obstacle(store, stored, expected, position, found.waiting));
    if (kind == Kind::kLatest) stop_at_lost_tombstones(stored, position, found.waiting);
    found.waiting.is_finished = stored.last_end.has_value();
    return found;
  }
}

PieceReader::PieceReader(std::string key, archive::SegmentContent content, OffsetRange offsets,
                         size_t batch_limit)
    : key_(std::move(key)),
      batches_(std::move(content.batches)),
      aborted_(content.aborted),
      batch_limit_(batch_limit),
      next_(offsets.from),
      until_(offsets.until) {}

Result<PieceReader> PieceReader::open(archive::ObjectStore& store, const Waiting& waiting, Offset from,
                                      size_t batch_limit) {
  const archive::Piece& piece = *waiting.piece_at(from);
  const OffsetRange offsets{std::max(from, piece.from), std::min(piece.until, waiting.limit)};
  TRIBUTARY_ASSIGN(auto content, archive::read_group(store, waiting.address, waiting.timeline,
                                                     {offsets.from, piece.until}));
  return PieceReader(piece.object.key(waiting.address.prefix()), std::move(content), offsets, batch_limit);
}

Result<bool> PieceReader::read(const Visit& visit) {
  while (at_ < batches_.size()) {
    TRIBUTARY_ASSIGN(const auto batch, wire::BatchView::parse(ByteView(batches_).subspan(at_)));
    if (!aborted_.contain(batch) && !batch.is_control()) {
      TRIBUTARY_ASSIGN(const bool is_whole, read_batch(batch, visit));
      if (!is_whole) return false;
    }
    at_ += batch.size();
  }
  next_ = until_;
  return true;
}

Result<bool> PieceReader::read_batch(const wire::BatchView& batch, const Visit& visit) {
  const auto unreadable = [&](const Error& why) {
    return fail(why.code, fmt::format("the batch at offset {} in {} cannot be read: {}", batch.base_offset(),
                                      key_, why.message));
  };
  const auto plain = wire::Inflated::of(batch, {.limit = batch_limit_, .copies = kCopiesOfRecord});
  if (!plain) return unreadable(plain.error());
  wire::RecordIterator records(plain->bytes(), batch.record_count());
  while (const auto record = records.next()) {
    const Offset offset = batch.base_offset() + record->offset_delta;
    if (offset < next_ || offset >= until_) continue;
    TRIBUTARY_ASSIGN(const bool goes_on, visit(batch, *record));
    if (!goes_on) return false;
    next_ = offset + 1;
  }
  if (!records.at_end()) return unreadable({Errc::kCorruption, "a record is malformed"});
  return true;
}

}  // namespace tributary::table
