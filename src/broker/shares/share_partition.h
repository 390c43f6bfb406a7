// One partition for one share group, on the shard that leads it. It gives a share::Window what that needs:
// its stored state, records, a timer for locks, and dead letters. Callbacks never run within the call that
// got them.
#pragma once
#include "shares/share_read.h"

namespace tributary::broker {

class ShardShares;

class SharePartition final : public replica::ProgressObserver,
                             public std::enable_shared_from_this<SharePartition> {
 public:
  SharePartition(ShardShares& owner, replica::Partition& partition, std::string group);
  const share::Key& key() const { return key_; }
  const std::optional<share::Window>& window() const { return window_; }  // empty while it is loading
  void load();
  // Removes it from its owner, and tells all who wait.
  void end(wire::ErrorCode error);

  struct Room {
    size_t most_bytes = 0;
    size_t least_bytes = 0;  // it acquires nothing while the partition has fewer
    bool takes_larger_batch = false;
  };
  struct Taken {
    wire::ErrorCode error = wire::ErrorCode::kNone;
    std::vector<share::Acquired> acquired = {};
    net::BufferPtr buffer = nullptr;
    ByteView records = {};
    size_t bytes_there = 0;     // if they were fewer than least_bytes
    bool met_suspects = false;  // as in share::Acquisition
  };
  // Never waits. What has to be loaded first wakes a waiter when it is there.
  Taken take(const share::Wish& wish, const Room& room);
  bool has_records() const { return deliverable().has_value(); }

  // Only one waiter is woken at a time. It has to call take() or pass_on(), unless it gets an error.
  class Waiter {
   public:
    virtual ~Waiter() = default;
    virtual void wake(std::shared_ptr<Waiter> self, Shard& here, size_t slot, wire::ErrorCode error) = 0;
  };
  void wait(share::Holder holder, std::weak_ptr<Waiter> waiter, size_t slot);
  void pass_on();

  // `stored` gets kNone when the coordinator has the new state.
  using Stored = std::function<void(const share::Refusal&)>;
  void acknowledge(share::Holder holder, std::span<const share::Ack> acks, Stored stored);
  void forget(share::Holder holder);   // the session no longer fetches here, but keeps its records
  void release(share::Holder holder);  // it has ended

 private:
  struct User {
    share::Holder holder;
    std::weak_ptr<Waiter> waiter = {};
    size_t slot = 0;
  };

  // share_partition.cc
  template <typename Method>
  auto if_alive(Method method) {
    return [weak = weak_from_this(), method](auto&&... arguments) {
      const auto self = weak.lock();
      if (self && self->partition_ != nullptr)
        std::invoke(method, *self, std::forward<decltype(arguments)>(arguments)...);
    };
  }
  Shard& shard() const;
  share::Terms terms() const;
  void ask(share::Verb verb, share::State state, share::Done done);
  void loaded(const share::Outcome& outcome);
  void decide_start();
  void start_decided(const Result<Offset>& start);
  void join(share::Holder holder);
  void check_state();
  void store();
  void stored(const share::Outcome& outcome);
  bool survives(const share::Outcome& outcome, void (SharePartition::*retry)());
  void retry_later(void (SharePartition::*retry)());
  void tell(std::vector<Stored> waiting, const share::Refusal& refusal);
  void watch_locks(int64_t until_ms);
  void expire_locks();
  void write_dead_letters();
  void report_skipped();
  void dead_letters_written(const Result<std::vector<share::Failed>>& written);
  void settle();

  // share_delivery.cc
  Offset readable_end() const;
  std::optional<Offset> deliverable() const;
  Result<ShareRecords> read(Offset from, size_t bytes);
  void read_in_background(storage::ReadPlan plan, Offset from);
  void read_ended(Result<ShareRecords> records);
  void skip_to(Offset from, const Result<Offset>& start);
  void acquire(const ShareRecords& records, const share::Wish& wish, Taken& taken);
  void on_progress(replica::Partition& partition, replica::ProgressHook& hook) override;
  void wake_one();

  ShardShares& owner_;
  replica::Partition* partition_;  // null after end()
  const share::Key key_;
  int32_t state_epoch_ = 0;
  Offset stored_start_ = share::kUndecided;  // nothing is delivered before a start is stored
  std::optional<share::Window> window_;
  bool may_be_outdated_ = false;  // see join()

  std::vector<User> users_;  // the one that has waited longest comes first
  replica::ProgressHook hook_;
  bool is_waking_ = false;
  bool is_reading_ = false;
  size_t bytes_per_offset_ = 0;  // of the last read

  bool is_storing_ = false;
  std::vector<Stored> in_this_write_, in_next_write_;
  std::chrono::milliseconds state_pause_{}, letter_pause_{};
  net::TimerQueue::Handle state_retry_, letter_retry_, lock_timer_;
  int64_t lock_timer_ms_ = share::kNoLock;
  bool is_writing_letters_ = false, has_skipped_ = false;
};

}  // namespace tributary::broker
