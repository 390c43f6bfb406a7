#include "api/producer_ids.h"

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
  if (block_.size > 0) {
    --block_.size;
    return done(id_of(block_.first++));
  }
  waiting_.push_back(std::move(done));
  if (waiting_.size() > 1) return;
  controller_.allocate_producer_ids([this](Result<ProducerIdBlock> block) { take(std::move(block)); });
}

void ProducerIds::take(Result<ProducerIdBlock> block) {
  if (block) block_ = *block;
  for (auto waiting = std::exchange(waiting_, {}); Done & one : waiting) {
    if (block) {
      next(std::move(one));
    } else {
      one(tl::unexpected(block.error()));
    }
  }
}

}  // namespace tributary::broker
