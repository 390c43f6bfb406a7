// Declares the verbs of `tributary quorum`.
#pragma once
#include <string>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct QuorumDescribeOptions {};
Status quorum_describe(Session& session, const QuorumDescribeOptions& options);

struct QuorumAddOptions {
  int32_t node = -1;
  std::string address;  // of its controller listener
  bool dry_run = false;
};
// Makes a node that follows the metadata log one of its voters.
Status quorum_add(Session& session, const QuorumAddOptions& options);

struct QuorumRemoveOptions {
  int32_t node = -1;
  std::string directory_id;  // empty: there is only one
  bool dry_run = false;
};
Status quorum_remove(Session& session, const QuorumRemoveOptions& options);

}  // namespace tributary::ops
