#include "partitions/cleaner_pass.h"

#include "partitions/partition_manager.h"
#include "shard/shard.h"

namespace tributary::broker {

using storage::Cleaning;

namespace {

constexpr int64_t kShortestDelayNs = 1'000'000;

uint64_t bytes_moved(const storage::CleaningStats& stats) {
  return stats.map_bytes_read + stats.bytes_read + stats.bytes_written;
}

}  // namespace

CleanerPass::CleanerPass(PartitionService& service, net::WorkerPool& pool, net::IoThrottle& throttle,
                         CleanerCandidate candidate, std::unique_ptr<Cleaning> cleaning, Ended ended)
    : service_(service),
      pool_(pool),
      throttle_(throttle),
      candidate_(std::move(candidate)),
      cleaning_(std::move(cleaning)),
      ended_(std::move(ended)),
      begun_ns_(service.node.clock.monotonic_ns()) {}

void CleanerPass::start() { step_on(); }

void CleanerPass::step_on() {
  net::post(pool_, [self = shared_from_this()] { self->run(); });
}

void CleanerPass::run() {
  while (!stopping_) {
    const auto next = cleaning_->step();
    if (!next) return end(tl::unexpected<Error>(next.error()));
    if (*next == Cleaning::Next::kSwap) return swap();
    if (*next == Cleaning::Next::kDone) return end({});
    if (*next == Cleaning::Next::kCancelled) return end(fail(Errc::kBusy, "the log was truncated or closed"));
    const uint64_t moved = bytes_moved(cleaning_->stats());
    const int64_t delay_ns = throttle_.delay_ns(moved - bytes_paid_, node_.clock.monotonic_ns());
    bytes_paid_ = moved;
    if (delay_ns >= kShortestDelayNs) return wait(delay_ns);
  }
}

void CleanerPass::wait(int64_t delay_ns) {
  net::post_after(pool_, std::chrono::nanoseconds(delay_ns), [self = shared_from_this()] { self->run(); });
}

void CleanerPass::swap() {
  node_.shards[candidate_.shard]->post([self = shared_from_this()] { self->swap_here(); });
}

void CleanerPass::swap_here() {
  auto* partition =
      node_.shards[candidate_.shard]->find_partition(candidate_.topic_id, candidate_.name.partition);
  Status swapped = fail(Errc::kBusy, "this broker no longer has the partition");
  if (partition != nullptr) {
    auto removal = partition->log().swap_cleaned(*cleaning_);
    if (removal) {
      service_.manager->remove_segments(std::move(*removal), partition->log().config().file_delete_delay_ms);
      return step_on();
    }
    swapped = tl::unexpected<Error>(removal.error());
  }
  net::post(pool_, [self = shared_from_this(), swapped] { self->end(swapped); });
}

void CleanerPass::end(Status status) {
  if (!status) cleaning_->discard();
  ended_(shared_from_this(), std::move(status));
}

void CleanerPass::release(std::function<void(storage::Log&)> before, std::function<void()> then) {
  Shard& shard = *node_.shards[candidate_.shard];
  shard.post([self = shared_from_this(), &shard, before = std::move(before), then = std::move(then)] {
    if (auto* partition = shard.find_partition(self->candidate_.topic_id, self->candidate_.name.partition)) {
      before(partition->log());
      partition->log().end_cleaning(*self->cleaning_);
    }
    net::post(self->node_.control, then);
  });
}

}  // namespace tributary::broker
