// Makes the Server of a listener from its settings.
#pragma once
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "tributary/base/clock.h"
#include "tributary/base/metrics.h"
#include "tributary/base/result.h"
#include "tributary/config/values.h"
#include "tributary/crypto/scram.h"
#include "tributary/sasl/server.h"

namespace tributary::sasl {

// Who may log in by SCRAM. Any thread.
class ScramUsers {
 public:
  struct Token {
    std::string owner;  // the user's name
    std::string hmac;
    TimestampMs expiry_ms = 0;
  };

  virtual ~ScramUsers() = default;
  // Each of the credentials admits the user. All have the same salt and iterations.
  virtual std::vector<crypto::ScramCredential> find(crypto::Hash hash, std::string_view user) const = 0;
  // Returns the credential of the first user whose name is not less than `name`, or else of the very first.
  virtual std::optional<crypto::ScramCredential> find_near(crypto::Hash hash,
                                                           std::string_view name) const = 0;
  virtual std::optional<Token> find_token(std::string_view id) const = 0;
  // The salts of users that do not exist derive from it. It is the same on all brokers.
  virtual std::string decoy_key() const = 0;
};

struct ServerOptions {
  const Clock& clock;  // outlives the server and its sessions
  std::shared_ptr<const ScramUsers> users;
  std::function<void(const std::string&)> on_warning;  // any thread
  bool only_checks = false;                            // starts no thread, and asks no other host
  std::string key_folder = {};           // for copies of an identity provider's keys; empty: none are made
  std::function<void()> on_change = {};  // troubles() may have another answer now; any thread
};

// What a mechanism lacks.
struct Trouble {
  enum class Kind : uint8_t {
    kAdmitsNobody,
    kNoRestart,  // it works with what it has in memory
    kOldKeys,    // it works, also after a restart, until the provider signs with a new key
  };
  Kind kind;
  std::string text;  // the cause and the next step
  std::string mechanism = {};
};

class ListenerServer : public Server {
 public:
  // Reads the login modules again. Nothing changes if it fails. One thread at a time.
  virtual Status reload(const config::Values& values) = 0;
  virtual void report(MetricSink& sink) const = 0;
  virtual bool can_have_troubles() const = 0;
  virtual std::vector<Trouble> troubles() const = 0;  // reads files; any thread
};

Result<std::shared_ptr<ListenerServer>> make_server(const config::Values& values, const std::string& listener,
                                                    ServerOptions options);

}  // namespace tributary::sasl
