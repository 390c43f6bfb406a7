// Who may ask for delegation tokens. The broker checks it, and the controller again.
#pragma once
#include <fmt/format.h>

#include "shard/access.h"
#include "tributary/wire/messages/create_delegation_token.h"

namespace tributary::broker {

// A token must not give rise to more tokens. The controller leaves it to the broker to refuse a client
// without a login, as Kafka's does.
template <typename Message>
wire::ErrorCode check_token_request(const Message& message, const security::Principal& caller,
                                    const Access& access, bool is_forwarded = false) {
  if (caller.by_token || (caller.is_anonymous() && !is_forwarded))
    return wire::ErrorCode::kDelegationTokenRequestNotAllowed;
  if constexpr (std::is_same_v<Message, wire::CreateDelegationTokenRequest>) {
    const std::string_view name = message.owner_principal_name.value_or("");
    const std::string owner = fmt::format("{}:{}", message.owner_principal_type.value_or(""), name);
    if (!name.empty() && owner != caller.text &&
        !access.authorize(AclOperation::kCreateTokens, {security::AclResourceType::kUser, owner}))
      return wire::ErrorCode::kDelegationTokenAuthorizationFailed;
  }
  return wire::ErrorCode::kNone;
}

}  // namespace tributary::broker
