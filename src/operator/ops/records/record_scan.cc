#include "records/record_scan.h"

#include <algorithm>
#include <queue>

#include "tributary/base/assert.h"
#include "tributary/ops/batches.h"
#include "tributary/wire/inflated.h"

namespace tributary::ops {
namespace {

// Fetches begin small, because a page without a filter needs little. They stay short, so that the leader's
// shard soon serves others again.
constexpr int32_t kFirstFetchBytes = 32 << 10, kMostFetchBytes = 512 << 10;
constexpr size_t kMostPageBytes = 4 << 20;
constexpr Offset kLongestStride = Offset{1} << 50;

}  // namespace

RecordScan::RecordScan(const SearchOptions& options, const link::Filter* filter,
                       const std::vector<ScanRange>& ranges, const link::TimeSpan& times,
                       schema::Catalog* catalog)
    : options_(options), filter_(filter), times_(times), schemas_{catalog, options.topic} {
  for (const ScanRange& range : ranges) {
    TRIBUTARY_ASSERT(range.is_known() && range.from <= range.until, "a range of a scan is not valid");
    parts_.push_back({.range = range, .max_bytes = kFirstFetchBytes, .stride = options.limit});
  }
}

std::vector<ScanRange> RecordScan::ranges() const {
  std::vector<ScanRange> ranges;
  ranges.reserve(parts_.size());
  for (const Part& part : parts_) ranges.push_back(part.range);
  return ranges;
}

// The highest is read first.
int64_t RecordScan::rank(const Part& part) const {
  if (!part.range.time) return INT64_MAX;
  return options_.newest_first ? *part.range.time : ~*part.range.time;
}

bool RecordScan::is_full() const {
  return has_too_many_groups_ || held_records_ >= static_cast<size_t>(options_.limit) ||
         held_bytes_ >= kMostPageBytes;
}

RecordScan::Part* RecordScan::holder_of_worst(const Part& except) {
  const auto last_time = [](const Part* part) { return part->matches.back().record.timestamp; };
  Part* worst = nullptr;
  for (Part* part : holders_) {
    if (part != &except && (worst == nullptr || is_ahead(last_time(worst), last_time(part)))) worst = part;
  }
  return worst;
}

bool RecordScan::may_improve_page(const Part& part) {
  if (!is_full()) return true;
  const Part* worst = options_.mode == SearchMode::kRecords ? holder_of_worst(part) : nullptr;
  return worst != nullptr &&
         (!part.range.time || is_ahead(*part.range.time, worst->matches.back().record.timestamp));
}

SearchResult RecordScan::run(const ScanSource& source) {
  std::priority_queue<std::pair<int64_t, Part*>> waiting;
  for (Part& part : parts_) waiting.emplace(rank(part), &part);
  bool has_failed = false, has_time = true;
  while (!waiting.empty() && has_time) {
    Part& part = *waiting.top().second;
    waiting.pop();
    if (part.is_closed || part.range.from == part.range.until || !may_improve_page(part)) continue;
    const Status read = options_.newest_first ? read_backwards(part, source) : read_forwards(part, source);
    if (!read) {
      unscanned_.push_back(
          {part.range.partition, part.range.from, part.range.until, read.error().message, true});
      part.is_closed = has_failed = true;
    }
    part.max_bytes = std::min(part.max_bytes * 2, kMostFetchBytes);
    waiting.emplace(rank(part), &part);
    has_time = source.has_time();
  }
  SearchResult result;
  for (const Part& part : parts_) {
    result.counts.records += part.counts.records;
    result.counts.bytes += part.counts.bytes;
    result.counts.matched += part.counts.matched;
    result.counts.unparsable.add(part.counts.unparsable);
  }
  if (std::ranges::any_of(parts_, [](const Part& part) { return part.range.from < part.range.until; })) {
    const bool only_failed_are_left = has_failed && std::ranges::all_of(parts_, [](const Part& part) {
                                        return part.is_closed || part.range.from == part.range.until;
                                      });
    result.stopped = is_full() ? ScanStop::kLimit : only_failed_are_left ? ScanStop::kError : ScanStop::kTime;
  }
  result.records = merged_records();
  result.dead_letters = dead_letters_.take();
  result.unscanned = std::move(unscanned_);
  return result;
}

// One fetch of compressed batches can hold many gigabytes.
bool RecordScan::must_pause(const ScanSource& source) {
  constexpr size_t kBytesBetweenChecks = 64 << 20;
  if (read_since_check_ < kBytesBetweenChecks) return false;
  read_since_check_ = 0;
  return !source.has_time();
}

Status RecordScan::read_forwards(Part& part, const ScanSource& source) {
  ScanRange& range = part.range;
  TRIBUTARY_ASSIGN(const Chunk chunk, source.fetch(range.partition, range.from, part.max_bytes));
  const Offset next = std::min(chunk.next, range.until);
  if (!chunk.missing.empty()) leave_out(range.partition, range.from, next, chunk.missing);
  for (const wire::BatchView& batch : chunk.batches) {
    TRIBUTARY_TRY(scan_batch(part, batch, range.from));
    if (part.is_closed || must_pause(source)) return {};
  }
  range.from = std::max(range.from, next);
  return {};
}

// A fetch reads forwards, so it has to begin a stride before the end of the range, and reach that end.
Status RecordScan::read_backwards(Part& part, const ScanSource& source) {
  ScanRange& range = part.range;
  Offset from = std::max(range.from, range.until - part.stride);
  TRIBUTARY_ASSIGN(const Chunk chunk, source.fetch(range.partition, from, part.max_bytes));
  if (chunk.next <= from) return {};
  // The next stride should fill four fifths of a fetch.
  const double fits = chunk.bytes == 0
                          ? static_cast<double>(kLongestStride)
                          : 0.8 * std::min(part.max_bytes * 2, kMostFetchBytes) *
                                static_cast<double>(chunk.next - from) / static_cast<double>(chunk.bytes);
  const auto stride = static_cast<Offset>(std::clamp(fits, 1.0, static_cast<double>(kLongestStride)));
  if (chunk.next < range.until) {
    part.stride = std::min(stride, range.until - chunk.next);
    return {};
  }
  part.stride = std::min(stride, part.stride * 16);
  if (!chunk.missing.empty()) leave_out(range.partition, from, range.until, chunk.missing);
  if (!chunk.batches.empty()) from = std::clamp(chunk.batches.front().base_offset(), range.from, from);
  for (auto batch = chunk.batches.rbegin(); batch != chunk.batches.rend(); ++batch) {
    TRIBUTARY_TRY(scan_batch(part, *batch, from));
    if (part.is_closed || must_pause(source)) return {};
  }
  range.until = from;
  return {};
}

// Moves the range past the batch, or to the first record for which there is no room.
Status RecordScan::scan_batch(Part& part, const wire::BatchView& batch, Offset from) {
  if (batch.base_offset() >= part.range.until) return {};
  TRIBUTARY_ASSIGN(const auto inflated, wire::Inflated::of(batch, {kInflatedLimit}));
  const ByteView plain = inflated.bytes();
  read_since_check_ += plain.size();
  wire::RecordIterator records(plain, batch.record_count());
  views_.clear();
  while (const auto view = records.next()) {
    const Offset offset = batch.base_offset() + view->offset_delta;
    if (offset >= from && offset < part.range.until) views_.push_back(*view);
  }
  if (!records.at_end())
    return fail(Errc::kCorruption, fmt::format("the batch at offset {} is malformed", batch.base_offset()));
  if (options_.newest_first) std::ranges::reverse(views_);
  for (const wire::RecordView& view : views_) {
    const Offset offset = batch.base_offset() + view.offset_delta;
    const TimestampMs timestamp = wire::timestamp_of(batch, view);
    const link::FilteredRecord filtered{&view, timestamp, part.range.partition, offset, plain, schemas_};
    const link::Verdict verdict = !times_.contains(timestamp) ? link::Verdict::kDrop
                                  : filter_ == nullptr        ? link::Verdict::kKeep
                                                              : filter_->evaluate(filtered, scratch_);
    if (verdict == link::Verdict::kUndecided) return tl::unexpected(scratch_.why_undecided());
    if (verdict == link::Verdict::kKeep && !take(part, view, offset, timestamp)) {
      stand_at(part, offset, timestamp);
      return {};
    }
    ++part.counts.records;
    part.counts.bytes += static_cast<uint64_t>(view.size);
    part.counts.matched += verdict == link::Verdict::kKeep;
    if (verdict == link::Verdict::kUnparsable) part.counts.unparsable.add(filtered);
    part.range.time = timestamp;
    (options_.newest_first ? part.range.until : part.range.from) =
        options_.newest_first ? offset : offset + 1;
  }
  return {};
}

// Returns false if the record has to wait for the next call.
bool RecordScan::take(Part& part, const wire::RecordView& view, Offset offset, TimestampMs timestamp) {
  if (options_.mode == SearchMode::kCount) return true;
  if (options_.mode == SearchMode::kDeadLetters) {
    has_too_many_groups_ = !dead_letters_.add(view, part.range.partition, offset, timestamp);
    return !has_too_many_groups_;
  }
  if (!make_room(part, timestamp)) return false;
  const Extent extent = options_.mode == SearchMode::kWhole ? Extent::kWhole : Extent::kPreview;
  Record record = copy_record(view, extent);
  decode_record(view, extent, schemas_.topic, schemas_.catalog, record);
  if (extent == Extent::kPreview) record.dead_letter = as_dead_letter(view);
  record.partition = part.range.partition;
  record.offset = offset;
  record.timestamp = timestamp;
  ++held_records_;
  held_bytes_ += record.memory();
  part.matches.push_back({std::move(record), part.counts});
  holders_.insert(&part);
  return true;
}

bool RecordScan::make_room(const Part& part, TimestampMs timestamp) {
  while (is_full()) {
    Part* other = options_.mode == SearchMode::kRecords ? holder_of_worst(part) : nullptr;
    if (other == nullptr || !is_ahead(timestamp, other->matches.back().record.timestamp)) return false;
    const Match& worst = other->matches.back();
    stand_at(*other, worst.record.offset, worst.record.timestamp);
    other->counts = worst.before;
    --held_records_;
    held_bytes_ -= worst.record.memory();
    other->matches.pop_back();
    if (other->matches.empty()) holders_.erase(other);
  }
  return true;
}

// The next call begins with this record.
void RecordScan::stand_at(Part& part, Offset offset, TimestampMs timestamp) const {
  (options_.newest_first ? part.range.until : part.range.from) = options_.newest_first ? offset + 1 : offset;
  part.range.time = timestamp;
  part.is_closed = true;
}

void RecordScan::leave_out(int32_t partition, Offset from, Offset until, const std::string& reason) {
  const auto last =
      std::ranges::find(unscanned_.rbegin(), unscanned_.rend(), partition, &Unscanned::partition);
  if (last == unscanned_.rend() || last->reason != reason || (last->until != from && last->from != until))
    return unscanned_.push_back({partition, from, until, reason});
  last->from = std::min(last->from, from);
  last->until = std::max(last->until, until);
}

// The records of a partition keep their order, whatever their timestamps are.
std::vector<Record> RecordScan::merged_records() {
  using Head = std::pair<Part*, size_t>;
  const auto comes_later = [&](const Head& a, const Head& b) {
    const TimestampMs first = a.first->matches[a.second].record.timestamp,
                      second = b.first->matches[b.second].record.timestamp;
    return first == second ? a.first > b.first : is_ahead(second, first);
  };
  std::priority_queue<Head, std::vector<Head>, decltype(comes_later)> heads(comes_later);
  for (Part* part : holders_) heads.emplace(part, 0);
  std::vector<Record> records;
  while (!heads.empty()) {
    const auto [part, index] = heads.top();
    heads.pop();
    records.push_back(std::move(part->matches[index].record));
    if (index + 1 < part->matches.size()) heads.emplace(part, index + 1);
  }
  return records;
}

}  // namespace tributary::ops
