// Declares the verbs of `tributary broker`.
#pragma once
#include <cstdint>

#include "tributary/ops/session.h"

namespace tributary::ops {

struct BrokerListOptions {};
Status broker_list(Session& session, const BrokerListOptions& options);

struct BrokerCanStopOptions {
  int32_t broker = -1;  // or a node that is only a controller
  std::string wait;     // how long it may take until the answer is yes
};
// Fails the run (exit code 1) if partitions or the quorum would suffer without this broker.
Status broker_can_stop(Session& session, const BrokerCanStopOptions& options);

struct BrokerDrainOptions {
  int32_t broker = -1;
  bool dry_run = false;
};
// Lets other brokers lead, and keeps new replicas away, until broker_undrain.
Status broker_drain(Session& session, const BrokerDrainOptions& options);
Status broker_undrain(Session& session, const BrokerDrainOptions& options);

struct BrokerMoveOptions {
  int32_t broker = -1;
  bool dry_run = false;
  bool wait = false;
};
// Moves all replicas to other brokers. Once the broker has none left, removes its vote, and if it is stopped,
// its registration.
Status broker_decommission(Session& session, const BrokerMoveOptions& options);

struct BrokerReplaceOptions : BrokerMoveOptions {
  int32_t successor = -1;
};
// Moves all replicas to one other broker.
Status broker_replace(Session& session, const BrokerReplaceOptions& options);

struct BrokerLogsOptions {
  int32_t broker = -1;
};
Status broker_logs(Session& session, const BrokerLogsOptions& options);

struct BrokerMoveLogOptions {
  int32_t broker = -1;
  std::string topic;
  int32_t partition = -1;
  std::string log_dir;
};
// Begins to move a replica to another log directory of its broker.
Status broker_move_log(Session& session, const BrokerMoveLogOptions& options);

}  // namespace tributary::ops
