// The client's side of a SASL mechanism. client::Handshake carries its tokens.
#pragma once
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/base/result.h"
#include "tributary/config/security_settings.h"
#include "tributary/sasl/login_context.h"

namespace tributary::sasl {

// One login. It does not block. One thread.
class ClientExchange {
 public:
  virtual ~ClientExchange() = default;
  // Takes the server's last token, which is empty in the first call. Returns the next token, or null if the
  // login is complete. Fails if the server has not proved who it is.
  virtual Result<std::optional<std::vector<uint8_t>>> step(ByteView challenge) = 0;
};

// A mechanism with its credentials. Any thread.
class Client {
 public:
  virtual ~Client() = default;
  virtual std::string_view mechanism() const = 0;
  // A login may need a token or a ticket from a third party. If that has to be fetched first and `may_block`
  // is false, it is fetched in the background, and this fails with kWouldBlock.
  virtual Result<std::unique_ptr<ClientExchange>> begin(const std::string& host, bool may_block) const = 0;
};

// Reads sasl.jaas.config and the other sasl.* keys of Kafka's clients.
Result<std::shared_ptr<const Client>> make_client(std::string_view mechanism,
                                                  const config::SecuritySettings& settings);
// The same with modules from elsewhere: a node logs in with those of its listener.
Result<std::shared_ptr<const Client>> make_client(std::string_view mechanism, const LoginContext& context,
                                                  const config::SecuritySettings& settings);

struct PasswordLogin {
  std::string user;
  std::string password;
  bool by_token = false;  // they are the id and the HMAC of a delegation token
};
// Returns the options username and password for PLAIN or SCRAM, if a module has both.
std::optional<PasswordLogin> password_login(std::string_view mechanism, const LoginContext& context);

}  // namespace tributary::sasl
