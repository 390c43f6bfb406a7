#include "tributary/control/delegation_tokens.h"

#include "image/kept_records.h"
#include "tributary/crypto/hash.h"

namespace tributary::control {
namespace {

bool is_party_to(const TokenRecord& token, std::string_view principal) {
  return token.owner == principal || token.requester == principal ||
         std::ranges::count(token.renewers, principal) > 0;
}

}  // namespace

std::pair<std::string_view, std::string_view> type_and_name(std::string_view principal) {
  const size_t colon = principal.find(':');
  return {principal.substr(0, colon), principal.substr(colon + 1)};
}

std::string token_key(const config::Values& values) {
  return values.get_string("delegation.token.secret.key");
}

std::string token_hmac(std::string_view key, std::string_view id) {
  return crypto::hmac(crypto::Hash::kSha512, key, id);
}

std::optional<TokenRecord> find_token(const Image& image, std::string_view id) {
  return find_kept<TokenRecord>(image, {TokenRecord::kType, std::string(id)});
}

wire::DescribeDelegationTokenResponse describe_tokens(
    const Image& image, std::string_view key, const wire::DescribeDelegationTokenRequest& request,
    std::string_view caller, const std::function<bool(const TokenRecord&)>& may_describe,
    wire::Arena& arena) {
  wire::DescribeDelegationTokenResponse response;
  if (key.empty()) {
    response.error_code = wire::ErrorCode::kDelegationTokenAuthDisabled;
    return response;
  }
  std::set<std::string, std::less<>> asked;
  if (request.owners) {
    for (const auto& owner : *request.owners)
      asked.insert(fmt::format("{}:{}", owner.principal_type, owner.principal_name));
  }
  const auto is_asked = [&](std::string_view principal) {
    return !request.owners || asked.contains(principal);
  };
  for_each_kept<TokenRecord>(image, [&](const TokenRecord& token) {
    if (!is_asked(token.owner) && !is_asked(token.requester) &&
        std::ranges::none_of(token.renewers, is_asked))
      return;
    if (!is_party_to(token, caller) && !may_describe(token)) return;
    auto& row = response.tokens.emplace_back();
    std::tie(row.principal_type, row.principal_name) = type_and_name(token.owner);
    std::tie(row.token_requester_principal_type, row.token_requester_principal_name) =
        type_and_name(token.requester);
    row.issue_timestamp = token.issue_timestamp;
    row.expiry_timestamp = token.expiration_timestamp;
    row.max_timestamp = token.max_timestamp;
    row.token_id = token.token_id;
    row.hmac = as_bytes(arena.keep(token_hmac(key, token.token_id)));
    for (const std::string_view renewer : token.renewers) {
      auto& one = row.renewers.emplace_back();
      std::tie(one.principal_type, one.principal_name) = type_and_name(renewer);
    }
  });
  return response;
}

}  // namespace tributary::control
