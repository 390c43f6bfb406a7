#include "coordinators/shared_view.h"
#include "partitions/partition_service.h"

#include <unistd.h>

#include <filesystem>

#include "coordinators/shard_coordinators.h"
#include "tributary/base/assert.h"
#include "tributary/base/countdown.h"
#include "tributary/base/mutex.h"

namespace tributary::broker {

// Collects the results of the shards in one round.
struct SharedView::Round {
  explicit Round(size_t shards) : left(shards) {}
  Mutex mutex;
  Countdown left GUARDED_BY(mutex);
  Status outcome GUARDED_BY(mutex);
};

namespace {

// Returns the number of the newest view, and deletes the directories of older views, which were damaged.
int keep_last(const std::string& directory) {
  std::error_code error;
  int last = 0;
  for (const auto& entry : std::filesystem::directory_iterator(directory, error))
    last = std::max(last, std::atoi(entry.path().filename().c_str()));
  for (int old = 1; old < last; ++old)
    std::filesystem::remove_all(fmt::format("{}/{}", directory, old), error);
  return std::max(last, 1);
}

}  // namespace

SharedView::SharedView(PartitionService& partitions, const CoordinatorKind& kind, std::string directory)
    : partitions_(partitions), node_(partitions.node), kind_(kind), directory_(std::move(directory)) {}

Status SharedView::check_directory() const {
  std::error_code error;
  std::filesystem::create_directories(directory_, error);
  if (!error && ::access(directory_.c_str(), W_OK | X_OK) != 0) error = {errno, std::generic_category()};
  if (!error) return {};
  return tributary::fail(Errc::kInvalidArgument,
                         fmt::format("cannot write to {}, where {}s are cached: {}; set state.dir to a "
                                     "directory that the broker can write to",
                                     directory_, kind_.subject, error.message()));
}

Status SharedView::give_up() const {
  std::error_code error;
  std::filesystem::create_directory(directory_of(keep_last(directory_) + 1), error);
  if (!error) return {};
  return tributary::fail(Errc::kIo, fmt::format("cannot create a new cache of {}s in {}: {}; free some space "
                                                "there, or set state.dir to another directory",
                                                kind_.subject, directory_, error.message()));
}

std::string SharedView::fault() const {
  const Lock lock(fault_mutex_);
  return fault_;
}

void SharedView::note_outcome(const Status& outcome) {
  const Lock lock(fault_mutex_);
  fault_ = outcome ? "" : outcome.error().message;
}

std::string SharedView::directory_of(int number) const { return fmt::format("{}/{}", directory_, number); }

Result<ViewPtr> SharedView::open() {
  const Lock lock(mutex_);
  if (view_) return view_;
  number_ = keep_last(directory_);
  auto opened = kind_.open_view(directory_of(number_), options_);
  note_outcome(opened ? Status{} : tl::unexpected(opened.error()));
  if (!opened) return opened;
  view_ = std::move(*opened);
  if (!view_->reset_reason().empty())
    spdlog::warn("rebuilding the {} view in {}: {}", kind_.name, directory_, view_->reset_reason());
  return view_;
}

ViewPtr SharedView::opened() const {
  const Lock lock(mutex_);
  return view_;
}

SharedView::Claim& SharedView::claim_of(int32_t partition) {
  const Lock lock(mutex_);
  return claims_[partition];
}

void SharedView::claim(int32_t partition, Claimant by, const std::function<void()>& work) {
  Claim& claimed = claim_of(partition);
  const Lock lock(claimed.mutex);
  claimed.by = std::max(claimed.by, by);
  if (claimed.by == by) work();
}

void SharedView::enter(int32_t partition, Claimant by, const std::function<void()>& work) {
  Claim& claimed = claim_of(partition);
  const Lock lock(claimed.mutex);
  if (claimed.by == by) work();
}

bool SharedView::note_applied(const coordinator::View& view) {
  changed_.store(true, std::memory_order_relaxed);
  return view.unflushed_bytes() >= options_.write_buffer_bytes;
}

void SharedView::note_failure(const Error& error) {
  if (error.code != Errc::kCorruption || damaged_.exchange(true)) return;
  spdlog::error("the {} view in {} is corrupt, rebuilding it: {}", kind_.name, directory_, error.message);
  changed_.store(true);
  flush_soon();
}

// ---- rounds

void SharedView::flush_soon() {
  if (!changed_.load(std::memory_order_relaxed)) return;
  round_wanted_.store(true);
  begin_wanted_round();
}

void SharedView::begin_wanted_round() {
  if (!round_wanted_.load() || in_round_.exchange(true)) return;
  round_wanted_.store(false);
  hold_all();
}

void SharedView::hold_all() {
  auto round = std::make_shared<Round>(node_.shards.size());
  for (auto& shard : node_.shards) {
    shard->post([this, round, &shard = *shard] {
      coordinators_of(shard, kind_.topic)->hold([this, round](const Status& synced) {
        const Lock lock(round->mutex);
        if (!synced && round->outcome) round->outcome = synced;
        if (round->left.finish_one()) all_held(round->outcome);
      });
    });
  }
}

void SharedView::all_held(const Status& synced) {
  net::post(node_.disk_pool, [this, synced] {
    if (damaged_.load()) return end_round(replace(), RoundEnd::kReplaced);
    if (!synced) return end_round(synced, RoundEnd::kFlushed);
    changed_.store(false);
    end_round(opened()->flush(), RoundEnd::kFlushed);
  });
}

// The old view is destroyed when its last user releases it. The next start deletes its files.
Status SharedView::replace() {
  const Lock lock(mutex_);
  TRIBUTARY_ASSERT(in_round_.load(), "the shards still apply changes to the old view");
  TRIBUTARY_ASSIGN(view_, kind_.open_view(directory_of(number_ + 1), options_));
  ++number_;
  damaged_.store(false);
  replacements.add();
  return {};
}

void SharedView::end_round(const Status& outcome, RoundEnd end) {
  TRIBUTARY_ASSERT(in_round_.load());
  const bool replaced = end == RoundEnd::kReplaced && outcome;
  note_outcome(outcome);
  if (!replaced) flushes.add();
  if (!outcome) {
    failed_flushes.add();
    changed_.store(true);
    if (node_.storage_log.allow(node_.clock.monotonic_ns()))
      spdlog::error("cannot flush the {} view to disk: {}", kind_.name, outcome.error().message);
  }
  for (auto& shard : node_.shards) {
    shard->post([&hosts = *coordinators_of(*shard, kind_.topic), replaced, flushed = outcome.has_value()] {
      replaced ? hosts.reload() : hosts.resume(flushed);
    });
  }
  in_round_.store(false);  // last: each shard must get the end of this round before the next hold
  begin_wanted_round();
}

Status SharedView::finish() {
  for (auto& shard : node_.shards) coordinators_of(*shard, kind_.topic)->apply_rest();
  const ViewPtr view = opened();
  return view == nullptr ? Status{} : view->flush();
}

}  // namespace tributary::broker
