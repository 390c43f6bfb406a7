// Delegation tokens (KIP-48). The metadata has their ids, owners and times. Their secret, the HMAC, derives
// from the id and a key in the nodes' files. Pure functions; the results point into the image and the arena.
#pragma once
#include <functional>

#include "tributary/config/values.h"
#include "tributary/control/image.h"
#include "tributary/wire/arena.h"
#include "tributary/wire/messages/describe_delegation_token.h"
#include "tributary/wire/records/metadata.h"

namespace tributary::control {

using TokenRecord = wire::metadata::DelegationTokenRecord;

// Returns an empty text if tokens are disabled.
std::string token_key(const config::Values& values);
std::string token_hmac(std::string_view key, std::string_view id);

// Records have User:alice where messages have the two parts.
std::pair<std::string_view, std::string_view> type_and_name(std::string_view principal);

std::optional<TokenRecord> find_token(const Image& image, std::string_view id);

// `caller` is a principal such as User:alice. It sees the tokens that it owns, has requested or may renew,
// and those for which `may_describe` is true.
wire::DescribeDelegationTokenResponse describe_tokens(
    const Image& image, std::string_view key, const wire::DescribeDelegationTokenRequest& request,
    std::string_view caller, const std::function<bool(const TokenRecord&)>& may_describe, wire::Arena& arena);

}  // namespace tributary::control
