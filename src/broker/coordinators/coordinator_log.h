// Connects a coordinator to its partition: records are written to the log and from there to the view, and
// state is read from the view. Lives on the partition's shard; CoordinatorHost creates it.
#pragma once
#include <deque>
#include <memory>
#include <vector>

#include "coordinators/view_feed.h"
#include "shard/shard.h"
#include "tributary/coordinator/environment.h"
#include "tributary/wire/control_record.h"
#include "tributary/wire/record_batch.h"

namespace tributary::broker {

class CoordinatorLog final : public replica::AppendObserver,
                             public std::enable_shared_from_this<CoordinatorLog> {
 public:
  using AppendDone = coordinator::Environment::AppendDone;

  CoordinatorLog(Shard& shard, replica::Partition& partition, ViewFeed& feed, SharedView& view)
      : shard_(shard), partition_(&partition), feed_(feed), view_(view) {}

  Shard& shard() const { return shard_; }
  const replica::Partition& partition() const { return *partition_; }

  void append(std::vector<coordinator::Record> records, const wire::BatchOptions& options, AppendDone done);
  void append_marker(const wire::EndTxnMarker& marker, AppendDone done);

  // Runs `question(view, partition)` on the pool, and passes its Result to `done` on the shard.
  template <typename View, typename Question, typename Done>
  void read(Question question, Done done) {
    using Found = std::invoke_result_t<Question, View&, int32_t>;
    feed_.ask([self = shared_from_this(), index = partition_->name().partition,
               question = std::move(question),
               done = std::move(done)](const Result<coordinator::View*>& view) -> ViewAnswer {
      auto found = std::make_shared<Found>(view ? question(static_cast<View&>(**view), index)
                                                : tl::unexpected(view.error()));
      if (!*found) self->view_.note_failure(found->error());
      return [self, done, found] {
        if (self->coordinated_) done(std::move(*found));
      };
    });
  }

  // The coordinator no longer exists, so no more callbacks are called.
  void leave_coordinator();
  // The partition no longer exists either.
  void detach() { partition_ = nullptr; }

 private:
  struct Append {
    std::vector<coordinator::Record> records;  // empty: the view reads the batch from the log
    std::vector<uint8_t> batch;                // until it is written
    AppendDone done;
    std::optional<wire::ErrorCode> outcome;
    storage::AppendInfo info;
  };

  void stage(Append append, TimestampMs now);
  void on_append_done(uint32_t slot, wire::ErrorCode error, const storage::AppendInfo& info) override;
  void end(uint32_t slot, wire::ErrorCode error, const storage::AppendInfo& info);
  void tell_in_order();

  Shard& shard_;
  replica::Partition* partition_;
  ViewFeed& feed_;
  SharedView& view_;
  std::deque<Append> appends_;  // not reported yet, oldest first
  uint32_t first_slot_ = 0;     // of appends_.front()
  bool coordinated_ = true;
};

class ShardTimer final : public coordinator::Timer {
 public:
  explicit ShardTimer(net::TimerQueue::Handle handle) : handle_(std::move(handle)) {}

 private:
  net::TimerQueue::Handle handle_;
};

// Implements what the environments of all coordinators have in common.
template <typename Interface>
class LogEnvironment : public Interface {
 public:
  LogEnvironment(CoordinatorLog& log, wire::Codec codec) : log_(log), shard_(log.shard()), codec_(codec) {}

  TimestampMs wall_ms() const final { return shard_.node().clock.wall_ms(); }
  int64_t monotonic_ms() const final { return shard_.now_ns() / 1'000'000; }
  void append(std::vector<coordinator::Record> records, CoordinatorLog::AppendDone done) final {
    log_.append(std::move(records), {.codec = codec_}, std::move(done));
  }
  std::unique_ptr<coordinator::Timer> after(std::chrono::milliseconds delay,
                                            std::function<void()> action) final {
    return std::make_unique<ShardTimer>(shard_.timers().after(delay, std::move(action)));
  }

 protected:
  CoordinatorLog& log_;
  Shard& shard_;
  const wire::Codec codec_;
};

}  // namespace tributary::broker
