// Asks the cluster for the state of its metadata quorum.
#pragma once
#include "tributary/ops/client_names.h"
#include "tributary/wire/messages/describe_quorum.h"

namespace tributary::ops {

struct Quorum {
  Answer<wire::DescribeQuorumResponse> answer;

  const wire::DescribeQuorumResponse::PartitionData& log() const {
    return answer->topics.front().partitions.front();
  }
};

Result<Quorum> ask_quorum(Cluster& cluster);

}  // namespace tributary::ops
