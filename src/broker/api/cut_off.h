// How a broker that has lost its controller gets its clients to the brokers that lead now. Call these on the
// request's shard.
#pragma once
#include "api/answer_in_time.h"
#include "tributary/wire/messages/find_coordinator.h"
#include "tributary/wire/messages/metadata.h"

namespace tributary::broker {

// These pass on the response of a broker with newer metadata. If there is none, `own` answers, and the client
// is sent away. The other broker sees this node's login, so `restrict` must remove what the client may not
// see.
template <typename Response>
using Restrict = std::function<void(const Request&, Response&)>;
void relay_metadata(RequestPtr request, Answer own, Restrict<wire::MetadataResponse> restrict);
void relay_find_coordinator(RequestPtr request, Answer own, Restrict<wire::FindCoordinatorResponse> restrict);
void relay_init_producer_id(RequestPtr request, Answer own);

// Closes the connection after this turn, when the response has left. Clients ask for metadata on a connection
// that they have. Only if they lose it do they ask another broker.
void send_away(Request& request);

// Asks the other brokers whether they have taken over, and then calls `then`: see
// ShardReplicas::is_confirmed().
void after_survey(RequestPtr request, std::function<void(RequestPtr)> then);

}  // namespace tributary::broker
