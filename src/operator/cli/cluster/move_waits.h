// These verbs show moves of replicas, and with --wait then wait for their end.
#pragma once
#include "common/session.h"
#include "tributary/ops/broker_verbs.h"
#include "tributary/ops/move_verbs.h"

namespace tributary::cli {

Status run_topic_reassign(Session& session, const TopicReassignOptions& options);
Status run_topic_moves(Session& session, const TopicMovesOptions& options);
Status run_broker_replace(Session& session, const BrokerReplaceOptions& options);
Status run_broker_decommission(Session& session, const BrokerMoveOptions& options);

}  // namespace tributary::cli
