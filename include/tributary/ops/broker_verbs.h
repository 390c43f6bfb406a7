// Declares the verbs of `tributary broker`.
#pragma once
#include <cstdint>
#include <string>
#include <vector>

#include "tributary/ops/health.h"
#include "tributary/ops/move_verbs.h"
#include "tributary/ops/session.h"

namespace tributary::ops {

struct BrokerListOptions {};
struct ListedBroker {
  RegisteredBroker broker;
  bool is_drained = false;
  int64_t replicas = 0, leaders = 0;
  bool is_silent = false;  // it counts as running, but does not answer

  std::string_view state() const { return !broker.alive ? "OFFLINE" : is_drained ? "DRAINED" : "RUNNING"; }
};
Json to_json(const ListedBroker& listed);
Result<std::vector<ListedBroker>> broker_list(Session& session, const BrokerListOptions& options);

struct BrokerCanStopOptions {
  int32_t broker = -1;          // or a node that is only a controller
  std::string wait;             // how long it may take until the answer is yes
  bool no_start_check = false;  // the node need not come back as it is
};
struct VoterFault {
  int32_t id = -1;
  std::string reason;
};
struct StopVerdict {
  int32_t broker = -1;
  std::vector<std::string> reasons;         // empty: it can stop
  std::vector<PartitionHealth> partitions;  // with the state that they would have
  std::vector<VoterFault> voters;           // the others that do not work, if the majority would be lost
};
Json to_json(const StopVerdict& verdict);
// Fails the run (exit code 1) if partitions or the quorum would suffer without this broker.
Result<StopVerdict> broker_can_stop(Session& session, const BrokerCanStopOptions& options);

struct BrokerDrainOptions {
  int32_t broker = -1;
  bool dry_run = false;
};
// Lets other brokers lead, and keeps new replicas away, until broker_undrain.
Result<MoveChanges> broker_drain(Session& session, const BrokerDrainOptions& options);
Result<MoveChanges> broker_undrain(Session& session, const BrokerDrainOptions& options);

struct BrokerMoveOptions {
  int32_t broker = -1;
  bool dry_run = false;
  bool wait = false;
};
// Moves all replicas to other brokers. Once the broker has none left, removes its vote, and if it is stopped,
// its registration.
Result<MoveChanges> broker_decommission(Session& session, const BrokerMoveOptions& options);
// With the option `wait`, this follows. It is await_moves(), and then does the rest.
Status finish_decommission(Session& session, const MoveChanges& changes);

struct BrokerReplaceOptions : BrokerMoveOptions {
  int32_t successor = -1;
};
// Moves all replicas to one other broker.
Result<MoveChanges> broker_replace(Session& session, const BrokerReplaceOptions& options);

struct BrokerLogsOptions {
  int32_t broker = -1;
};
struct ReplicaLog {
  PartitionId partition;
  std::string log_dir;
  int64_t bytes = 0;
  bool is_copy = false;  // it will replace the log in another directory of this broker
  int64_t lag = 0;       // of a copy, in offsets

  std::string state() const { return is_copy ? "COPY" : "CURRENT"; }
};
Json to_json(const ReplicaLog& log);
Result<std::vector<ReplicaLog>> broker_logs(Session& session, const BrokerLogsOptions& options);

struct BrokerMoveLogOptions {
  int32_t broker = -1;
  std::string topic;
  int32_t partition = -1;
  std::string log_dir;
};
struct LogMove {
  PartitionId partition;
  wire::ErrorCode error{};
};
Json to_json(const LogMove& move);  // an array with one element
// Begins to move a replica to another log directory of its broker.
Result<LogMove> broker_move_log(Session& session, const BrokerMoveLogOptions& options);

}  // namespace tributary::ops
