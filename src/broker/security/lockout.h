// Tells the operator when another node refuses this one for lack of CLUSTER_ACTION. Any thread.
#pragma once
#include "tributary/wire/error_code.h"
#include "tributary/wire/unknown_tags.h"

namespace tributary::broker {

// Logs at most once in ten seconds. `tags` are those of the refusal.
void warn_of_lockout(const wire::UnknownTags& tags);

// For the responses to a node's own requests; there may be none.
template <typename Response>
void look_for_lockout(const Response* response) {
  if constexpr (requires { response->error_code; }) {
    if (response != nullptr && response->error_code == wire::ErrorCode::kClusterAuthorizationFailed)
      warn_of_lockout(response->unknown_tags);
  }
}

}  // namespace tributary::broker
