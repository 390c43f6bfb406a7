#include "archive/archiver.h"

#include <sys/resource.h>

#include <algorithm>

#include "archive/archive_state.h"
#include "archive/hour_marker.h"
#include "archive/hourly_writer.h"
#include "shard/ask_shard.h"
#include "tributary/archive/succession.h"
#include "tributary/base/random.h"
#include "tributary/storage/stored_segment.h"

namespace tributary::broker {

namespace {
constexpr int kArchiverNiceness = 5;
constexpr std::chrono::milliseconds kFirstRest{250}, kLongestRest{60'000}, kThrottled{1'000};
}  // namespace

void Archiver::start(int threads) {
  for (int i = 0; i < threads; ++i) threads_.emplace_back([this](const std::stop_token& stop) { run(stop); });
}

void Archiver::stop() {
  for (auto& thread : threads_) thread.request_stop();
  threads_.clear();
}

void Archiver::submit(const ArchivePlace& place) {
  const std::lock_guard lock(mutex_);
  queue_.push_back(place);
  changed_.notify_one();
}

std::string Archiver::fault() const {
  const std::lock_guard lock(mutex_);
  return fault_;
}

void Archiver::run(const std::stop_token& stop) {
  ::setpriority(PRIO_PROCESS, 0, kArchiverNiceness);  // clients come first
  while (const auto place = next(stop)) {
    while (!stop.stop_requested() && throttle_.is_busy(context_.clock.monotonic_ns())) rest(stop, kThrottled);
    const Result<bool> used_store = carry_out(*place);
    if (stop.stop_requested()) return;
    if (used_store) {
      if (*used_store) note_success();
      continue;
    }
    const auto pause = note_failure(used_store.error());
    submit(*place);
    rest(stop, pause);
  }
}

std::optional<ArchivePlace> Archiver::next(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  if (!changed_.wait(lock, stop, [this] { return !queue_.empty(); })) return std::nullopt;
  const ArchivePlace place = queue_.front();
  queue_.pop_front();
  return place;
}

// Returns whether the store was asked. The error is the store's: then other partitions would fail as well.
Result<bool> Archiver::carry_out(const ArchivePlace& place) {
  const auto ask = [&place](Shard& shard) { return shard.archive().next_task(place); };
  auto task = ask_shard(*context_.shards[place.shard], ask);
  const bool lists = task && !task->records;
  if (lists) {
    TRIBUTARY_TRY(list(place, *task));
    task = ask_shard(*context_.shards[place.shard], ask);
  }
  if (!task || !task->records) return lists;
  TRIBUTARY_ASSIGN(const bool stored, store(place, *task));
  return lists || stored;
}

// Only what the log may still have: the rest needs no comparison.
Status Archiver::list(const ArchivePlace& place, const ArchiveTask& task) {
  TRIBUTARY_ASSIGN(const bool is_archived, context_.archive_state->is_archived(task));
  archive::SegmentListing stored;
  if (!is_archived) {
    TRIBUTARY_ASSIGN(stored, archive::take_over(store_, task.address, task.from, task.epochs));
    if (task.is_hourly) context_.hourly_writer->begin(place, task.address, task.from);
  }
  if (task.is_hourly && place.partition == 0) context_.hour_marker->wake();
  return ask_shard(*context_.shards[place.shard], [&](Shard& shard) {
    is_archived ? shard.archive().on_found(place, task.log_end.offset)
                : shard.archive().on_listed(place, stored.objects);
    return Status{};
  });
}

namespace {

struct Records {
  std::unique_ptr<uint8_t[]> buffer;
  ByteView bytes;
  Offset next = 0;
  std::vector<uint8_t> txn_index;  // empty if no transaction was aborted
  std::vector<uint8_t> producers;  // empty if all of them have written later records
};

// A range without batches is what compaction leaves.
Result<Records> read(ArchiveTask& task) {
  TRIBUTARY_ASSIGN(const size_t size, task.records->size(storage::ReadMode::kBlocking));
  if (size == 0) return Records{nullptr, {}, task.until, {}, {}};
  Records records{std::make_unique_for_overwrite<uint8_t[]>(size), {}, 0, {}, {}};
  const MutableBytes buffer{records.buffer.get(), size};
  TRIBUTARY_ASSIGN(const auto outcome, task.records->execute(buffer, storage::ReadMode::kBlocking));
  records.bytes = ByteView(buffer).first(outcome.bytes);
  records.next = outcome.next_offset;
  records.txn_index = storage::encode_txn_index(outcome.aborted);
  if (task.producers.empty()) return records;
  TRIBUTARY_ASSIGN(records.producers, storage::producers_before(task.producers, records.next));
  return records;
}

// Readers find the records by their own object, so it comes last.
Status put_records(archive::ObjectStore& store, const std::string& prefix,
                   const archive::SegmentObject& object, const Records& records) {
  if (!records.txn_index.empty())
    TRIBUTARY_TRY(store.put(prefix + object.txn_index_name(), records.txn_index));
  if (!records.producers.empty())
    TRIBUTARY_TRY(store.put(prefix + object.snapshot_name(), records.producers));
  return store.put(prefix + object.name(), records.bytes);
}

}  // namespace

Result<bool> Archiver::store(const ArchivePlace& place, ArchiveTask& task) {
  Shard& shard = *context_.shards[place.shard];
  const auto records = read(task);
  if (!records) {
    const Error& error = records.error();
    if (error.code != Errc::kOutOfRange && error.code != Errc::kNotFound)
      spdlog::warn("cannot read {}-{} from offset {} for the archive, trying again later: {}",
                   task.address.topic, place.partition, task.from, error.message);
    shard.post([&shard, place] { shard.archive().on_unreadable(place); });
    return false;
  }
  if (!records->bytes.empty()) {
    Random random = Random::from_system();
    TRIBUTARY_ASSIGN(auto object, archive::describe(records->bytes, task.from, records->next, random.next(),
                                                    context_.clock.wall_ms()));
    TRIBUTARY_TRY(context_.archive_state->keep_manifests(task));
    TRIBUTARY_TRY(archive::mark_epochs(store_, task.address, task.epochs));
    TRIBUTARY_TRY(put_records(store_, task.address.prefix(), object, *records));
    object.size = records->bytes.size();
    if (task.is_hourly)
      context_.hourly_writer->note(
          place, task.address, object,
          {task.complete, records->next >= task.seen_end ? task.seen : task.complete});
    stored_objects_.add();
    const size_t sent = records->bytes.size() + records->txn_index.size() + records->producers.size();
    stored_bytes_.add(sent);
    (void)throttle_.delay_ns(sent, context_.clock.monotonic_ns());
  }
  const size_t bytes = records->bytes.size();
  shard.post([&shard, place, next = records->next, bytes] { shard.archive().on_stored(place, next, bytes); });
  return bytes > 0;
}

void Archiver::note_success() {
  const std::lock_guard lock(mutex_);
  if (!fault_.empty()) spdlog::info("the archive can be written again");
  fault_.clear();
  failed_in_a_row_ = 0;
}

std::chrono::milliseconds Archiver::note_failure(const Error& error) {
  const std::lock_guard lock(mutex_);
  failures_.add();
  ++failed_in_a_row_;
  if (std::exchange(fault_, error.message) != error.message)
    spdlog::error("cannot archive records, trying again until it works: {}", fault_);
  return std::min(kFirstRest * (1 << std::min(failed_in_a_row_, 10)), kLongestRest);
}

void Archiver::rest(const std::stop_token& stop, std::chrono::milliseconds pause) {
  std::unique_lock lock(mutex_);
  std::condition_variable_any never;
  never.wait_for(lock, stop, pause, [] { return false; });
}

}  // namespace tributary::broker
