// Blocks of producer ids that brokers get from the controller.
#pragma once
#include "tributary/base/random.h"
#include "tributary/control/image.h"

namespace tributary::control {

inline constexpr int32_t kProducerIdBlock = 1000;

// A new cluster begins at random. Logs that are restored into it remember the producers of the cluster that
// wrote them, which may have had the same cluster id. If a new producer got the id of one of those, its first
// records would be taken for duplicates.
inline int64_t next_producer_ids(const Image& image, Random& random) {
  constexpr uint64_t kRange = uint64_t{1} << 51;
  if (image.next_producer_id() > 0) return image.next_producer_id();
  return static_cast<int64_t>(random.below(kRange / kProducerIdBlock)) * kProducerIdBlock;
}

}  // namespace tributary::control
