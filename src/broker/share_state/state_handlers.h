// The handler of the share coordinator's APIs. See api/handler.h for its form.
#pragma once
#include "shard/request.h"
#include "share_state/state_messages.h"

namespace tributary::broker {

template <share::Verb kVerb>
void serve_share_state(RequestPtr request, const typename StateApi<kVerb>::Request& message);

}  // namespace tributary::broker
