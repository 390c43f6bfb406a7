// Finds what each partition holds, to resolve offsets that are given as start, end, a distance or a time.
#pragma once
#include <map>

#include "tributary/ops/offset_spec.h"
#include "tributary/ops/topics.h"

namespace tributary::ops {

struct SpanOrError {
  wire::ErrorCode error{};
  PartitionSpan span;
  bool has_old_records = false;   // that only the archive has
  wire::ArchiveNotes notes = {};  // on these; with an error, the fault is its cause
};
using Spans = std::map<PartitionId, SpanOrError>;

// `bound` says whether a time has to be looked up.
Result<Spans> list_spans(Cluster& cluster, const Metadata& topics, const OffsetBound& bound,
                         Isolation isolation = Isolation::kReadUncommitted, Reach reach = Reach::kTopic);

// Keeps only the chosen partitions of each topic. A partition that does not exist is reported.
void keep_partitions(Session& session, Metadata& topics, const std::vector<int32_t>& chosen);

}  // namespace tributary::ops
