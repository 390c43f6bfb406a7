// ElectLeaders (KIP-183, KIP-460), and the elections when a broker returns.
#pragma once
#include "plans/missing_leaders.h"
#include "plans/operation.h"
#include "tributary/wire/messages/elect_leaders.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

// `missing` holds the unclean elections.
Planned<wire::ElectLeadersResponse> plan_elect_leaders(const OperationContext& context,
                                                       const wire::ElectLeadersRequest& request,
                                                       MissingLeaders& missing);

// Moves leaders back to the preferred replicas, at most `most` at a time.
RecordList elect_preferred_leaders(const OperationContext& context, size_t most);

// Returns the leader changes for a broker that has registered with a new epoch. The partitions it led get a
// new leader epoch. It becomes the leader of partitions without one, if it was in their ISR or eligible.
RecordList leadership_of_returning(const Image& image, NodeId node);

}  // namespace tributary::control
