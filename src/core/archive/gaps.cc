#include "tributary/archive/gaps.h"

#include <algorithm>

namespace tributary::archive {

std::vector<OffsetRange> find_gaps(const SegmentListing& stored, const Timeline& timeline,
                                   OffsetRange expected) {
  for (const OffsetRange& lost : stored.lost)
    expected = {std::min(expected.from, lost.from), std::max(expected.until, lost.until)};
  Offset next = stored.has_marked_start()
                    ? 0
                    : std::min(expected.from, timeline.empty() ? INT64_MAX : timeline.start());
  next = std::max(next, timeline.deleted_until());
  std::vector<OffsetRange> holes;
  for (const Piece& piece : timeline.pieces()) {
    if (piece.from > next) holes.push_back({next, piece.from});
    next = std::max(next, piece.until);
  }
  if (stored.last_end) expected.until = std::max(expected.until, archived_end(stored, *stored.last_end));
  if (expected.until > next) holes.push_back({next, expected.until});
  // What another leader has left out of its log says nothing of this one's records with the same offsets.
  const Lineage lineage(stored.epochs, timeline.leader());
  std::set<OffsetRange> absent;
  for (const auto& [offsets, epoch] : stored.absent) {
    const Offset until = std::min(offsets.until, lineage.shared_with(epoch).until);
    if (offsets.from >= until) continue;
    for (const OffsetRange& part : without({{offsets.from, until}}, stored.lost)) absent.insert(part);
  }
  return without(holes, absent);
}

std::vector<OffsetRange> without(const std::vector<OffsetRange>& ranges,
                                 const std::set<OffsetRange>& others) {
  std::vector<OffsetRange> rest;
  auto other = others.begin();
  Offset covered = 0;  // the end of the others that begin before the place that is looked at
  for (const OffsetRange& range : ranges) {
    for (; other != others.end() && other->from < range.until; ++other) {
      if (other->from == other->until) continue;
      const Offset from = std::max(range.from, covered);
      if (other->from > from) rest.push_back({from, other->from});
      covered = std::max(covered, other->until);
    }
    if (covered < range.until) rest.push_back({std::max(range.from, covered), range.until});
  }
  return rest;
}

OffsetRange expected_by(const SegmentListing& stored, const Progress::Partition& recorded) {
  return {recorded.has_start_mark ? 0 : INT64_MAX, archived_end(stored, recorded.end)};
}

Offset archived_end(const SegmentListing& stored, const LogEnd& end) {
  return std::min(end.offset, Lineage(stored.epochs).shared_with(end.epoch).until);
}

}  // namespace tributary::archive
