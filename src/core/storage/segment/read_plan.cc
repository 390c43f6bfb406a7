#include "segment/read_plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "segment/batch_scanner.h"

namespace tributary::storage {

namespace {

constexpr size_t kReadPiece = 128 * 1024;
// Below this size, copying costs less than another call to send it.
constexpr size_t kLeastInFile = 32 * 1024;

// The kernel reads ahead by less than this, and the next fetches find those pages in its cache.
constexpr uint64_t kMostReadAhead = 16 << 20;

bool is_unchecked(const File& file, uint64_t from, uint64_t until) {
  const File::Unchecked range = file.unchecked.load(std::memory_order_relaxed);
  return std::max<uint64_t>(from, range.from) < std::min<uint64_t>(until, range.until);
}

// Returns how far the kernel may read ahead for a fetch that has to wait for this range.
uint64_t end_of_read_ahead(const File& file, uint64_t from, uint64_t until, uint64_t file_end) {
  const uint64_t ahead = std::min(until + kMostReadAhead, file_end);
  const bool leaves_disk =
      is_unchecked(file, from, until) && file.residency(ahead - 1, 1) == Residency::kCached;
  return leaves_disk ? until : ahead;
}

// One range serves all consumers of a segment, so it may include bytes that need no check.
void note_checked(const File& file, uint64_t from, uint64_t until, uint64_t ahead) {
  const auto narrow = [](uint64_t position) {
    return static_cast<uint32_t>(std::min<uint64_t>(position, UINT32_MAX));
  };
  File::Unchecked before = file.unchecked.load(std::memory_order_relaxed), after;
  do {
    after = before;
    if (from <= after.from && after.from < until) after.from = narrow(until);
    if (ahead == until) continue;
    if (after.from >= after.until) after = {narrow(until), narrow(until)};
    after = {std::min(after.from, narrow(until)), std::max(after.until, narrow(ahead))};
  } while (!file.unchecked.compare_exchange_weak(before, after, std::memory_order_relaxed));
}

// If the log has deleted the segment in the meantime, the offset is out of range.
template <typename T>
tl::unexpected<Error> gone_or(const Result<T>& result) {
  if (result.error().code != Errc::kNotFound) return tl::unexpected<Error>(result.error());
  return fail(Errc::kOutOfRange, "the segment has been deleted");
}

}  // namespace

Status ReadPlan::State::locate_in(size_t index, ReadMode mode) {
  const auto file = view.log_file(index, mode);
  if (!file) return gone_or(file);
  uint64_t from = search_from;
  if (!view.is_active(index)) {
    TRIBUTARY_ASSIGN(from, view.search_start(index, request.offset, mode));
  }
  const uint64_t end = view.end_of(index);
  auto found = find_batch(**file, from, end, request.offset, mode);
  // The index may be damaged and point into the middle of a batch. Then search without the index.
  if (!found && found.error().code == Errc::kCorruption && from > 0) {
    found = find_batch(**file, 0, end, request.offset, mode);
  }
  if (!found) return tl::unexpected<Error>(found.error());
  place = *found;
  if (!place || view.is_active(index) || place->next_offset <= view.base_of(index + 1)) return {};
  // The CRC does not cover the base offset.
  const auto error = corrupt();
  place.reset();
  return error;
}

Status ReadPlan::State::locate(ReadMode mode) {
  if (nothing || place) return {};
  for (; segment < view.segment_count() && view.base_of(segment) < bound; ++segment) {
    TRIBUTARY_TRY(locate_in(segment, mode));
    if (place) break;
    search_from = 0;
  }
  nothing = !place || place->base_offset >= bound;
  return {};
}

size_t ReadPlan::State::wanted() const {
  if (nothing) return 0;
  const uint64_t available = view.end_of(segment) - place->position;
  uint64_t size = std::min<uint64_t>(request.max_bytes, available);
  if (size < place->size) size = request.min_one_batch ? place->size : 0;
  return static_cast<size_t>(size);
}

tl::unexpected<Error> ReadPlan::State::corrupt() const {
  if (probe != nullptr) probe->corrupt_batches.add();
  return fail(Errc::kCorruption, fmt::format("corrupt batch at position {} of segment {}", place->position,
                                             view.base_of(segment)));
}

Status ReadPlan::State::check(ByteView bytes, Checked& checked, ReadMode mode) const {
  // Uncommitted batches were checked when they came. Only followers fetch them, and check them again.
  const Offset trusted_from = request.in_file && mode == ReadMode::kCached ? committed : INT64_MAX;
  while (checked.size < bytes.size()) {
    const auto batch = wire::BatchView::parse(bytes.subspan(checked.size));
    if (!batch && batch.error().code == Errc::kTooLarge) return {};  // the buffer ends within the batch
    checked.ended = batch && batch->base_offset() >= bound;
    if (checked.ended) return {};
    const Offset at_least = checked.size == 0 ? request.offset : checked.next_offset;
    const bool in_order =
        batch && (checked.size == 0 ? batch->last_offset() : batch->base_offset()) >= at_least;
    checked.ended = !in_order || (batch->base_offset() < trusted_from && !batch->crc_matches());
    if (checked.ended && checked.size > 0) return {};
    if (checked.ended) return corrupt();
    checked.size += batch->size();
    checked.next_offset = batch->next_offset();
  }
  return {};
}

// Reads piece by piece, so that the bytes are still in the CPU cache when their checksum is computed.
Result<ReadPlan::State::Checked> ReadPlan::State::read_checked(const File& file, MutableBytes buffer,
                                                               ReadMode mode) const {
  Checked checked;
  size_t got = 0;
  bool more = true;
  while (more && !checked.ended) {
    const MutableBytes piece = buffer.subspan(got, std::min(kReadPiece, buffer.size() - got));
    const auto read = file.read_at(place->position + got, piece, mode);
    if (!read && checked.size > 0) return checked;  // the next read returns the error
    if (!read) return tl::unexpected<Error>(read.error());
    got += *read;
    more = *read == piece.size() && got < buffer.size();
    TRIBUTARY_TRY(check(buffer.first(got), checked, mode));
  }
  if (checked.size > 0 || checked.ended || got == buffer.size()) return checked;
  if (mode == ReadMode::kCached) return fail(Errc::kWouldBlock, "not in the page cache");
  return fail(Errc::kCorruption, "the segment is shorter than it was");
}

Result<std::vector<AbortedTransaction>> ReadPlan::State::aborted_below(Offset upto, ReadMode mode) const {
  std::vector<AbortedTransaction> found;
  if (request.isolation != Isolation::kCommitted) return found;
  const auto entries = view.aborted(segment, request.offset, upto, mode);
  if (!entries) return gone_or(entries);
  for (const AbortedEntry& entry : *entries)
    found.push_back(
        {ProducerId{entry.producer_id}, entry.first_offset, entry.last_offset, entry.last_stable_offset});
  return found;
}

Result<BatchBoundary> ReadPlan::State::cut(ReadMode mode) const {
  BatchBoundary end;
  if (view.is_active(segment)) {
    end = active_cut;
  } else if (view.base_of(segment + 1) <= committed) {
    TRIBUTARY_ASSIGN(end, view.boundary_below(segment, place->position + wanted(), mode));
  }
  // The index may have no boundary right behind the first batch.
  const BatchBoundary first{place->position + place->size, place->next_offset};
  const bool fits = place->size <= request.max_bytes && first.offset <= committed;
  return fits && end.position < first.position ? first : end;
}

Result<BatchBoundary> ReadPlan::State::check_in_file(const File& file, const BatchBoundary& end) const {
  BatchScanner scanner(file, place->position, end.position, BatchScanner::Depth::kWhole, ReadMode::kBlocking,
                       kReadPiece);
  BatchBoundary valid{place->position, request.offset};
  while (valid.position < end.position) {
    const auto item = scanner.next();
    const bool first = valid.position == place->position;
    if (!item && item.error().code != Errc::kCorruption && first) return tl::unexpected<Error>(item.error());
    const auto batch = item ? wire::BatchView::parse((*item)->bytes) : tl::unexpected<Error>(item.error());
    const bool good = batch && batch->crc_matches();
    if (!good && first) return corrupt();
    if (!good) break;
    valid = {scanner.position(), batch->next_offset()};
  }
  return valid;
}

Result<size_t> ReadPlan::size(ReadMode mode) {
  TRIBUTARY_TRY(state_->locate(mode));
  return state_->wanted();
}

void ReadPlan::lower_max_bytes(size_t max_bytes) {
  state_->request.max_bytes = std::min(state_->request.max_bytes, max_bytes);
}

Result<ReadPlan::Outcome> ReadPlan::execute(MutableBytes buffer, ReadMode mode) {
  State& state = *state_;
  TRIBUTARY_TRY(state.locate(mode));
  Outcome outcome;
  const size_t wanted = std::min(state.wanted(), buffer.size());
  if (wanted < wire::kBatchHeaderSize) return outcome;
  const auto file = state.view.log_file(state.segment, mode);
  if (!file) return gone_or(file);
  TRIBUTARY_ASSIGN(const auto checked, state.read_checked(**file, buffer.first(wanted), mode));
  outcome.bytes = checked.size;
  outcome.next_offset = checked.next_offset;
  if (checked.size > 0) {
    TRIBUTARY_ASSIGN(outcome.aborted, state.aborted_below(std::min(checked.next_offset, state.bound), mode));
  }
  return outcome;
}

Result<std::optional<ReadPlan::FilePart>> ReadPlan::in_file(ReadMode mode) {
  const State& state = *state_;
  TRIBUTARY_TRY(state_->locate(mode));
  if (state.wanted() < kLeastInFile) return std::nullopt;
  const uint64_t from = state.place->position;
  TRIBUTARY_ASSIGN(BatchBoundary end, state.cut(mode));
  if (end.position < from + kLeastInFile) return std::nullopt;
  const auto file = state.view.log_file(state.segment, mode);
  if (!file) return gone_or(file);
  if (mode == ReadMode::kCached && is_unchecked(**file, from, end.position))
    return fail(Errc::kWouldBlock, "read from the disk, and not checked yet");
  const Residency residency = (*file)->residency(from, end.position - from);
  if (residency == Residency::kUnknown) return std::nullopt;
  if (mode == ReadMode::kBlocking) {
    const uint64_t ahead = end_of_read_ahead(**file, from, end.position, state.view.end_of(state.segment));
    TRIBUTARY_ASSIGN(end, state.check_in_file(**file, end));
    note_checked(**file, from, end.position, ahead);
  } else if (residency == Residency::kNotCached) {
    return fail(Errc::kWouldBlock, "not in the page cache");
  }
  FilePart part{*file, from, {static_cast<size_t>(end.position - from), end.offset, {}}};
  TRIBUTARY_ASSIGN(part.outcome.aborted, state.aborted_below(end.offset, mode));
  return part;
}

}  // namespace tributary::storage
