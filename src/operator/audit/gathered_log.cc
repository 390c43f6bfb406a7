#include "gathered_log.h"

#include "tributary/base/crc32c.h"

namespace tributary::audit {
namespace {

// Several times what link::PositionKeeper lets pass between positions of all sources.
constexpr uint64_t kShortLook = 4 << 20, kLongLook = 256 << 20, kLookForEachSource = 64 << 10;

}  // namespace

uint32_t digest_of(const wire::RecordView& record) {
  return crc32c_extend(crc32c(record.key.value_or(ByteView{})), record.value.value_or(ByteView{}));
}

Result<std::optional<PositionReader::Entry>> PositionReader::next() {
  std::optional<link::PositionBatch> awaiting;
  Offset at = 0;
  LeaderEpoch epoch = kNoLeaderEpoch;
  for (;;) {
    TRIBUTARY_ASSIGN(const auto batch, batches_.next());
    if (!batch) return std::nullopt;
    if (!batch->is_control()) {
      const bool is_rewritten =
          batch->record_count() <= batch->last_offset_delta() || batch->has_delete_horizon();
      const bool counts = awaiting && awaiting->is_followed_by(*batch, at, epoch) &&
                          (is_rewritten || awaiting->speaks_of(*batch));
      return counts ? Entry{at, std::move(awaiting->sources), batch} : Entry{batch->base_offset(), {}, batch};
    }
    TRIBUTARY_ASSIGN(awaiting, link::decode_position(*batch));
    at = batch->base_offset();
    epoch = batch->leader_epoch();
    if (awaiting && awaiting->is_complete()) return Entry{at, std::move(awaiting->sources), std::nullopt};
  }
}

// Reads backward in growing pieces, until a position names all sources or the known ones begin.
Status GatheredLog::follow(const Log& log, bool is_fed) {
  if (range_.until == log.end && (!is_fed || is_complete_)) return {};
  const Offset known = is_complete_ ? std::max(followed_, log.start) : log.start;
  uint64_t bytes_left = is_fed || !last_.empty() ? kLongLook : kShortLook;
  range_ = {log.start, log.end};
  is_complete_ = false;
  Positions newer;
  for (Offset until = log.end, step = 16; !is_complete_ && bytes_left > 0; step += step / 2) {
    const Offset from = std::max(until - step, known);
    Positions piece;
    PositionReader reader = read(from);
    for (Offset next = from; next < until;) {
      TRIBUTARY_ASSIGN(const auto entry, reader.next());
      if (!entry) break;
      next = entry->end();
      followed_ = std::max(followed_, next);
      is_complete_ |= !entry->data;
      for (const link::SourcePosition& position : entry->sources) piece[position.source] = position;
    }
    newer.merge(piece);
    bytes_left -= std::min(bytes_left, reader.batches().bytes());
    is_complete_ |= from == known;
    until = from;
  }
  newer.merge(last_);
  last_ = std::move(newer);
  return {};
}

Result<const GatheredLog::Head*> GatheredLog::head() {
  if (head_) return &*head_;
  Head head;
  const uint64_t look = std::clamp(last_.size() * kLookForEachSource, kShortLook, kLongLook);
  std::vector<uint8_t> scratch;
  std::vector<wire::RecordView> records;
  PositionReader reader = read(range_.from);
  for (bool is_first = true; range_.from > 0 && reader.batches().bytes() < look; is_first = false) {
    TRIBUTARY_ASSIGN(const auto entry, reader.next());
    const Offset start = std::max(range_.from, reader.batches().log_start());
    if (!entry) break;
    for (const link::SourcePosition& position : entry->sources) head.first.emplace(position.source, position);
    if (!entry->data) break;
    if (!is_first || !entry->sources.empty()) continue;
    TRIBUTARY_TRY(read_records(*entry->data, scratch, records));
    for (const wire::RecordView& record : records) {
      if (entry->at + record.offset_delta >= start) head.nameless.insert(digest_of(record));
    }
  }
  return &head_.emplace(std::move(head));
}

// Narrows `open`, the part of the log that can have positions between those of the crossing. It takes all
// that has come with the first position of the source.
Status GatheredLog::probe(const link::SourceKey& source, Offset offset, Offset from, Range& open,
                          Crossing& crossing) {
  PositionReader reader = read(from);
  for (;;) {
    if (open.from > from && reader.batches().needs_fetch()) return {};
    TRIBUTARY_ASSIGN(const auto entry, reader.next());
    if (!entry || entry->at >= open.until) break;
    for (const link::SourcePosition& position : entry->sources) {
      if (position.source != source) continue;
      if (position.next > offset) {
        crossing.behind = position;
        open.until = from;
        return {};
      }
      crossing.before = position;
      crossing.at = entry->at;
      open.from = entry->end();
    }
  }
  open.until = from;
  return {};
}

Result<GatheredLog::Crossing> GatheredLog::find(const link::SourceKey& source, Offset offset, Offset hint) {
  Crossing crossing{.before = {}, .behind = {}, .at = range_.from};
  Range open = range_;
  for (Offset step = 64; !open.empty(); step = std::min(step * 4, range_.size())) {
    const Offset middle = open.from + open.size() / 2;
    const Offset from = hint <= open.from    ? std::min(open.from + step / 4, middle)
                        : hint >= open.until ? std::max(open.until - step, middle)
                                             : hint;
    TRIBUTARY_TRY(probe(source, offset, from - open.from < 64 ? open.from : from, open, crossing));
  }
  return crossing;
}

}  // namespace tributary::audit
