#include "transactions/producer_ids.h"

#include "tributary/base/crc32c.h"

namespace tributary::broker {

ProducerIds::ProducerIds(ControllerAccess& controller, std::string_view cluster_id, const Uuid& directory_id)
    : controller_(controller),
      base_((int64_t{crc32c(as_bytes(cluster_id))} << 20) +
            (int64_t{crc32c(directory_id.bytes) >> 12} << 32)) {}

// The ids are below 2^53, so that JSON parsers do not round them.
int64_t ProducerIds::id_of(int64_t number) const {
  constexpr int64_t kRange = int64_t{1} << 52;
  return kRange + (base_ + number) % kRange;
}

void ProducerIds::next(Done done) {
  waiting_.push_back(std::move(done));
  serve_waiting();
}

void ProducerIds::serve_waiting() {
  while (!waiting_.empty() && !blocks_.empty()) {
    const int64_t id = id_of(blocks_.front().first++);
    if (--blocks_.front().size <= 0) blocks_.pop_front();
    const Done done = std::move(waiting_.front());
    waiting_.pop_front();
    done(id);
  }
  stock_up();
}

void ProducerIds::stock_up() {
  constexpr int32_t kLeastInStock = 500;
  const bool has_enough = blocks_.size() > 1 || (!blocks_.empty() && blocks_.front().size >= kLeastInStock);
  if (has_enough || std::exchange(is_asking_, true)) return;
  controller_.allocate_producer_ids([this](const Result<ProducerIdBlock>& block) { take(block); });
}

void ProducerIds::take(const Result<ProducerIdBlock>& block) {
  is_asking_ = false;
  if (block) {
    blocks_.push_back(*block);
    return serve_waiting();
  }
  for (const Done& done : std::exchange(waiting_, {})) done(tl::unexpected(block.error()));
}

}  // namespace tributary::broker
