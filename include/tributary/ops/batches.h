// Reads a range of one partition from its leader, batch by batch.
#pragma once
#include <functional>

#include "tributary/ops/topics.h"
#include "tributary/wire/messages/fetch.h"
#include "tributary/wire/record_batch.h"

namespace tributary::ops {

inline constexpr size_t kInflatedLimit = 512 << 20;  // of one batch

struct BatchRange {
  PartitionId partition;
  int32_t leader = -1;
  Offset from = 0, until = 0;  // exclusive
  // With kReadCommitted, aborted batches are left out, and the range ends where an open transaction begins.
  Isolation isolation = Isolation::kReadUncommitted;
  Reach reach = Reach::kTopic;
  std::string_view filter = {};  // the broker may leave out records that do not match it
};

// Sends one fetch. The answer has one topic with one partition.
Result<Answer<wire::FetchResponse>> fetch_once(Cluster& cluster, const BatchRange& range, int32_t max_bytes,
                                               client::Views views);

// The first and the last batch can have records outside the range. Returns where the range has ended.
using BatchVisitor = std::function<Status(const wire::BatchView&)>;
Result<Offset> read_batches(Cluster& cluster, BatchRange range, const BatchVisitor& visit);

}  // namespace tributary::ops
