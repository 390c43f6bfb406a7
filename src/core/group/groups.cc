#include "groups.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "tributary/base/assert.h"

namespace tributary::group {

using wire::ErrorCode;

bool Group::has_open_transaction(const TopicPartitionView& partition) const {
  return std::ranges::any_of(transactional_offsets,
                             [&](const auto& open) { return open.second.contains(partition); });
}

bool Group::end_transaction(ProducerId producer, bool commit, int64_t marker_order) {
  OffsetMap& pending = transactional_offsets[producer];
  std::erase_if(pending, [&](const auto& one) {
    if (one.second.order > marker_order) return false;
    if (commit && offsets[one.first].order <= one.second.order) offsets[one.first] = one.second;
    return true;
  });
  return pending.empty() && transactional_offsets.erase(producer) > 0;
}

namespace {

constexpr int64_t kLeastPauseMs = 100;  // between two checks of all waiting requests

// Calls `finish` and the readers only once: they may have timed out before the batch is complete.
void tell(PendingAppend& append, ErrorCode error) {
  const auto finish = std::exchange(append.finish, nullptr);
  if (finish == nullptr) return;
  finish(error);
  for (const auto& reader : std::exchange(append.readers, {})) reader(error);
}

}  // namespace

Groups::Groups(const CoordinatorConfig& config, Environment& environment, CoordinatorProbe& probe)
    : config_(config), environment_(environment), probe_(probe) {}

Groups::~Groups() {
  for (const auto& [id, group] : groups_) {
    probe_.cached_groups.add(-1);
    probe_.cached_offsets.add(-static_cast<int64_t>(group->entry.offsets));
    if (group->entry.gauge != nullptr) group->entry.gauge->add(-1);
  }
}

Group* Groups::find(std::string_view id) const {
  const auto found = groups_.find(id);
  return found == groups_.end() ? nullptr : found->second.get();
}

Group& Groups::get(std::string_view id) {
  if (Group* known = find(id)) return *known;
  auto made = std::make_unique<Group>(id, environment_.wall_ms());
  Group& group = *made;
  group.entry.place = busy_.insert(busy_.end(), &group);
  groups_.emplace(group.id, std::move(made));
  probe_.cached_groups.add(1);
  return group;
}

void Groups::invalidate_offsets(Group& group) {
  if (group.knowledge == Group::Knowledge::kLoading) {
    group.load_again = true;
  } else {
    group.knowledge = Group::Knowledge::kUnknown;
  }
}

void Groups::wait(Group& group, Group::Waiter waiter, bool patient) {
  if (group.waiting.size() >= config_.max_requests_per_loading_group) {
    return waiter(group, ErrorCode::kCoordinatorLoadInProgress);
  }
  const int64_t now_ms = environment_.monotonic_ms();
  group.waiting.push_back(
      {std::move(waiter), patient ? INT64_MAX : now_ms + config_.offsets_commit_timeout_ms});
  awaiting_load_.emplace(group.id, &group);
  load(group);
  await_loads(config_.offsets_commit_timeout_ms);
  update_cache_accounting(group);
}

// Ends waits that take too long, because the view's disk may be full or hang. Usually the timer finds none.
void Groups::await_loads(int64_t delay_ms) {
  if (load_deadline_ != nullptr) return;
  load_deadline_ = environment_.after(std::chrono::milliseconds(delay_ms), [this] {
    load_deadline_ = nullptr;
    const int64_t now_ms = environment_.monotonic_ms();
    if (const int64_t next_ms = refuse_late(now_ms); next_ms < INT64_MAX)
      await_loads(std::max(next_ms - now_ms, kLeastPauseMs));
  });
}

// Refuses the requests that have waited too long. Returns the earliest deadline of the others.
int64_t Groups::refuse_late(int64_t now_ms) {
  int64_t next_ms = INT64_MAX;
  for (PendingRead& read : reads_) {
    if (!read.reader) continue;
    if (read.deadline_ms > now_ms) {
      next_ms = std::min(next_ms, read.deadline_ms);
    } else {
      std::exchange(read.reader, nullptr)(ErrorCode::kCoordinatorLoadInProgress, {});
    }
  }
  for (const auto& [id, group] : std::map(awaiting_load_)) {
    end_waits(*group, ErrorCode::kCoordinatorLoadInProgress, now_ms);
    for (const auto& one : group->waiting) next_ms = std::min(next_ms, one.deadline_ms);
  }
  return next_ms;
}

// Ends the waits whose deadline is not later than `due_ms`.
void Groups::end_waits(Group& group, ErrorCode error, int64_t due_ms) {
  for (auto waiting = std::exchange(group.waiting, {}); auto& one : waiting) {
    if (one.deadline_ms > due_ms) {
      group.waiting.push_back(std::move(one));
    } else {
      one.waiter(group, error);
    }
  }
  if (group.waiting.empty()) awaiting_load_.erase(group.id);
}

void Groups::load(Group& group) {
  if (group.knowledge != Group::Knowledge::kUnknown || group.appends_under_way > 0) return;
  group.knowledge = Group::Knowledge::kLoading;
  group.load_again = false;
  environment_.load(
      group.id, [this, alive = std::weak_ptr(alive_), &group, marked = marked_](Result<StoredGroup> stored) {
        if (!alive.expired()) loaded(group, marked, std::move(stored));
      });
}

// Returns true if a transaction with offsets in the group may have ended while it was loaded.
bool Groups::has_ended_since(uint64_t marked, const StoredGroup& stored) const {
  const auto count = static_cast<ptrdiff_t>(marked_ - marked);
  if (count > std::ssize(last_marked_)) return !stored.pending_offsets.empty();
  return std::any_of(last_marked_.end() - count, last_marked_.end(),
                     [&](ProducerId producer) { return stored.pending_offsets.contains(producer); });
}

void Groups::loaded(Group& group, uint64_t marked, Result<StoredGroup> stored) {
  if (group.load_again || (stored && has_ended_since(marked, *stored))) {
    group.knowledge = Group::Knowledge::kUnknown;
    load(group);
    return update_cache_accounting(group);
  }
  ErrorCode error = ErrorCode::kNone;
  if (stored) {
    const StoredRecords modern = take(group, std::move(*stored));
    group.knowledge = Group::Knowledge::kReady;
    on_loaded_(group, modern);
  } else {
    group.knowledge = Group::Knowledge::kUnknown;  // the next request loads it again
    error = ErrorCode::kCoordinatorNotAvailable;
  }
  end_waits(group, error, INT64_MAX);
  update_cache_accounting(group);
}

StoredRecords Groups::take(Group& group, StoredGroup&& stored) {
  const bool exists = stored.exists();
  group.offsets = std::move(stored.offsets);
  group.transactional_offsets = std::move(stored.pending_offsets);
  for (const auto& [producer, offsets] : group.transactional_offsets)
    in_transactions_[producer].insert(group.id);
  // Changes of the members since the load began are newer than the view's data, even if not yet written.
  if (group.has_members() || group.appends_under_way > 0 || group.classic.state() != GroupState::kEmpty)
    return {};
  group.drop_modern();
  group.lost_members = false;
  group.exists = exists;
  group.foreign = stored.foreign && !stored.metadata;
  group.classic =
      stored.metadata ? ClassicGroup(std::move(*stored.metadata)) : ClassicGroup(environment_.wall_ms());
  return stored.metadata ? StoredRecords() : std::move(stored.modern);
}

void Groups::append(Group& group, std::vector<Record> records, PendingAppend::Finish finish) {
  group.last_written.reset();
  if (group.journal.empty()) return append(std::move(records), {&group, false, 0, std::move(finish), {}});
  // It has just been a modern group.
  journal(group, {std::move(records)});
  when_journaled(group, std::move(finish));
}

void Groups::append_offsets(Group& group, std::vector<Record> records, PendingAppend::Finish finish,
                            const std::optional<Transaction>& transaction) {
  if (transaction) in_transactions_[transaction->producer_id].insert(group.id);
  append(std::move(records), {&group, true, 0, std::move(finish), {}}, transaction);
}

void Groups::append(std::vector<Record> records, PendingAppend append,
                    const std::optional<Transaction>& transaction) {
  if (alive_ == nullptr) return append.finish(ErrorCode::kNotCoordinator);
  append.deadline_ms = environment_.monotonic_ms() + config_.offsets_commit_timeout_ms;
  Group& group = *append.group;
  ++group.appends_under_way;
  group.newest_append = &appends_.emplace_back(std::move(append));
  await_deadline();
  auto done = [this, alive = std::weak_ptr(alive_)](ErrorCode error) {
    if (!alive.expired()) appended(error);
  };
  if (transaction) return environment_.append_in(*transaction, std::move(records), std::move(done));
  environment_.append(std::move(records), std::move(done));
}

// Usually the timer is already armed for an older batch, which becomes visible long before its deadline.
void Groups::await_deadline() {
  if (deadline_ != nullptr || given_up_ == appends_.size()) return;
  const int64_t left = appends_[given_up_].deadline_ms - environment_.monotonic_ms();
  deadline_ = environment_.after(std::chrono::milliseconds(std::max<int64_t>(left, 0)), [this] {
    deadline_ = nullptr;
    give_up_waits();
    await_deadline();
  });
}

void Groups::give_up_waits() {
  const int64_t now_ms = environment_.monotonic_ms();
  while (given_up_ < appends_.size() && appends_[given_up_].deadline_ms <= now_ms) {
    PendingAppend& late = appends_[given_up_++];
    tell(late, ErrorCode::kRequestTimedOut);
    update_cache_accounting(*late.group);
  }
}

void Groups::append_in_pieces(Group& group, std::vector<Record> records,
                              const PendingAppend::Finish& finish) {
  // Tombstones of the longest names still fit a batch of the default max.message.bytes.
  constexpr size_t kPieceBytes = 256 << 10;
  const auto first_error = std::make_shared<ErrorCode>(ErrorCode::kNone);
  for (auto from = records.begin(); from != records.end();) {
    size_t bytes = 0;
    const auto piece_end = std::find_if(from, records.end(), [&](const Record& record) {
      return (bytes += record.key.size() + (record.value ? record.value->size() : 0) + 32) > kPieceBytes;
    });
    const auto to = piece_end == from ? from + 1 : piece_end;
    const bool last = to == records.end();
    append_offsets(group, {std::make_move_iterator(from), std::make_move_iterator(to)},
                   [first_error, last, finish](ErrorCode error) {
                     if (*first_error == ErrorCode::kNone) *first_error = error;
                     if (last) finish(*first_error);
                   });
    from = to;
  }
}

void Groups::end_transaction(const wire::EndTxnMarker& marker, PendingAppend::Finish done) {
  if (alive_ == nullptr) return done(ErrorCode::kNotCoordinator);
  ++markers_appended_;
  markers_.push_back({marker.producer_id, marker.commit, next_order(), std::move(done)});
  environment_.append_marker(marker, [this, alive = std::weak_ptr(alive_)](ErrorCode error) {
    if (!alive.expired()) marked(error);
  });
}

bool Groups::is_ending(ProducerId producer) const {
  return std::ranges::find(markers_, producer, &PendingMarker::producer) != markers_.end();
}

void Groups::marked(ErrorCode error) {
  const PendingMarker marker = std::move(markers_.front());
  markers_.pop_front();
  if (error != ErrorCode::kNone) return marker.done(error);
  constexpr size_t kRemembered = 1024;
  ++marked_;
  last_marked_.push_back(marker.producer);
  if (last_marked_.size() > kRemembered) last_marked_.pop_front();
  std::set<std::string>& ids = in_transactions_[marker.producer];
  std::erase_if(ids, [&](const std::string& id) {
    Group* group = find(id);
    if (group == nullptr || !group->ready()) return true;
    const bool is_settled = group->end_transaction(marker.producer, marker.commit, marker.order);
    update_cache_accounting(*group);
    return is_settled;
  });
  if (ids.empty()) in_transactions_.erase(marker.producer);
  marker.done(error);
}

void Groups::when_visible(Group& group, PendingAppend::Finish reader) {
  if (group.appends_under_way == 0) return reader(ErrorCode::kNone);
  if (group.newest_append->finish == nullptr) return reader(ErrorCode::kRequestTimedOut);
  group.newest_append->readers.push_back(std::move(reader));
}

bool Groups::is_writing(std::string_view id) const {
  const Group* group = find(id);
  return group != nullptr && group->appends_under_way > 0;
}

void Groups::read_visible(std::string_view id, Reader reader) {
  if (reads_.size() >= config_.max_requests_per_loading_group)
    return reader(ErrorCode::kCoordinatorLoadInProgress, {});
  const int64_t now_ms = environment_.monotonic_ms();
  const auto at =
      reads_.insert(reads_.end(), {std::move(reader), now_ms + config_.offsets_commit_timeout_ms});
  await_loads(config_.offsets_commit_timeout_ms);
  environment_.load(
      std::string(id), [this, alive = std::weak_ptr(alive_), at](const Result<StoredGroup>& stored) {
        if (alive.expired()) return;
        const Reader done = std::move(at->reader);
        reads_.erase(at);
        if (!done) return;
        stored ? done(ErrorCode::kNone, *stored) : done(ErrorCode::kCoordinatorNotAvailable, {});
      });
}

void Groups::appended(ErrorCode error) {
  PendingAppend append = std::move(appends_.front());
  appends_.pop_front();
  if (given_up_ > 0) --given_up_;
  Group& group = *append.group;
  --group.appends_under_way;
  const bool loads = group.knowledge == Group::Knowledge::kLoading;
  if (loads || (error != ErrorCode::kNone && append.of_offsets)) invalidate_offsets(group);
  tell(append, error);
  if (!group.waiting.empty() || group.lost_members) load(group);
  update_cache_accounting(group);
}

void Groups::abandon() {
  alive_.reset();
  deadline_.reset();
  load_deadline_.reset();
  given_up_ = 0;
  for (PendingAppend& append : std::exchange(appends_, {})) tell(append, ErrorCode::kNotCoordinator);
  for (const PendingMarker& marker : std::exchange(markers_, {})) marker.done(ErrorCode::kNotCoordinator);
  for (const PendingRead& read : std::exchange(reads_, {})) {
    if (read.reader) read.reader(ErrorCode::kNotCoordinator, {});
  }
  for_each([this](Group& group) { end_waits(group, ErrorCode::kNotCoordinator, INT64_MAX); });
}

void Groups::for_each(const std::function<void(Group&)>& visit) const {
  for (const auto& [id, group] : groups_) visit(*group);
}

void Groups::update_cache_accounting(Group& group) {
  account(group);
  std::list<Group*>& from = group.entry.idle_weight > 0 ? idle_ : busy_;
  idle_weight_ -= group.entry.idle_weight;
  group.entry.idle_weight = group.idle() ? group.offsets.size() + 1 : 0;
  idle_weight_ += group.entry.idle_weight;
  std::list<Group*>& to = group.entry.idle_weight > 0 ? idle_ : busy_;
  to.splice(to.begin(), from, group.entry.place);
  evict();
}

void Groups::account(Group& group) {
  if (Gauge* gauge = gauge_of(group); gauge != group.entry.gauge) {
    if (group.entry.gauge != nullptr) group.entry.gauge->add(-1);
    if (gauge != nullptr) gauge->add(1);
    group.entry.gauge = gauge;
  }
  if (group.offsets.size() != group.entry.offsets) {
    probe_.cached_offsets.add(static_cast<int64_t>(group.offsets.size()) -
                              static_cast<int64_t>(group.entry.offsets));
    group.entry.offsets = group.offsets.size();
  }
}

Gauge* Groups::gauge_of(const Group& group) {
  if (group.modern) return &probe_.of(group.type()).groups[static_cast<size_t>(group.modern->state())];
  if (!group.is_classic()) return nullptr;
  switch (group.classic.state()) {
    case GroupState::kEmpty:
      return &probe_.empty;
    case GroupState::kPreparingRebalance:
      return &probe_.preparing_rebalance;
    case GroupState::kCompletingRebalance:
      return &probe_.completing_rebalance;
    case GroupState::kStable:
      return &probe_.stable;
  }
  return nullptr;
}

// The group that was used last stays, however large it is. Otherwise each request would load it again.
void Groups::evict() {
  while (idle_weight_ > config_.max_cached_offsets && idle_.size() > 1) {
    Group& group = *idle_.back();
    TRIBUTARY_ASSERT(group.idle());
    idle_.pop_back();
    idle_weight_ -= group.entry.idle_weight;
    probe_.evicted_groups.add_unshared();
    probe_.cached_groups.add(-1);
    probe_.cached_offsets.add(-static_cast<int64_t>(group.entry.offsets));
    if (group.entry.gauge != nullptr) group.entry.gauge->add(-1);
    groups_.erase(groups_.find(std::string_view(group.id)));
  }
}

}  // namespace tributary::group
