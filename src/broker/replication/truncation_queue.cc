#include "replication/truncation_queue.h"

#include "partitions/partition_manager.h"
#include "shard/shard.h"

namespace tributary::broker {

namespace {

constexpr std::chrono::seconds kPauseAfterFailure{1};

struct Truncation {
  std::pair<Uuid, int32_t> partition;
  LeaderEpoch leader_epoch;  // of the leader that has asked for it
  Offset log_end;            // when it did so
  replica::FetchAction action;
  std::optional<Status> outcome = {};  // null if it was not tried

  bool has_same_leader(const control::Image& image) const {
    const control::TopicPtr topic = image.find_topic(partition.first);
    return topic && topic->partitions[static_cast<size_t>(partition.second)].leader_epoch == leader_epoch;
  }

  void apply_to(storage::Log& log) {
    if (log.end_offset() != log_end) return;
    const auto& [topic, index] = log.name();
    outcome = log.truncate_to(action.offset);
    if (!*outcome) {
      return spdlog::error("cannot truncate {}-{} to {}, will retry: {}", topic, index, action.offset,
                           outcome->error().message);
    }
    spdlog::warn("truncated {}-{} from {} to {}, although these records were committed: {}", topic, index,
                 log_end, log.end_offset(), action.why);
  }
};

}  // namespace

void TruncationQueue::add(std::function<void()> truncation) {
  waiting_.push_back(std::move(truncation));
  if (!std::exchange(busy_, true)) run_next_after({});
}

void TruncationQueue::stop() {
  next_.cancel();
  waiting_.clear();
}

void TruncationQueue::run_next_after(std::chrono::nanoseconds pause) {
  next_ = shard_.timers().after(pause, [this] {
    busy_ = !waiting_.empty();
    if (!busy_) return;
    const auto truncation = std::move(waiting_.front());
    waiting_.pop_front();
    run_next_after({});
    truncation();
  });
}

void TruncationQueue::continue_on_disk_pool(const replica::Partition& partition,
                                            const replica::FetchAction& action,
                                            std::function<void(const Status&)> refused) {
  next_.cancel();
  const auto truncation =
      std::make_shared<Truncation>(Truncation{{partition.topic_id(), partition.name().partition},
                                              partition.leader_epoch(),
                                              partition.log().end_offset(),
                                              action});
  auto done = [this, truncation, refused = std::move(refused)] {
    shard_.post([this, outcome = truncation->outcome, refused] {
      if (!outcome) refused(fail(Errc::kBusy, "the partition is changing its leader or its directory"));
      run_next_after(outcome.value_or(Status{}) ? std::chrono::seconds{} : kPauseAfterFailure);
    });
  };
  // The control thread sees new metadata first, so the partition gets no new role before it leaves the shard.
  auto& context = shard_.context<PartitionsContext>();
  net::post(context.control, [&partitions = *context.partitions, truncation, done = std::move(done)] {
    if (!truncation->has_same_leader(*partitions.image())) return done();
    partitions.borrow_log(
        truncation->partition, [truncation](storage::Log& log) { truncation->apply_to(log); }, done);
  });
}

}  // namespace tributary::broker
