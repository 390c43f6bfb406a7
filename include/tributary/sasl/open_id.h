// Logs people in at an identity provider by OpenID Connect: the flow with an authorization code and PKCE. It
// keeps nothing of a login, so another node may finish what this one has begun. Any thread.
#pragma once
#include <atomic>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tributary/base/clock.h"
#include "tributary/base/result.h"

namespace tributary::sasl {

struct OpenIdOptions {
  std::string issuer;
  std::string client_id;
  std::string client_secret;  // empty for a public client
  std::string ca_file;        // empty: the system's authorities
  std::string redirect_url;
  std::vector<std::string> scopes;
  std::string name_claim, roles_claim;  // see claim_texts()
  bool needs_roles = true;              // false: they cannot change what a person may do
};

class OpenIdProvider {
 public:
  // Strangers must not be able to guess any of them. Both steps of a login get the same.
  struct Attempt {
    std::string state, nonce, verifier;
  };
  struct Person {
    std::string name;
    std::vector<std::string> roles;
  };

  // Asks no other host. `clock` must outlive the result.
  static Result<std::unique_ptr<OpenIdProvider>> open(OpenIdOptions options, const Clock& clock);
  virtual ~OpenIdProvider() = default;

  // These two block. With `asks_again`, the person's session at the provider does not suffice.
  virtual Result<std::string> login_url(const Attempt& attempt, bool asks_again,
                                        const std::atomic<bool>& cancelled) = 0;
  // Fails with kDenied if the provider's word does not count.
  virtual Result<Person> redeem(const std::string& code, const Attempt& attempt,
                                const std::atomic<bool>& cancelled) = 0;
};

// Returns a text, the texts of a list, or the names in an object. Dots in `path` lead into objects and lists
// of them, unless a claim has those dots in its name.
std::vector<std::string> claim_texts(const nlohmann::json& claims, std::string_view path);

// Returns true for a URL with HTTPS, or with HTTP on loopback, that has only visible ASCII and no fragment.
bool is_protected_url(std::string_view url);

}  // namespace tributary::sasl
