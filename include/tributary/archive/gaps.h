// A gap is a range of offsets that the archive should have, and lacks: somebody deleted an object, or a
// broker gave records up before they were uploaded, because its disk was filling.
//
// Compaction makes no gap, because the name of an object covers the removed offsets too. Offsets that
// DeleteRecords hides, or that an Absence names, are no gap either.
#pragma once
#include <set>
#include <vector>

#include "tributary/archive/progress.h"
#include "tributary/archive/timeline.h"

namespace tributary::archive {

// Returns the gaps in order. `stored` is the listing from offset 0 on, and `timeline` is made of it.
//
// The listing alone cannot show that the last objects are missing, nor the first ones if a version without
// marks wrote them. `expected` has the offsets that the caller knows to be archived.
std::vector<OffsetRange> find_gaps(const SegmentListing& stored, const Timeline& timeline,
                                   OffsetRange expected = {INT64_MAX, 0});

// Returns whether the archive lacks the mark that a leader stores when the topic is deleted. Versions that
// stored no start marks stored no such mark either. A partition without any object may have lost its leader
// before its first upload.
inline bool lacks_end_mark(const SegmentListing& stored) {
  return (stored.has_marked_start() || stored.objects.empty()) && !stored.last_end;
}

// An operator has accepted that records may be missing at the end, with a gap that reaches this offset.
inline constexpr Offset kAnyEnd = INT64_MAX;

// Returns the parts of `ranges` that are in none of `others`.
std::vector<OffsetRange> without(const std::vector<OffsetRange>& ranges, const std::set<OffsetRange>& others);

// Returns the offsets that a partition must have, by what a broker has recorded in its progress.
OffsetRange expected_by(const SegmentListing& stored, const Progress::Partition& recorded);
// Returns up to where the current leader's log was archived when a broker recorded `end` in its progress.
Offset archived_end(const SegmentListing& stored, const LogEnd& end);

}  // namespace tributary::archive
