// The start offset that a log's owner writes to its checkpoint.
#pragma once
#include "tributary/storage/log.h"

namespace tributary::storage {

// A log that has lost its first segments should begin before them. If its directory is lost too, only the
// checkpoint still says so.
inline Offset checkpointed_start(const Log& log) {
  const auto& loss = log.loss();
  return loss && loss->is_gap() ? std::min(loss->from, log.start_offset()) : log.start_offset();
}

}  // namespace tributary::storage
