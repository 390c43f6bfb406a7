// A partition over a log in memory, who waits at it, and the shard it stands on.
#pragma once
#include <gmock/gmock.h>

#include <deque>
#include <functional>

#include "tributary/replica/partition.h"
#include "tributary/storage/memory_file_system.h"
#include "unit/storage/log_support.h"

namespace tributary::replica::test {

using storage::AppendInfo;
using storage::test::BatchSpec;
using storage::test::kNow;
using wire::ErrorCode;

struct Answer {
  uint32_t slot;
  ErrorCode error;
  Offset first_offset;
  bool operator==(const Answer&) const = default;
};

inline void PrintTo(const Answer& answer, std::ostream* out) {
  *out << "{slot " << answer.slot << ", " << static_cast<int>(answer.error) << ", offset "
       << answer.first_offset << "}";
}

class Recorder final : public AppendObserver {
 public:
  void on_append_done(uint32_t slot, ErrorCode error, const AppendInfo& info) override {
    answers.push_back({slot, error, info.first_offset});
  }
  std::vector<Answer> answers;
};

class Watcher final : public ProgressObserver {
 public:
  explicit Watcher(Partition& partition, bool at_log_end = false) {
    hook_.observer = this;
    hook_.at_log_end = at_log_end;
    hook_.seen_bytes = partition.bytes_for(hook_);
    partition.add_hook(hook_);
  }
  void on_progress(Partition& partition, ProgressHook& hook) override {
    ++calls;
    gained += partition.bytes_for(hook) - hook.seen_bytes;
    hook.seen_bytes = partition.bytes_for(hook);
    abandoned = partition.abandoned();
    if (when_told) when_told();
  }
  std::function<void()> when_told;
  int calls = 0;
  uint64_t gained = 0;
  bool abandoned = false;

 private:
  ProgressHook hook_;
};

inline constexpr NodeId kSelf{1}, kSecond{2}, kThird{3};

class Environment final : public ReplicaEnvironment {
 public:
  NodeId self() const override { return kSelf; }
  int64_t now_ms() const override { return now; }
  int64_t max_lag_ms() const override { return 30'000; }
  std::optional<int64_t> active_epoch(NodeId broker) const override { return raw(broker) * 10; }
  void propose_isr(Partition&, const IsrProposal& proposal) override { proposals.push_back(proposal); }
  int64_t now = 1000;
  std::vector<IsrProposal> proposals;
};

class PartitionFixture : public testing::Test {
 protected:
  void open_without_role(storage::LogConfig config = {}) {
    ASSERT_TRUE(fs_.create_directories("/logs"));
    auto log = storage::test::open_log(storage::test::options_for(fs_, config));
    partition_ = std::make_unique<Partition>(Uuid{}, std::move(log), 0, environment_);
  }
  // It leads, alone.
  void open(storage::LogConfig config = {}, LeaderEpoch epoch = LeaderEpoch{3}) {
    open_without_role(config);
    ASSERT_TRUE(partition_->lead({{kSelf}, {kSelf}, epoch, 0}));
  }
  void open_synced() {
    storage::LogConfig config;
    config.flush_messages = 1;
    open(config);
  }
  ErrorCode append(uint32_t slot, Acks acks, BatchSpec spec = {}) {
    batches_.push_back(storage::test::make_batch(spec));
    const auto accepted = partition_->append(batches_.back(), acks, kNow, recorder_, slot);
    return accepted ? ErrorCode::kNone : accepted.error().code;
  }
  // Or one that fails so.
  void sync(const Status& failure = {}) {
    auto ticket = partition_->begin_sync(kNow);
    ASSERT_TRUE(ticket);
    partition_->sync_finished(*ticket, failure ? ticket->run() : failure);
  }
  std::vector<Answer> answers() { return std::exchange(recorder_->answers, {}); }

  storage::MemoryFileSystem fs_;
  Environment environment_;
  std::unique_ptr<Partition> partition_;
  std::shared_ptr<Recorder> recorder_ = std::make_shared<Recorder>();
  std::deque<std::vector<uint8_t>> batches_;
};

}  // namespace tributary::replica::test
