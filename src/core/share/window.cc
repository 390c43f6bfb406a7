#include "tributary/share/window.h"

#include <algorithm>

#include "tributary/base/assert.h"

namespace tributary::share {
namespace {

int32_t clamped_size(int64_t records) { return static_cast<int32_t>(std::min<int64_t>(records, INT32_MAX)); }

// Members may acknowledge such offsets, since they are told of markers.
bool was_skipped(const auto& range) { return range.state == RecordState::kArchived && range.deliveries == 0; }

}  // namespace

// One fetch of one member. Its steps return false when it must not go on to later offsets.
class Window::Acquirer {
 public:
  Acquirer(Window& window, const Wish& wish, const Terms& terms)
      : window_(window), wish_(wish), terms_(terms), left_(wish.records), is_exact_(wish.is_exact) {}

  bool take(Offset first, Offset last) {
    return left_ > 0 && take_again(first, last) && take_new(std::max(first, window_.end()), last);
  }
  Acquisition result() && { return {std::move(acquired_), is_throttled_ || is_held_back_}; }

 private:
  bool take_again(Offset first, Offset last) {
    std::vector<Range>& ranges = window_.ranges_;
    for (size_t at = window_.index_of(first); at < ranges.size() && ranges[at].first <= last; ++at) {
      if (ranges[at].state != RecordState::kAvailable) continue;
      if (!admits(ranges[at])) return false;
      const Offset from = std::max(first, ranges[at].first);
      const Offset to = limited(from, std::min(last, ranges[at].last));
      Range& range = window_.isolate(from, to).front();
      lock(range);
      note(range, !acquired_.empty() && range.origin == last_origin_);
      if (is_exact_ && left_ == 0) return false;
      at = window_.index_of(to);
    }
    return true;
  }

  // From half the limit on, each attempt has half as many records, and the last one has one. So a record that
  // kills its consumer does not take its neighbours along.
  bool admits(const Range& range) {
    const int32_t threshold = std::max(2, (terms_.delivery_limit + 1) / 2);
    const bool is_last = terms_.delivery_limit > 2 && range.deliveries >= terms_.delivery_limit - 1;
    if (is_throttled_) return !is_last && range.origin == last_origin_;
    if (range.deliveries < threshold) return true;
    is_held_back_ = acquired_.empty() && wish_.has_others;
    if (!acquired_.empty() || wish_.has_others) return false;
    const int64_t part =
        is_last ? 1 : std::max(1, range.origin_size >> std::min(range.deliveries - threshold + 1, 31));
    left_ = is_exact_ ? std::min(left_, part) : part;
    is_exact_ = is_throttled_ = true;
    return true;
  }

  bool take_new(Offset first, Offset last) {
    if (first > last) return true;
    const int64_t room = terms_.most_locks - (first - window_.start_);
    if (is_throttled_ || room <= 0) return false;
    Range range{.first = first, .last = limited(first, is_exact_ ? std::min(last, first + room - 1) : last)};
    lock(range);
    Range* open = open_range(first);
    range.origin = open != nullptr ? open->origin : first;
    note(range, open != nullptr);
    if (open == nullptr) open = &window_.ranges_.emplace_back(range);
    open->last = range.last;
    open->origin_size = clamped_size(open->size());
    has_new_ = true;
    return range.last == last;
  }

  // Returns the range of this acquisition to which new records at `first` belong, if any.
  Range* open_range(Offset first) {
    if (!has_new_ || acquired_.back().last + 1 != first) return nullptr;
    Range& last = window_.ranges_.back();
    return wish_.is_exact || last.size() < wish_.batch_size ? &last : nullptr;
  }

  Offset limited(Offset first, Offset last) const {
    return is_exact_ ? std::min(last, first + left_ - 1) : last;
  }

  void lock(Range& range) const {
    range.state = RecordState::kAcquired;
    range.holder = wish_.holder;
    range.locked_until_ms = terms_.locked_until_ms;
    if (range.deliveries < INT16_MAX) ++range.deliveries;
  }

  void note(const Range& range, bool may_continue) {
    left_ -= range.size();
    last_origin_ = range.origin;
    if (may_continue && acquired_.back().last + 1 == range.first &&
        acquired_.back().deliveries == range.deliveries) {
      acquired_.back().last = range.last;
    } else {
      acquired_.push_back({range.first, range.last, range.deliveries});
    }
  }

  Window& window_;
  const Wish& wish_;
  const Terms& terms_;
  int64_t left_;
  bool is_exact_;
  bool is_throttled_ = false, is_held_back_ = false;
  bool has_new_ = false;
  Offset last_origin_ = 0;
  std::vector<Acquired> acquired_;
};

Window::Window(const State& stored) : start_(stored.start) {
  TRIBUTARY_ASSERT(start_ >= 0);
  const auto add = [&](Range range) {
    range.origin = range.first;
    range.origin_size = clamped_size(range.size());
    ranges_.push_back(range);
  };
  for (const StateBatch& batch : stored.batches) {
    if (batch.last < std::max(end(), batch.first) || batch.last == INT64_MAX) continue;
    if (batch.first > end()) add({.first = end(), .last = batch.first - 1});
    const bool is_over = batch.state >= RecordState::kAcknowledged && batch.state <= RecordState::kArchived;
    add({.first = end(),
         .last = batch.last,
         .state = is_over ? batch.state : RecordState::kAvailable,
         .deliveries = std::max<int16_t>(batch.deliveries, 0)});
  }
  tidy();
}

InFlight Window::in_flight() const {
  InFlight sum;
  for (const Range& range : ranges_) {
    if (range.is_finished()) continue;
    if (range.state == RecordState::kAcquired) sum.locked += range.size();
    if (range.state == RecordState::kArchiving) sum.awaiting_dead_letter += range.size();
    if (range.state == RecordState::kAvailable && range.deliveries > 0)
      sum.awaiting_redelivery += range.size();
    if (range.deliveries <= sum.most_deliveries) continue;
    sum.most_deliveries = range.deliveries;
    sum.most_delivered = range.first;
  }
  return sum;
}

std::optional<Offset> Window::next_offset(const Terms& terms) const {
  const auto available = std::ranges::find(ranges_, RecordState::kAvailable, &Range::state);
  if (available != ranges_.end()) return available->first;
  return end() - start_ < terms.most_locks ? std::optional(end()) : std::nullopt;
}

Acquisition Window::acquire(Offset from, std::span<const LogBatch> batches, const Wish& wish,
                            const Terms& terms) {
  TRIBUTARY_ASSERT(from <= end(), "records before {} would be skipped", from);
  Acquirer acquisition(*this, wish, terms);
  for (const LogBatch& batch : batches) {
    if (batch.last < from) continue;
    if (const Offset last_gone = batch.is_void ? batch.last : batch.first - 1; last_gone >= from)
      skip(from, last_gone);
    if (!batch.is_void && !acquisition.take(std::max(from, batch.first), batch.last)) break;
    from = batch.last + 1;
  }
  tidy();
  return std::move(acquisition).result();
}

void Window::skip(Offset first, Offset last) {
  TRIBUTARY_ASSERT(first <= end() && first <= last);
  if (last >= end()) ranges_.push_back({.first = end(), .last = last});
  for (Range& range : isolate(first, last)) {
    if (range.state == RecordState::kAvailable) change(range, RecordState::kArchived);
  }
  advance_start();
}

tl::expected<void, Refusal> Window::check(Holder holder, const Ack& ack) const {
  const auto refuse = [](wire::ErrorCode code, std::string_view why) {
    return tl::unexpected(Refusal{code, why});
  };
  if (ack.last < start_) return {};
  if (ack.last >= end())
    return refuse(ranges_.empty() ? wire::ErrorCode::kInvalidRecordState : wire::ErrorCode::kInvalidRequest,
                  "The acknowledged offsets have not been acquired.");
  for (size_t at = index_of(ack.first); at < ranges_.size() && ranges_[at].first <= ack.last; ++at) {
    if (was_skipped(ranges_[at])) continue;
    if (ranges_[at].state != RecordState::kAcquired || ranges_[at].holder != holder)
      return refuse(wire::ErrorCode::kInvalidRecordState,
                    "The member does not hold the record: the record was already acknowledged, or its lock "
                    "has expired. See share.record.lock.duration.ms.");
  }
  return {};
}

tl::expected<void, Refusal> Window::acknowledge(Holder holder, std::span<const Ack> acks,
                                                const Terms& terms) {
  for (const Ack& ack : acks) {
    if (auto checked = check(holder, ack); !checked) return checked;
  }
  for (const Ack& ack : acks) {
    for (Range& range : isolate(ack.first, ack.last)) apply(range, ack.type, terms);
  }
  tidy();
  return {};
}

void Window::apply(Range& range, AckType type, const Terms& terms) {
  if (was_skipped(range)) return;
  TRIBUTARY_ASSERT(range.state == RecordState::kAcquired, "acknowledgements overlap");
  switch (type) {
    case AckType::kGap:
      return change(range, RecordState::kArchived);
    case AckType::kAccept:
      return change(range, RecordState::kAcknowledged);
    case AckType::kRelease:
      return give_back(range, terms);
    case AckType::kReject:
      range.is_rejected = true;
      return change(range, terms.has_dead_letters ? RecordState::kArchiving : RecordState::kArchived);
    case AckType::kRenew:
      range.locked_until_ms = terms.locked_until_ms;
  }
}

void Window::give_back(Range& range, const Terms& terms) {
  if (!terms.has_dead_letters && range.deliveries >= terms.delivery_limit && first_given_up_ < 0)
    first_given_up_ = range.first;
  const RecordState exhausted = terms.has_dead_letters ? RecordState::kArchiving : RecordState::kArchived;
  change(range, range.deliveries < terms.delivery_limit ? RecordState::kAvailable : exhausted);
}

template <typename Predicate>
int64_t Window::give_back_if(const Terms& terms, Predicate is_meant) {
  int64_t records = 0;
  for (Range& range : ranges_) {
    if (range.state != RecordState::kAcquired || !is_meant(range)) continue;
    records += range.size();
    give_back(range, terms);
  }
  tidy();
  return records;
}

int64_t Window::release(Holder holder, const Terms& terms) {
  return give_back_if(terms, [&](const Range& range) { return range.holder == holder; });
}

int64_t Window::expire_locks(int64_t now_ms, const Terms& terms) {
  return give_back_if(terms, [&](const Range& range) { return range.locked_until_ms <= now_ms; });
}

int64_t Window::next_expiry_ms() const {
  int64_t earliest = kNoLock;
  for (const Range& range : ranges_) earliest = std::min(earliest, range.locked_until_ms);
  return earliest;
}

std::vector<Failed> Window::awaiting_dead_letters() const {
  std::vector<Failed> failed;
  for (const Range& range : ranges_) {
    if (range.state == RecordState::kArchiving && !range.is_changed)
      failed.push_back({range.first, range.last, range.deliveries, range.is_rejected});
  }
  return failed;
}

void Window::archive(Offset first, Offset last) {
  for (Range& range : isolate(first, last)) {
    TRIBUTARY_ASSERT(range.state == RecordState::kArchiving);
    change(range, RecordState::kArchived);
  }
  advance_start();
}

// A delivery that is under way is not stored.
State Window::take_changes() {
  State changes{.start = start_};
  int64_t finished = 0;
  for (Range& range : ranges_) {
    if (range.is_finished()) finished += range.size();
    if (!std::exchange(range.is_changed, false)) continue;
    const bool is_held = range.state == RecordState::kAcquired;
    changes.batches.push_back({range.first, range.last, is_held ? RecordState::kAvailable : range.state,
                               static_cast<int16_t>(range.deliveries - is_held)});
  }
  changes.finished = clamped_size(finished);
  has_changes_ = false;
  tidy();
  return changes;
}

void Window::restore_changes() {
  for (Range& range : ranges_) range.is_changed = true;
  has_changes_ = true;
}

size_t Window::index_of(Offset offset) const {
  return static_cast<size_t>(std::ranges::lower_bound(ranges_, offset, {}, &Range::last) - ranges_.begin());
}

// Returns the index of the first range from `offset` on.
size_t Window::split_at(Offset offset) {
  const size_t at = index_of(offset);
  if (at == ranges_.size() || ranges_[at].first >= offset) return at;
  Range upper = ranges_[at];
  upper.first = offset;
  ranges_[at].last = offset - 1;
  ranges_.insert(ranges_.begin() + static_cast<ptrdiff_t>(at) + 1, upper);
  return at + 1;
}

std::span<Window::Range> Window::isolate(Offset first, Offset last) {
  const size_t begin = split_at(first), behind = split_at(last + 1);
  return std::span(ranges_).subspan(begin, behind - begin);
}

void Window::change(Range& range, RecordState state) {
  range.state = state;
  range.holder = {};
  range.locked_until_ms = kNoLock;
  range.is_changed = has_changes_ = true;
}

// Of two stored states the one with more deliveries wins. So a finished range keeps the highest count.
bool Window::Range::absorb(const Range& next) {
  const auto kind = [](const Range& range) {
    return std::tie(range.is_changed, range.is_rejected, range.deliveries, range.origin, range.holder,
                    range.locked_until_ms);
  };
  if (state != next.state || was_skipped(*this) != was_skipped(next) ||
      (!is_finished() && kind(*this) != kind(next)))
    return false;
  last = next.last;
  is_changed |= next.is_changed;
  deliveries = std::max(deliveries, next.deliveries);
  return true;
}

void Window::advance_start() {
  const auto unfinished = std::ranges::find_if_not(ranges_, &Range::is_finished);
  if (unfinished == ranges_.begin()) return;
  start_ = std::prev(unfinished)->last + 1;
  ranges_.erase(ranges_.begin(), unfinished);
  has_changes_ = true;
}

void Window::tidy() {
  constexpr size_t kKeptWhenIdle = 8;
  advance_start();
  size_t kept = 0;
  for (const Range& range : ranges_) {
    if (kept == 0 || !ranges_[kept - 1].absorb(range)) ranges_[kept++] = range;
  }
  ranges_.resize(kept);
  if (kept == 0 && ranges_.capacity() > kKeptWhenIdle) ranges_.shrink_to_fit();
}

void Window::check_invariants() const {
  TRIBUTARY_ASSERT(ranges_.empty() || !ranges_.front().is_finished());
  Offset next = start_;
  for (const Range& range : ranges_) {
    TRIBUTARY_ASSERT(range.first == next && range.last >= range.first);
    TRIBUTARY_ASSERT((range.state == RecordState::kAcquired) == (range.locked_until_ms != kNoLock));
    TRIBUTARY_ASSERT(has_changes_ || !range.is_changed);
    next = range.last + 1;
  }
}

}  // namespace tributary::share
