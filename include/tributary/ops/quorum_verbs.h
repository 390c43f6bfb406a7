// Declares the verbs of `tributary quorum`.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct QuorumDescribeOptions {};
// A node that has a copy of the metadata log.
struct QuorumNode {
  int32_t id = -1;
  std::string role;       // LEADER, VOTER or OBSERVER
  std::string endpoints;  // with commas; empty if they are not known
  Uuid directory_id;
  std::optional<int64_t> end_offset, silent_ms;
};
struct QuorumState {
  std::optional<int32_t> leader;
  int32_t epoch = 0;
  int64_t high_watermark = 0;
  std::vector<QuorumNode> nodes;
};
Json to_json(const QuorumNode& node);
Json to_json(const QuorumState& quorum);
Result<QuorumState> quorum_describe(Session& session, const QuorumDescribeOptions& options);

struct VoterChange {
  int32_t node = -1;
  wire::ErrorCode error{};
  std::string message;
};
Json to_json(const VoterChange& change);  // an array with one element

struct QuorumAddOptions {
  int32_t node = -1;
  std::string address;  // of its controller listener
  bool dry_run = false;
};
// Makes a node that follows the metadata log one of its voters.
Result<VoterChange> quorum_add(Session& session, const QuorumAddOptions& options);

struct QuorumRemoveOptions {
  int32_t node = -1;
  std::string directory_id;  // empty: there is only one
  bool dry_run = false;
};
Result<VoterChange> quorum_remove(Session& session, const QuorumRemoveOptions& options);

}  // namespace tributary::ops
