// Certificates, settings and pairs of connected transports for the tests.
#pragma once
#include <sys/socket.h>

#include <fstream>

#include "certificate.h"
#include "issuing.h"
#include "tributary/base/clock.h"
#include "tributary/transport/reloadable_tls.h"
#include "tributary/transport/tls_context.h"

namespace tributary::transport {

using ::testing::HasSubstr;
using Pairs = std::map<std::string, std::string>;

inline constexpr TimestampMs kDay = 86'400'000;
// OpenSSL compares certificates with the real time.
inline TimestampMs real_time() { return SystemClock().wall_ms(); }

struct Party {
  Key key;
  Certificate certificate;

  std::string crt() const { return to_pem(certificate.get()); }
  std::string pem() const { return to_pem(key.get()) + crt(); }
};

struct Wish {
  std::string usage = "serverAuth,clientAuth";  // empty: an authority
  std::vector<std::string> hosts = {"localhost", "127.0.0.1", "::1"};
  int from_day = -1;
  int until_day = 100;
};

inline Party make_party(const std::string& name, const Party* issuer, const Wish& wish = {}) {
  Party party{generate_key().value(), nullptr};
  const CertificateOrder order{name,
                               wish.usage.empty(),
                               wish.usage,
                               wish.hosts,
                               real_time() + wish.from_day * kDay,
                               real_time() + wish.until_day * kDay};
  party.certificate = issue_certificate(order, party.key.get(), issuer ? issuer->certificate.get() : nullptr,
                                        (issuer ? issuer->key : party.key).get())
                          .value();
  return party;
}

inline Party make_authority(const std::string& name, const Party* issuer = nullptr) {
  return make_party(name, issuer, {.usage = "", .hosts = {}});
}

inline config::SecuritySettings settings_of(const Pairs& pairs, const Pairs& more = {}) {
  config::SecuritySettings settings;
  for (const Pairs* part : {&pairs, &more}) {
    for (const auto& [key, value] : *part) settings.set(key, value);
  }
  return settings;
}

inline Pairs key_store(const Party& party, const std::string& issuers = "") {
  return {{"ssl.keystore.key", to_pem(party.key.get())},
          {"ssl.keystore.certificate.chain", party.crt() + issuers}};
}

template <typename T>
std::string error_of(const Result<T>& result) {
  return result ? "no error" : result.error().message;
}

inline std::pair<Descriptor, Descriptor> socket_pair() {
  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends);
  return {Descriptor(ends[0]), Descriptor(ends[1])};
}

inline Result<size_t> send_text(Transport& to, std::string text) {
  iovec piece{text.data(), text.size()};
  return to.send({&piece, 1}, false);
}

// Returns "<end>" at the end of the input, and the message of an error.
inline std::string receive_text(Transport& from, size_t room = 1000) {
  std::string text(room, '\0');
  iovec piece{text.data(), text.size()};
  const auto size = from.receive({&piece, 1});
  if (!size) return size.error().message;
  return *size ? text.substr(0, **size) : "<end>";
}

struct Link {
  std::unique_ptr<Transport> server;
  std::unique_ptr<Transport> client;
  Result<Wait> server_state = Wait::kReadable;
  Result<Wait> client_state = Wait::kReadable;

  Link(const TlsServer& listener, const TlsClient& connector, const std::string& host = "localhost") {
    auto [near, far] = socket_pair();
    server = listener.accept(std::move(near));
    client = connector.connect(std::move(far), host);
    for (int round = 0; round < 8; ++round) {
      if (client_state && *client_state != Wait::kNothing) client_state = client->handshake();
      if (server_state && *server_state != Wait::kNothing) server_state = server->handshake();
    }
  }
  bool works() const { return server_state == Wait::kNothing && client_state == Wait::kNothing; }
  // With TLS 1.3, a client hears of a refusal only after its handshake.
  std::string client_error() const {
    return client_state ? receive_text(*client) : client_state.error().message;
  }
};

class TlsFixture : public ::testing::Test {
 public:
  TlsFixture() {
    std::string pattern = (std::filesystem::temp_directory_path() / "tls-XXXXXX").string();
    directory_ = ::mkdtemp(pattern.data());
  }
  ~TlsFixture() override { std::filesystem::remove_all(directory_); }

 protected:
  std::string write(const std::string& name, std::string_view bytes) const {
    std::ofstream(directory_ / name, std::ios::binary) << bytes;
    return directory_ / name;
  }
  std::string read(const std::string& name) const {
    std::ifstream in(directory_ / name, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  config::SecuritySettings server_settings(const Pairs& more = {}) const {
    Pairs pairs = key_store(node_);
    pairs["ssl.truststore.certificates"] = ca_.crt();
    return settings_of(pairs, more);
  }
  std::shared_ptr<const TlsServer> server(const Pairs& more = {}) const {
    return make_tls_server(server_settings(more)).value();
  }
  std::shared_ptr<const TlsClient> client(const Pairs& more = {}) const {
    return make_tls_client(settings_of({{"ssl.truststore.certificates", ca_.crt()}}, more)).value();
  }

  std::filesystem::path directory_;
  const Party ca_ = make_authority("Test CA");
  const Party node_ = make_party("node", &ca_);
  const Party carol_ = make_party("Carol", &ca_, {.usage = "clientAuth", .hosts = {}});
};

}  // namespace tributary::transport
