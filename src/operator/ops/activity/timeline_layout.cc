#include "activity/timeline_layout.h"

#include <algorithm>
#include <cmath>

#include "tributary/archive/verification.h"

namespace tributary::ops {
namespace {

using SpanKind = TimelineSpan::Kind;

// Producers may give a record any timestamp. This is the end of the year 9999.
TimestampMs drawable(TimestampMs time) { return std::clamp<TimestampMs>(time, 0, 253'402'300'799'999); }

double count_of(const archive::OffsetRange& offsets) {
  return static_cast<double>(offsets.until - offsets.from);
}

bool overlap(const archive::OffsetRange& one, const archive::OffsetRange& other) {
  return one.from < other.until && other.from < one.until;
}

TimestampMs time_in(const Stretch& stretch, Offset offset) {
  const Offset inside = std::clamp(offset, stretch.offsets.from, stretch.offsets.until);
  const double share = count_of({stretch.offsets.from, inside}) / count_of(stretch.offsets);
  return stretch.from_time + std::llround(share * static_cast<double>(stretch.to_time - stretch.from_time));
}

Stretch part_of(const Stretch& stretch, const archive::OffsetRange& offsets) {
  return {offsets, time_in(stretch, offsets.from), time_in(stretch, offsets.until),
          stretch.bytes * count_of(offsets) / count_of(stretch.offsets)};
}

// Returns the first one that has `offset` or later ones.
auto stretch_from(const std::vector<Stretch>& stretches, Offset offset) {
  return std::ranges::upper_bound(stretches, offset, {},
                                  [](const Stretch& one) { return one.offsets.until; });
}

// Where the archive has no neighbour, the log may have one.
Stretch between_neighbours(const archive::OffsetRange& hole, const PartitionRecords& records,
                           TimestampMs otherwise) {
  std::optional<TimestampMs> from, to;
  const auto after = stretch_from(records.archived, hole.from);
  if (after != records.archived.begin()) from = std::prev(after)->to_time;
  if (after != records.archived.end()) to = after->from_time;
  const auto on_disk = [&](Offset offset) {
    const auto found = stretch_from(records.disk, offset);
    return time_in(found == records.disk.end() ? records.disk.back() : *found, offset);
  };
  if (!from && !records.disk.empty()) from = on_disk(hole.from);
  if (!to && !records.disk.empty()) to = on_disk(hole.until);
  const TimestampMs one = from.value_or(to.value_or(otherwise)), other = to.value_or(one);
  return {hole, std::min(one, other), std::max(one, other)};
}

// ---- spans

// Returns false if they were too many.
bool add_spans(SpanKind kind, const std::vector<Stretch>& stretches, std::vector<TimelineSpan>& spans) {
  const size_t before = spans.size();
  bool is_exact = true;
  for (const Stretch& one : stretches) {
    const bool continues = spans.size() > before && spans.back().end_offset == one.offsets.from;
    if (!continues && spans.size() - before < kMostSpansOfKind) {
      spans.push_back({kind, one.from_time, one.to_time, one.offsets.from, one.offsets.until});
      continue;
    }
    is_exact = is_exact && continues;
    TimelineSpan& last = spans.back();
    last = {kind, std::min(last.from_time, one.from_time), std::max(last.to_time, one.to_time),
            last.start_offset, one.offsets.until};
  }
  return is_exact;
}

// The archive may have gone on since the leader has answered.
std::vector<Stretch> waiting_of(const PartitionRecords& records) {
  if (!records.unarchived) return {};
  const Offset from =
      std::max(*records.unarchived, records.archived.empty() ? 0 : records.archived.back().offsets.until);
  std::vector<Stretch> waiting(stretch_from(records.disk, from), records.disk.end());
  if (waiting.empty() || waiting.front().offsets.from >= from) return waiting;
  Stretch& first = waiting.front();
  first = part_of(first, {from, first.offsets.until});
  if (!records.archived.empty() && records.archived.back().offsets.until == from)
    first.from_time = std::min(records.archived.back().to_time, first.to_time);
  return waiting;
}

// ---- buckets

struct BucketGrid {
  TimestampMs from = INT64_MAX, to = 0;  // both inclusive

  explicit BucketGrid(const TopicRecords& topic) {
    for (const auto& [index, records] : topic) {
      cover(records.archived);
      cover(records.disk);
    }
  }
  void cover(const std::vector<Stretch>& stretches) {
    for (const Stretch& one : stretches) {
      from = std::min(from, one.from_time);
      to = std::max(to, one.to_time);
    }
  }
  bool empty() const { return from > to; }
  int64_t width() const { return (to - from) / static_cast<int64_t>(kMostBuckets) + 1; }
  size_t index_of(TimestampMs time) const { return static_cast<size_t>((time - from) / width()); }
  size_t size() const { return empty() ? 0 : index_of(to) + 1; }
  TimestampMs begin_of(size_t index) const { return from + static_cast<int64_t>(index) * width(); }
};

class BucketSums {
 public:
  explicit BucketSums(const BucketGrid& grid) : grid_(grid), records_(grid.size()), bytes_(grid.size()) {}

  // Records that are both archived and on disk count once. The archive knows their times better.
  void add(const PartitionRecords& records) {
    for (const Stretch& one : records.archived) spread(one);
    for (const Stretch& one : records.disk) {
      Offset next = one.offsets.from;
      for (auto stored = stretch_from(records.archived, next);
           stored != records.archived.end() && stored->offsets.from < one.offsets.until; ++stored) {
        if (next < stored->offsets.from) spread(part_of(one, {next, stored->offsets.from}));
        next = stored->offsets.until;
      }
      if (next < one.offsets.until) spread(part_of(one, {next, one.offsets.until}));
    }
  }

  std::vector<TimelineBucket> buckets() const {
    std::vector<TimelineBucket> buckets;
    buckets.reserve(grid_.size());
    double records = 0, bytes = 0;
    for (size_t i = 0; i < grid_.size(); ++i)
      buckets.push_back({grid_.begin_of(i), grid_.begin_of(i + 1), take_whole(records += records_[i]),
                         take_whole(bytes += bytes_[i])});
    return buckets;
  }

 private:
  // The rest goes to the next bucket, so that the sum stays right.
  static int64_t take_whole(double& amount) {
    const double whole = std::clamp(std::round(amount), 0.0, 9e18);
    amount -= whole;
    return static_cast<int64_t>(whole);
  }

  void spread(const Stretch& stretch) {
    const TimestampMs end = stretch.to_time + 1;
    for (size_t i = grid_.index_of(stretch.from_time); i <= grid_.index_of(stretch.to_time); ++i) {
      const int64_t inside =
          std::min(end, grid_.begin_of(i + 1)) - std::max(stretch.from_time, grid_.begin_of(i));
      const double share = static_cast<double>(inside) / static_cast<double>(end - stretch.from_time);
      records_[i] += share * count_of(stretch.offsets);
      bytes_[i] += share * stretch.bytes;
    }
  }

  const BucketGrid grid_;
  std::vector<double> records_, bytes_;
};

}  // namespace

std::vector<Stretch> stretches_of_log(const LeaderFacts& facts, const std::vector<TimestampMs>& times,
                                      TimestampMs now) {
  if (facts.start >= facts.end) return {};
  const TimestampMs last = drawable(facts.largest_timestamp < 0 ? now : facts.largest_timestamp);
  const auto time_of = [&](const LeaderFacts::Found& found) {
    return found.timestamp < 0 ? last : std::min(drawable(found.timestamp), last);
  };
  std::vector<Stretch> stretches{
      {{facts.start, facts.end}, facts.found.empty() ? last : time_of(facts.found.front()), last}};
  for (size_t i = 1; i < std::min(times.size(), facts.found.size()); ++i) {
    const LeaderFacts::Found& found = facts.found[i];
    Stretch& before = stretches.back();
    if (found.offset <= before.offsets.from || found.offset >= facts.end) continue;
    before.offsets.until = found.offset;
    before.to_time = std::clamp(times[i] - 1, before.from_time, last);
    stretches.push_back({{found.offset, facts.end}, time_of(found), last});
  }
  for (Stretch& one : stretches)
    one.bytes =
        static_cast<double>(facts.size_bytes) * count_of(one.offsets) / count_of({facts.start, facts.end});
  return stretches;
}

PartitionRecords records_in_archive(const archive::SegmentListing& stored, archive::OffsetRange expected,
                                    const std::vector<archive::OffsetRange>& skipped) {
  const archive::PartitionFindings found = archive::examine(stored, expected);
  archive::Timeline counting = archive::Timeline::of(stored);
  counting.drop_before(counting.deleted_until());
  PartitionRecords records;
  records.archived_bytes = found.bytes;
  double listed_offsets = 0, listed_bytes = 0;
  for (const auto& [object, from, until] : counting.pieces()) {
    const double bytes =
        static_cast<double>(object.size) * count_of({from, until}) / count_of({object.first, object.next});
    records.archived.push_back({{from, until},
                                drawable(object.earliest),
                                drawable(std::max(object.earliest, object.latest)),
                                bytes});
    listed_offsets += count_of({from, until});
    listed_bytes += bytes;
  }
  std::vector<archive::OffsetRange> holes;
  std::ranges::merge(found.gaps, found.accepted_gaps, std::back_inserter(holes));
  for (const archive::OffsetRange& hole : holes) {
    if (std::ranges::none_of(skipped, [&](const archive::OffsetRange& one) { return overlap(one, hole); })) {
      records.gaps.push_back(hole);
    } else if (!records.archived.empty()) {
      Stretch guess = between_neighbours(hole, records, 0);
      guess.bytes = listed_bytes / listed_offsets * count_of(hole);
      records.archived_bytes += static_cast<uint64_t>(std::min(guess.bytes, 1e18));
      records.archived.insert(stretch_from(records.archived, hole.from), guess);
    }
  }
  return records;
}

std::vector<TimestampMs> times_to_look_up(const TopicRecords& records, size_t most) {
  std::vector<TimestampMs> times{0};
  BucketGrid logs{TopicRecords{}};
  for (const auto& [index, partition] : records) logs.cover(partition.disk);
  if (logs.empty() || most < 2) return times;
  const BucketGrid grid(records);
  const size_t first = grid.index_of(logs.from), borders = grid.index_of(logs.to) - first;
  const size_t step = borders / most + 1;
  for (size_t i = step; i <= borders; i += step) times.push_back(grid.begin_of(first + i));
  return times;
}

bool lay_out_timeline(const TopicRecords& records, TopicTimeline& timeline) {
  const BucketGrid grid(records);
  if (!grid.empty()) {
    timeline.from_time = grid.from;
    timeline.to_time = grid.to;
  }
  BucketSums sums(grid);
  bool is_exact = true;
  for (const auto& [index, partition] : records) {
    sums.add(partition);
    timeline.archived_bytes =
        capped_sum(timeline.archived_bytes, static_cast<int64_t>(partition.archived_bytes));
    std::vector<Stretch> gaps;
    gaps.reserve(partition.gaps.size());
    for (const archive::OffsetRange& gap : partition.gaps)
      gaps.push_back(between_neighbours(gap, partition, timeline.from_time.value_or(timeline.now)));
    auto& spans = timeline.partitions.emplace_back(PartitionTimeline{index, {}}).spans;
    is_exact &= add_spans(SpanKind::kArchived, partition.archived, spans);
    is_exact &= add_spans(SpanKind::kDisk, partition.disk, spans);
    is_exact &= add_spans(SpanKind::kWaiting, waiting_of(partition), spans);
    is_exact &= add_spans(SpanKind::kGap, gaps, spans);
  }
  timeline.buckets = sums.buckets();
  return is_exact;
}

}  // namespace tributary::ops
