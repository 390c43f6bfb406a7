// The requests by which members of share groups get records and acknowledge them.
#pragma once
#include "shard/request.h"
#include "tributary/wire/messages/share_acknowledge.h"
#include "tributary/wire/messages/share_fetch.h"

namespace tributary::broker {

void share_fetch(RequestPtr request, const wire::ShareFetchRequest& message);
void share_acknowledge(RequestPtr request, const wire::ShareAcknowledgeRequest& message);

}  // namespace tributary::broker
