// Answers the calls of tributary/reports/erasures.h.
#pragma once
#include "erasures/erasure_service.h"
#include "shard/request.h"

namespace tributary::broker {

// Responds to the request later. Returns false, and does nothing, if it has no such call.
bool answer_erasure_call(ErasureService& service, const RequestPtr& request, const wire::UnknownTags& tags);

}  // namespace tributary::broker
