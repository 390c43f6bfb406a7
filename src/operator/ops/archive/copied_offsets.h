// How far other clusters have copied the partitions of a lost one.
#pragma once
#include "tributary/ops/recovery.h"

namespace tributary::ops {

struct CopiedOffset {
  PartitionId source;
  std::string source_id;  // of the topic; empty: the one that was lost
  LaterCopy copy;
};
struct CopiedOffsets {
  std::vector<CopiedOffset> known;
  std::vector<std::string> silent;  // the clusters that have not told
};
// `topics` are those that the lost cluster may have had. Links must not have gone on with restored topics.
Result<CopiedOffsets> read_copied_offsets(Session& session, const RecoverOptions& options,
                                          const std::vector<std::string>& topics);

}  // namespace tributary::ops
