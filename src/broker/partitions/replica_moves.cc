#include "partitions/replica_moves.h"

#include "tributary/net/timer.h"

#include "partitions/log_cleaner.h"
#include "partitions/partition_manager.h"
#include "shard/shard.h"
#include "tributary/base/random.h"
#include "tributary/control/current_settings.h"

namespace tributary::broker {

using storage::FutureLog;

namespace {
constexpr size_t kPiece = 1 << 20;
constexpr std::string_view kRate = "replica.alter.log.dirs.io.max.bytes.per.second";
}  // namespace

struct ReplicaMoves::Move {
  control::TopicPtr topic;
  int32_t index;
  size_t to;
  std::string path;  // of the copy
  int64_t began_ns = 0;
  uint64_t bytes = 0;
  bool cancelled = false;
  bool finishing = false;
  std::unique_ptr<FutureLog> copy;  // the pool's while a step is under way
  Offset end_offset = 0;            // of the copy, as seen last
  uint64_t size_bytes = 0;
  std::optional<net::Timer> pause;

  Key key() const { return {topic->id, index}; }
  storage::TopicPartition name() const { return {topic->name, index}; }
};

ReplicaMoves::~ReplicaMoves() = default;

void ReplicaMoves::begin(const control::TopicPtr& topic, int32_t index, size_t to) {
  const auto under_way = moves_.find({topic->id, index});
  if (under_way != moves_.end()) {
    if (under_way->second->to == to && !under_way->second->cancelled) return;
    cancel({topic->id, index});
  }
  Random random = Random::from_system();
  const std::string name = storage::future_directory_name({topic->name, index}, Uuid::generate(random));
  resume(topic, index, to, service_.manager->directories()[to]->path() + "/" + name);
}

void ReplicaMoves::resume(const control::TopicPtr& topic, int32_t index, size_t to, std::string path) {
  auto move = std::make_shared<Move>();
  move->topic = topic;
  move->index = index;
  move->to = to;
  move->path = std::move(path);
  add(std::move(move));
}

void ReplicaMoves::add(MovePtr move) {
  spdlog::info("moving {}-{} to {}", move->topic->name, move->index,
               service_.manager->directories()[move->to]->path());
  moves_[move->key()] = move;
  end_cleaning(move->key());
  probe_.under_way.add(1);
  waiting_.push_back(std::move(move));
  start_waiting();
}

// Ends the current cleaning pass of the log. No other pass begins during the move.
void ReplicaMoves::end_cleaning(const Key& key) {
  Shard& shard = *node_.shards[node_.shard_of(key.first, key.second)];
  shard.post([&shard, key] {
    if (auto* partition = shard.find_partition(key.first, key.second)) partition->log().cancel_cleaning();
  });
}

void ReplicaMoves::start_waiting() {
  while (!stopped_ && !waiting_.empty() && active_ < service_.manager->directories().size()) {
    const MovePtr move = std::move(waiting_.front());
    waiting_.pop_front();
    if (move->cancelled) continue;
    ++active_;
    move->began_ns = node_.clock.monotonic_ns();
    open(move);
  }
}

void ReplicaMoves::open(const MovePtr& move) {
  storage::LogOptions options = service_.manager->options_of(move->topic, move->index, move->to);
  options.directory = move->path;
  net::post(node_.disk_pool, [this, move, options = std::move(options)]() mutable {
    auto opened = FutureLog::open(std::move(options));
    net::post(node_.control, [this, move, opened = std::move(opened)]() mutable {
      if (!opened) return fail(move, opened.error());
      move->copy = std::move(*opened);
      look(move);
    });
  });
}

void ReplicaMoves::look(const MovePtr& move) {
  if (stopped_) return;
  if (move->cancelled) return end(move);
  move->end_offset = move->copy->end_offset();
  move->size_bytes = move->copy->size_bytes();
  Shard& shard = *node_.shards[node_.shard_of(move->topic->id, move->index)];
  shard.post([this, &shard, move] {
    Result<FutureLog::Step> step =
        tributary::fail(Errc::kNotFound, "this broker no longer has the partition");
    if (auto* partition = shard.find_partition(move->topic->id, move->index))
      step = move->copy->next(partition->log(), kPiece);
    net::post(node_.control, [this, move, step = std::move(step)]() mutable {
      if (!step) return fail(move, step.error());
      if (move->cancelled) return end(move);
      if (step->caught_up) return finish(move);
      run(move, std::make_shared<FutureLog::Step>(std::move(*step)));
    });
  });
}

void ReplicaMoves::run(const MovePtr& move, std::shared_ptr<FutureLog::Step> step) {
  net::post(node_.disk_pool, [this, move, step = std::move(step)] {
    auto bytes = move->copy->run(*step);
    net::post(node_.control,
              [this, move, bytes = std::move(bytes)]() mutable { copied(move, std::move(bytes)); });
  });
}

void ReplicaMoves::copied(const MovePtr& move, Result<size_t> bytes) {
  if (!bytes) return fail(move, bytes.error());
  move->bytes += *bytes;
  probe_.bytes.add(*bytes);
  throttle_.set_rate(static_cast<double>(
      control::broker_number(*service_.manager->image(), *node_.values, node_.node_id, kRate)));
  const int64_t delay = *bytes == 0 ? 0 : throttle_.delay_ns(*bytes, node_.clock.monotonic_ns());
  if (delay <= 0) return look(move);
  move->pause.emplace(node_.control).after(std::chrono::nanoseconds(delay), [this, move] { look(move); });
}

void ReplicaMoves::finish(const MovePtr& move) {
  move->finishing = true;
  Random random = Random::from_system();
  storage::LogOptions options = service_.manager->options_of(move->topic, move->index, move->to);
  service_.manager->replace_log(
      move->key(), move->to,
      [this, move, options = std::move(options),
       unique = Uuid::generate(random)](storage::Log& live) mutable {
        // The copy lacks the cleaned records too, and its checkpoint must say so before the copy is opened.
        const Offset first_dirty = live.first_dirty_offset();
        options.first_dirty_offset = first_dirty;
        if (Status told = service_.cleaner->checkpoints().set(options.directory, move->name(), first_dirty);
            !told)
          return FutureLog::Promoted{tl::unexpected(std::move(told.error())), {}, true};
        return move->copy->take_place_of(live, std::move(options), unique);
      },
      [this, move](const Status& status) { finished(move, status); });
}

void ReplicaMoves::finished(const MovePtr& move, const Status& status) {
  if (!status) return fail(move, status.error());
  probe_.completed.add();
  spdlog::info("moved {}-{} to {}: copied {} bytes in {:.1f} s", move->topic->name, move->index,
               service_.manager->directories()[move->to]->path(), move->bytes,
               static_cast<double>(node_.clock.monotonic_ns() - move->began_ns) / 1e9);
  end(move);
}

void ReplicaMoves::fail(const MovePtr& move, const Error& why) {
  if (!move->cancelled) {
    probe_.failed.add();
    spdlog::error("cannot move {}-{} to {}: {}", move->topic->name, move->index,
                  service_.manager->directories()[move->to]->path(), why.message);
  }
  end(move);
}

void ReplicaMoves::end(const MovePtr& move) {
  const auto at = moves_.find(move->key());
  if (at != moves_.end() && at->second == move) {
    moves_.erase(at);
    probe_.under_way.add(-1);
  }
  remove_copy(move);
  --active_;
  start_waiting();
}

// Keeps the copy if the live log's disk has failed: it may be all that is left.
void ReplicaMoves::remove_copy(const MovePtr& move) {
  const bool stays = (move->copy && move->copy->is_the_log()) || service_.manager->is_offline(move->key());
  move->copy.reset();
  if (!stays) service_.manager->remove_directory(move->path);
}

void ReplicaMoves::cancel(const Key& key) {
  const auto at = moves_.find(key);
  if (at == moves_.end() || at->second->finishing) return;
  const MovePtr move = at->second;
  spdlog::info("cancelled the move of {}-{} to {}", move->topic->name, move->index,
               service_.manager->directories()[move->to]->path());
  move->cancelled = true;
  moves_.erase(at);
  probe_.under_way.add(-1);
  // If the move has begun, its next step ends it.
  if (move->began_ns == 0) remove_copy(move);
  if (move->pause) move->pause->hurry();
}

void ReplicaMoves::cancel_all_to(size_t directory) {
  std::vector<Key> keys;
  for (const auto& [key, move] : moves_) {
    if (move->to == directory) keys.push_back(key);
  }
  for (const Key& key : keys) cancel(key);
}

void ReplicaMoves::stop() { stopped_ = true; }

std::vector<ReplicaMoves::Shown> ReplicaMoves::list() const {
  std::vector<Shown> shown;
  shown.reserve(moves_.size());
  for (const auto& [key, move] : moves_) {
    shown.push_back({move->name(), service_.manager->directories()[move->to]->path(), move->end_offset,
                     move->size_bytes});
  }
  return shown;
}

}  // namespace tributary::broker
