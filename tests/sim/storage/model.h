// What a log should hold, kept in the simplest way: the list of all batches ever written and not truncated.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "sim/crash_run.h"

namespace tributary::sim {

struct ModelBatch : WrittenBatch {
  int32_t epoch = 0;
  TimestampMs max_timestamp = -1;

  static ModelBatch of(ByteView stamped);
};

struct ModelAborted {
  int64_t producer_id;
  Offset first_offset;
  Offset marker_offset;
};

struct LogModel : WrittenLog<ModelBatch> {
  // Batches with offsets >= `offset` go; gives the resulting end.
  Offset truncate(Offset offset);
  std::vector<ModelAborted> aborted() const;
  Offset first_unstable() const;  // 2^63-1 if no transaction is open
  // Index of the first batch with last >= offset.
  size_t find(Offset offset) const;
};

}  // namespace tributary::sim
