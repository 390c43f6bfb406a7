#include "clients.h"

namespace tributary::sasl {
namespace {

class PlainClientExchange final : public ClientExchange {
 public:
  explicit PlainClientExchange(std::string message) : message_(std::move(message)) {}

  ClientToken step(ByteView) override {
    if (message_.empty()) return std::nullopt;
    return client_token(std::exchange(message_, ""));
  }

 private:
  std::string message_;
};

class PlainClient final : public Client {
 public:
  explicit PlainClient(const PasswordLogin& login) : message_('\0' + login.user + '\0' + login.password) {}

  std::string_view mechanism() const override { return "PLAIN"; }
  Result<std::unique_ptr<ClientExchange>> begin(const std::string&, bool) const override {
    return std::make_unique<PlainClientExchange>(message_);
  }

 private:
  const std::string message_;
};

}  // namespace

ClientPtr make_plain_client(const PasswordLogin& login) { return std::make_shared<PlainClient>(login); }

}  // namespace tributary::sasl
