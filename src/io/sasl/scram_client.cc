#include "clients.h"
#include "scram_messages.h"
#include "tributary/base/mutex.h"
#include "tributary/base/text.h"
#include "tributary/crypto/scram.h"

namespace tributary::sasl {
namespace {

class ScramClient final : public Client, public std::enable_shared_from_this<ScramClient> {
 public:
  ScramClient(crypto::Hash hash, PasswordLogin login, std::function<std::string()> make_nonce)
      : hash_(hash), login_(std::move(login)), make_nonce_(std::move(make_nonce)) {}

  std::string_view mechanism() const override { return mechanism_name(hash_); }
  Result<std::unique_ptr<ClientExchange>> begin(const std::string&, bool) const override {
    return std::make_unique<Exchange>(shared_from_this());
  }

 private:
  class Exchange final : public ClientExchange {
   public:
    explicit Exchange(std::shared_ptr<const ScramClient> client) : client_(std::move(client)) {}

    ClientToken step(ByteView challenge) override {
      if (first_.empty()) return first_message();
      if (signature_.empty()) return final_message(as_text(challenge));
      const auto signature = parse_server_final(as_text(challenge));
      if (signature && crypto::same_secret(*signature, signature_)) return std::nullopt;
      return fail(Errc::kDenied, "the server has not proved that it knows the SCRAM user's credential");
    }

   private:
    ClientToken first_message() {
      nonce_ = client_->make_nonce_();
      first_ = fmt::format("n={},r={}{}", escape_name(client_->login_.user), nonce_,
                           client_->login_.by_token ? ",tokenauth=true" : "");
      return client_token("n,," + first_);
    }

    ClientToken final_message(std::string_view challenge) {
      const auto server = parse_server_first(challenge);
      if (!server || !server->nonce.starts_with(nonce_) || server->nonce.size() == nonce_.size())
        return fail(Errc::kDenied, "the server's first SCRAM message is malformed or has a wrong nonce");
      if (server->iterations < crypto::kFewestIterations || server->iterations > crypto::kMostIterations)
        return fail(Errc::kDenied,
                    fmt::format("the server asks for {} SCRAM iterations; {} to {} are accepted",
                                server->iterations, crypto::kFewestIterations, crypto::kMostIterations));
      const crypto::Hash hash = client_->hash_;
      const std::string salted = client_->salted(*server);
      const std::string without_proof = "c=biws,r=" + server->nonce;
      const std::string exchanged = fmt::format("{},{},{}", first_, challenge, without_proof);
      const std::string client_key = hmac(hash, salted, "Client Key");
      const std::string proof =
          crypto::exclusive_or(hmac(hash, digest(hash, client_key), exchanged), client_key);
      signature_ = hmac(hash, hmac(hash, salted, "Server Key"), exchanged);
      return client_token(fmt::format("{},p={}", without_proof, to_base64(proof)));
    }

    const std::shared_ptr<const ScramClient> client_;
    std::string nonce_;
    std::string first_;      // without its header
    std::string signature_;  // what the server must send
  };

  // All brokers of a cluster name the same salt. Only a controller without metadata has another one.
  std::string salted(const ServerFirst& server) const {
    constexpr size_t kMostSalts = 16;
    const std::pair key(server.iterations, digest(hash_, server.salt));
    {
      const Lock lock(mutex_);
      if (const auto found = salted_.find(key); found != salted_.end()) return found->second;
    }
    std::string salted = salted_password(hash_, login_.password, server.salt, server.iterations);
    const Lock lock(mutex_);
    if (salted_.size() == kMostSalts) salted_.clear();
    salted_.emplace(key, salted);
    return salted;
  }

  const crypto::Hash hash_;
  const PasswordLogin login_;
  const std::function<std::string()> make_nonce_;
  mutable Mutex mutex_;
  mutable std::map<std::pair<int32_t, std::string>, std::string> salted_ GUARDED_BY(mutex_);
};

}  // namespace

ClientPtr make_scram_client(crypto::Hash hash, PasswordLogin login, std::function<std::string()> make_nonce) {
  return std::make_shared<ScramClient>(hash, std::move(login), std::move(make_nonce));
}

}  // namespace tributary::sasl
