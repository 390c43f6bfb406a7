// A partition of __share_group_state in memory, and the surroundings of its coordinator. The test ends turns,
// appends and timers.
#pragma once
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "tributary/share/coordinator.h"
#include "tributary/share/coordinator_records.h"

namespace tributary::share::samples {

class StateLog final : public CoordinatorEnvironment {
 public:
  TimestampMs wall_ms() const override { return now_ms_; }
  int64_t monotonic_ms() const override { return now_ms_; }
  void append(std::vector<coordinator::Record> batch, AppendDone done) override {
    EXPECT_TRUE(under_way.empty());
    size_t bytes = 0;
    for (const auto& [key, value] : batch) bytes += key.size() + (value ? value->size() : 0);
    EXPECT_LE(bytes, batch_bytes);
    under_way = std::move(batch);
    done_ = std::move(done);
  }
  std::unique_ptr<coordinator::Timer> after(std::chrono::milliseconds delay,
                                            std::function<void()> action) override {
    const Timers::key_type key{now_ms_ + delay.count(), ++next_timer_};
    timers_.emplace(key, std::move(action));
    return std::make_unique<Alarm>(timers_, key);
  }
  void at_end_of_turn(std::function<void()> action) override { due_.push_back(std::move(action)); }
  bool has_partition(const Uuid& topic, int32_t partition) const override {
    return !is_deleted(topic) && partition < 1000;
  }
  bool is_deleted(const Uuid& topic) const override { return deleted.contains(topic); }
  Offset log_start() const override { return start; }
  Offset high_watermark() const override { return std::ssize(records); }
  size_t max_batch_bytes() const override { return batch_bytes; }
  void prune(Offset before) override { start = std::max(start, before); }

  void end_turn() {
    for (const auto& action : std::exchange(due_, {})) action();
  }
  void end_append(wire::ErrorCode error = wire::ErrorCode::kNone, bool is_stored = true) {
    if (is_stored) records.insert(records.end(), under_way.begin(), under_way.end());
    under_way.clear();
    if (const AppendDone done = std::exchange(done_, nullptr)) done(error);
  }
  void settle() {
    while (!due_.empty() || done_) {
      end_turn();
      end_append();
    }
  }
  void pass(std::chrono::milliseconds time) {
    now_ms_ += time.count();
    while (!timers_.empty() && timers_.begin()->first.first <= now_ms_)
      timers_.extract(timers_.begin()).mapped()();
  }
  bool has_timers() const { return !timers_.empty(); }

  StateRecord last() const { return parse_record(records.back().key, records.back().value).value(); }
  // What the next coordinator would find.
  std::map<Key, StoredState> replayed() const {
    std::map<Key, std::optional<StoredState>> all;
    for (const auto& [key, value] : std::span(records).subspan(static_cast<size_t>(start)))
      apply_record(all[parse_key(key).value()], parse_record(key, value).value());
    std::map<Key, StoredState> existing;
    for (const auto& [key, stored] : all) {
      if (stored) existing.emplace(key, *stored);
    }
    return existing;
  }

  std::vector<coordinator::Record> records, under_way;
  Offset start = 0;
  size_t batch_bytes = 1 << 20;
  std::set<Uuid> deleted;

 private:
  using Timers = std::map<std::pair<int64_t, int>, std::function<void()>>;
  struct Alarm final : coordinator::Timer {
    Alarm(Timers& all, Timers::key_type own) : timers(all), key(std::move(own)) {}
    ~Alarm() override { timers.erase(key); }
    Timers& timers;
    Timers::key_type key;
  };

  int64_t now_ms_ = 1'000;
  int next_timer_ = 0;
  Timers timers_;
  std::vector<std::function<void()>> due_;
  AppendDone done_;
};

}  // namespace tributary::share::samples
