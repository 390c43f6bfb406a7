// Prepares records that a flow could not use for its dead letter topic. Any thread.
#pragma once
#include <string>
#include <vector>

#include "tributary/link/position.h"
#include "tributary/schema/catalog.h"

namespace tributary::link {

struct DeadLetter {
  wire::RecordView record;
  std::string why;
};

// Returns batches for a produce request. Each has a moderate size, unless a single record is larger. The
// records are unchanged, with headers that say where they were and why they are here. These have Kafka
// Connect's names, and replace those of an earlier failure.
std::vector<std::vector<uint8_t>> write_dead_letters(const SourceKey& source, const wire::BatchView& batch,
                                                     const std::vector<DeadLetter>& letters);

}  // namespace tributary::link
