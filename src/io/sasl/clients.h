// The client's side of each mechanism.
#pragma once
#include <functional>

#include "tributary/base/clock.h"
#include "tributary/crypto/scram.h"
#include "tributary/sasl/client.h"

namespace tributary::sasl {

using ClientPtr = std::shared_ptr<const Client>;
using ClientToken = Result<std::optional<std::vector<uint8_t>>>;

inline ClientToken client_token(std::string_view text) {
  return std::optional(std::vector<uint8_t>(text.begin(), text.end()));
}

ClientPtr make_plain_client(const PasswordLogin& login);
ClientPtr make_scram_client(crypto::Hash hash, PasswordLogin login,
                            std::function<std::string()> make_nonce = crypto::random_text);
// `clock` must outlive these.
Result<ClientPtr> make_oauth_client(const LoginContext& context, const config::SecuritySettings& settings,
                                    const Clock& clock);
Result<ClientPtr> make_kerberos_client(const LoginContext& context, const config::SecuritySettings& settings,
                                       const Clock& clock);

}  // namespace tributary::sasl
