#include "coordinators/coordinator_host.h"

#include "partitions/partition_manager.h"
#include "shard/shard.h"
#include "tributary/base/assert.h"
#include "tributary/base/backoff.h"

namespace tributary::broker {

using wire::ErrorCode;

namespace {

constexpr auto kLongestWait = std::chrono::seconds(1);
constexpr std::chrono::milliseconds kFirstRetry{100};
constexpr std::chrono::milliseconds kLongestRetry{10'000};
constexpr std::string_view kCleanerCheckpoint = "cleaner-offset-checkpoint";

Status taken_over() { return fail(Errc::kNotFound, "another coordinator has taken over the partition"); }

// Runs on the pool. If the checkpoint cannot be read, the whole log may have been cleaned.
Offset cleaned_to(const PartitionService& partitions, const storage::TopicPartition& name,
                  const std::string& log_directory) {
  for (const auto& directory : partitions.manager->directories()) {
    if (directory->partition_path(name) != log_directory) continue;
    const auto checkpoint = directory->read_checkpoint(kCleanerCheckpoint);
    if (!checkpoint) return INT64_MAX;
    const auto found = checkpoint->find(name);
    return found == checkpoint->end() ? 0 : found->second;
  }
  return INT64_MAX;
}

}  // namespace

// The result of look(), which runs on the pool.
struct CoordinatorHost::Found {
  Status view;
  std::optional<coordinator::ViewPosition> position;
  Offset cleaned_to = 0;
};

CoordinatorHost::CoordinatorHost(Shard& shard, replica::Partition& partition, SharedView& view,
                                 LoadProbe& probe)
    : shard_(shard),
      probe_(probe),
      partition_(&partition),
      view_(view),
      index_(partition.name().partition),
      feed_(std::make_shared<ViewFeed>(shard, partition, view)),
      log_(std::make_shared<CoordinatorLog>(shard, partition, *feed_, view)) {}

// ---- loading

void CoordinatorHost::load() {
  TRIBUTARY_ASSERT(state_ != State::kActive && partition_ != nullptr);
  state_ = State::kLoading;
  began_ns_ = shard_.now_ns();
  timer_ = shard_.timers().after(kLongestWait, [this] {
    waited_long_ = true;
    answer_waiting();
  });
  tail_end_ = partition_->log().end_offset();
  look_once_visible();
}

void CoordinatorHost::on_progress(replica::Partition& partition, replica::ProgressHook& hook) {
  if (partition.high_watermark() < tail_end_) return;
  hook.unlink();
  shard_.schedule([self = shared_from_this()] {
    if (self->partition_ != nullptr) self->look_once_visible();
  });
}

void CoordinatorHost::look_once_visible() {
  if (partition_->high_watermark() < tail_end_) {
    tail_hook_.observer = this;
    if (!tail_hook_.is_linked()) partition_->add_hook(tail_hook_);
    return;
  }
  const LogName log{partition_->name(), partition_->log().directory()};
  net::post(shard_.node().disk_pool, [self = shared_from_this(), log] {
    auto found = std::make_shared<Found>(self->look(log));
    self->shard_.post([self, found] {
      if (self->partition_ != nullptr) self->check(*found);
    });
  });
}

// On the pool.
CoordinatorHost::Found CoordinatorHost::look(const LogName& log) const {
  Found found{.view = taken_over(), .position = {}};
  view_.claim(index_, feed_->claimant(), [&] {
    const auto view = view_.open();
    found.view = view.map([](const ViewPtr&) {});
    if (view)
      found = {{}, (*view)->position(index_), cleaned_to(view_.partitions(), log.name, log.directory)};
  });
  return found;
}

void CoordinatorHost::check(const Found& found) {
  TRIBUTARY_ASSERT(partition_->high_watermark() >= tail_end_,
                   "records of the previous leader may still be committed");
  if (!found.view) return fail(found.view.error());
  const storage::Log& log = partition_->log();
  const auto end_of_epoch = [&](LeaderEpoch asked) { return log.end_offset_for_epoch(asked).end_offset; };
  const coordinator::LogState state{.topic_id = partition_->topic_id(),
                                    .start = log.start_offset(),
                                    .end = log.end_offset(),
                                    .cleaned_to = found.cleaned_to,
                                    .end_of_epoch = end_of_epoch};
  const std::optional<std::string> fault =
      found.position ? coordinator::view_fault(*found.position, state) : "there was none";
  if (!fault) return bring_up(found.position->applied);
  const bool empty = log.start_offset() == log.end_offset();
  if (found.position || !empty) rebuilt_because_ = *fault;
  make_anew(log.start_offset() - 1);
}

void CoordinatorHost::make_anew(Offset before_all) {
  net::post(shard_.node().disk_pool, [self = shared_from_this(), before_all] {
    const Status dropped = self->drop_view();
    self->shard_.post([self, dropped, before_all] {
      if (self->partition_ == nullptr) return;
      if (!dropped) return self->fail(dropped.error());
      self->bring_up(before_all);
    });
  });
}

// On the pool.
Status CoordinatorHost::drop_view() const {
  Status dropped = taken_over();
  view_.enter(index_, feed_->claimant(), [&] {
    dropped = view_.open().and_then([&](const ViewPtr& view) { return view->drop(index_); });
  });
  return dropped;
}

void CoordinatorHost::bring_up(Offset applied) {
  feed_->start(applied, [this](const Status& status) { came_up(status); });
}

void CoordinatorHost::came_up(const Status& status) {
  // A follower copies what its leader has compacted, and the checkpoint of its own cleaner does not show
  // that.
  if (!status && status.error().code == Errc::kOutOfRange) {
    rebuilt_because_ = status.error().message;
    return make_anew(partition_->log().start_offset() - 1);
  }
  if (!status) return fail(status.error());
  read_active();
}

void CoordinatorHost::read_active() {
  log_->read<coordinator::View>([](coordinator::View& view, int32_t index) { return view.active_ids(index); },
                                [this](const auto& active_ids) { start(active_ids); });
}

void CoordinatorHost::start(const Result<std::vector<std::string>>& active_ids) {
  TRIBUTARY_ASSERT(state_ != State::kActive, "two coordinators would run");
  if (!active_ids) return fail(active_ids.error());
  timer_.cancel();
  retry_after_ = {};
  state_ = State::kActive;
  start_coordinator(*active_ids);
  probe_.active.add(1);
  say_loaded();
  answer_waiting();
}

void CoordinatorHost::say_loaded() const {
  const int64_t took_ms = (shard_.now_ns() - began_ns_) / 1'000'000;
  const ReplayCount& replayed = feed_->replayed();
  probe_.loads.add_unshared();
  probe_.load_ms.record_unshared(static_cast<uint64_t>(took_ms));
  probe_.records.add_unshared(replayed.records);
  probe_.unusable.add_unshared(replayed.unusable);
  if (!rebuilt_because_.empty()) probe_.rebuilds.add_unshared();
  const bool notable = replayed.records > 0 || !rebuilt_because_.empty();
  spdlog::log(notable ? spdlog::level::info : spdlog::level::debug,
              "loaded {}-{} in {} ms, read {} records from the log{}{}", view_.kind().topic, index_, took_ms,
              replayed.records, rebuilt_because_.empty() ? "" : ", rebuilt the view: ", rebuilt_because_);
  if (replayed.unusable > 0) {
    spdlog::warn("{}-{}: skipped {} corrupt or unsupported records, the first at {}", view_.kind().topic,
                 index_, replayed.unusable, replayed.first_fault);
  }
}

void CoordinatorHost::fail(const Error& error) {
  if (shard_.node().storage_log.allow(shard_.now_ns()))
    spdlog::error("cannot load {}-{}, will retry: {}", view_.kind().topic, index_, error.message);
  probe_.failed.add_unshared();
  state_ = State::kFailed;
  answer_waiting();
  retry_after_ = next_pause(retry_after_, kFirstRetry, kLongestRetry);
  timer_ = shard_.timers().after(retry_after_, [this] { load(); });
}

void CoordinatorHost::when_loaded(Loaded loaded) {
  if (state_ == State::kActive) return loaded(ErrorCode::kNone);
  if (state_ != State::kLoading) return loaded(ErrorCode::kNotCoordinator);
  if (waited_long_) return loaded(ErrorCode::kCoordinatorLoadInProgress);
  waiting_.push_back(std::move(loaded));
}

void CoordinatorHost::answer_waiting() {
  for (Loaded& loaded : std::exchange(waiting_, {})) when_loaded(std::move(loaded));
  check_invariants();
}

void CoordinatorHost::check_invariants() const {
  TRIBUTARY_ASSERT(waiting_.empty() || (state_ == State::kLoading && !waited_long_),
                   "a request would wait for ever");
  TRIBUTARY_ASSERT(partition_ != nullptr || state_ == State::kEnded);
}

// ---- its end

void CoordinatorHost::end_coordinator() {
  timer_.cancel();
  if (std::exchange(state_, State::kEnded) == State::kActive) probe_.active.add(-1);
  log_->leave_coordinator();
  destroy_coordinator();
  answer_waiting();
}

void CoordinatorHost::detach() {
  end_coordinator();
  feed_->detach();
  log_->detach();
  tail_hook_.unlink();
  partition_ = nullptr;
}

void CoordinatorHost::hold(std::function<void(const Status&)> done) {
  feed_->hold([self = shared_from_this(), done = std::move(done)] {
    if (self->partition_ == nullptr) return done({});
    self->shard_.sync_up_to(*self->partition_, self->feed_->applied() + 1, [done](const Status& synced) {
      const bool given_up = !synced && synced.error().code == Errc::kNotFound;
      done(given_up ? Status{} : synced);
    });
  });
}

}  // namespace tributary::broker
