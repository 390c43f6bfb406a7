#include <malloc.h>
#include <openssl/opensslv.h>
#include <sys/ioctl.h>

#include "client_hello.h"
#include "context.h"
#include "fixture.h"

namespace tributary::transport {
namespace {

class TlsTransportTest : public TlsFixture, public ::testing::WithParamInterface<const char*> {
 protected:
  Pairs versioned(Pairs pairs = {}) const {
    pairs["ssl.enabled.protocols"] = GetParam();
    return pairs;
  }
  Link link() const { return {*server(), *client(versioned())}; }
  Link mutual(const Pairs& own, Pairs more = {}) const {
    more.try_emplace("ssl.client.auth", "required");
    return {*server(more), *client(versioned(own))};
  }
};
INSTANTIATE_TEST_SUITE_P(Versions, TlsTransportTest, ::testing::Values("TLSv1.2", "TLSv1.3"));

// Divides a random part at the start of `bytes`. Some pieces are empty.
std::vector<iovec> random_pieces(std::span<char> bytes, std::mt19937& random) {
  std::vector<iovec> pieces;
  for (size_t count = 1 + random() % 6; count > 0; --count) {
    const size_t size = std::min<size_t>(bytes.size(), random() % (size_t{1} << random() % 20));
    pieces.push_back({bytes.data(), size});
    bytes = bytes.subspan(size);
  }
  return pieces;
}

bool socket_has_bytes(const Transport& transport) {
  int size = 0;
  return ::ioctl(transport.descriptor(), FIONREAD, &size) == 0 && size > 0;
}

TEST_P(TlsTransportTest, CarriesAnyPiecesAndReportsOnlyWhatHasReachedTheSocket) {
  for (unsigned seed = 0; seed < 6; ++seed) {
    std::mt19937 random(seed);
    const Link both = link();
    ASSERT_TRUE(both.works());
    Transport &from = *(seed % 2 ? both.client : both.server), &to = *(seed % 2 ? both.server : both.client);
    std::string source(3'000'000, '\0'), sink(source.size() + 1, '\0');
    for (char& byte : source) byte = static_cast<char>(random());
    for (size_t sent = 0, received = 0; received < source.size();) {
      for (size_t calls = random() % 12; calls > 0; --calls) {
        auto pieces = random_pieces(std::span(source).subspan(sent), random);
        sent += from.send(pieces, false).value();
      }
      while (to.has_input() || socket_has_bytes(to)) {
        auto pieces = random_pieces(std::span(sink).subspan(received), random);
        received += to.receive(pieces).value().value();
      }
      ASSERT_GE(received, sent) << "seed " << seed;
    }
    EXPECT_TRUE(sink.starts_with(source)) << "seed " << seed;
  }
}

// An owner that waited for more would wait for ever.
TEST_P(TlsTransportTest, MissesNoMoreBytesThanThePeerStillSends) {
  std::mt19937 random(1);
  const Link both = link();
  const int inlet = both.client->descriptor(), outlet = both.server->descriptor();
  for (int round = 0; round < 100; ++round) {
    size_t wanted = 1 + random() % 60'000;
    ASSERT_TRUE(send_text(*both.client, std::string(wanted, 'x')));
    std::string held(70'000, '\0');
    held.resize(static_cast<size_t>(::recv(outlet, held.data(), held.size(), 0)));
    for (std::string_view rest = held; !rest.empty();) {
      const size_t missing = both.server->missing_for(wanted);
      ASSERT_LE(missing, rest.size()) << "round " << round;
      ASSERT_GT(missing + 200, rest.size()) << "round " << round;
      rest.remove_prefix(static_cast<size_t>(::send(inlet, rest.data(), 1 + random() % rest.size(), 0)));
      while (both.server->has_input() || socket_has_bytes(*both.server))
        wanted -= receive_text(*both.server, 1 + random() % 20'000).size();
    }
    ASSERT_EQ(wanted, 0U);
  }
}

TEST_P(TlsTransportTest, GathersSmallPiecesIntoOneRecord) {
  const Link both = link();
  std::string text(10, 'x');
  std::vector<iovec> pieces(100, {text.data(), text.size()});
  EXPECT_EQ(both.client->send(pieces, false), 1000U);
  char bytes[4000];
  EXPECT_LT(::recv(both.server->descriptor(), bytes, sizeof bytes, MSG_PEEK), 1040);
}

TEST_P(TlsTransportTest, SaysThatInputAndTheEndAreWaiting) {
  Link both = link();
  EXPECT_EQ(receive_text(*both.client), "");
  ASSERT_TRUE(send_text(*both.server, "abcd"));
  both.server.reset();
  EXPECT_EQ(receive_text(*both.client, 3), "abc");
  EXPECT_TRUE(both.client->has_input());
  EXPECT_EQ(receive_text(*both.client), "d");
  EXPECT_TRUE(both.client->has_input());
  EXPECT_EQ(receive_text(*both.client), "<end>");
  EXPECT_FALSE(both.client->has_input());
  EXPECT_FALSE(send_text(*both.client, "no SIGPIPE"));
}

TEST_P(TlsTransportTest, RefusesAChangedRecord) {
  const Link both = link();
  const std::string record = std::string("\x17\x03\x03\x00\x40", 5) + std::string(64, 'x');
  ::send(both.client->descriptor(), record.data(), record.size(), 0);
  EXPECT_THAT(receive_text(*both.server), HasSubstr("TLS with the client has failed"));
}

TEST_P(TlsTransportTest, MovesToAnotherThreadAfterTheHandshake) {
  std::optional<Link> both;
  std::thread([&] {
    both.emplace(link());
    ASSERT_TRUE(send_text(*both->client, "one"));
    ASSERT_TRUE(send_text(*both->client, "two"));
    EXPECT_EQ(receive_text(*both->server, 2), "on");
  }).join();
  EXPECT_EQ(receive_text(*both->server), "etwo");
}

TEST_P(TlsTransportTest, NamesTheClientByTheRules) {
  EXPECT_EQ(mutual(key_store(carol_)).server->client_name(), "CN=Carol");
  EXPECT_EQ(
      mutual(key_store(carol_), {{"ssl.principal.mapping.rules", "RULE:CN=(.*)/$1/L"}}).server->client_name(),
      "carol");
  EXPECT_THAT(
      error_of(mutual(key_store(carol_), {{"ssl.principal.mapping.rules", "RULE:x/y/"}}).server_state),
      HasSubstr("no rule in ssl.principal.mapping.rules matches"));
  EXPECT_EQ(mutual(key_store(carol_), {{"ssl.client.auth", "none"}}).server->client_name(), std::nullopt);
  const Link without = mutual({}, {{"ssl.client.auth", "requested"}});
  EXPECT_TRUE(without.works());
  EXPECT_EQ(without.server->client_name(), std::nullopt);
}

TEST_P(TlsTransportTest, TellsBothSidesWhyAClientIsRefused) {
  const Party other = make_authority("Other CA");
  const std::tuple<Pairs, const char*, const char*> cases[] = {
      {{}, "presented no certificate", "requires a client certificate"},
      {key_store(make_party("x", &other)), "the issuer \"CN=Other CA\" is not in",
       "does not trust \"CN=Other CA\""},
      {key_store(make_party("x", &ca_, {.from_day = -9, .until_day = -2})), "\"CN=x\" expired on",
       "has expired"},
      {key_store(make_party("x", &ca_, {.from_day = 2})), "is not valid before", "rejected \"CN=x\""},
      {key_store(make_party("x", &ca_, {.usage = "serverAuth"})), "is not valid for clientAuth",
       "clientAuth"}};
  for (const auto& [own, in_server, in_client] : cases) {
    const Link both = mutual(own);
    EXPECT_THAT(error_of(both.server_state), HasSubstr(in_server));
    EXPECT_THAT(both.client_error(), HasSubstr(in_client));
    const auto sender = std::move(mutual(own).client);  // the server has closed
    EXPECT_THAT(error_of(send_text(*sender, "x")), HasSubstr(in_client));
    if (!own.empty()) EXPECT_FALSE(mutual(own, {{"ssl.client.auth", "requested"}}).server_state);
  }
}

TEST_P(TlsTransportTest, ChecksTheServersHost) {
  for (const char* host : {"localhost", "LocalHost.", "127.0.0.1", "::1"})
    EXPECT_TRUE(Link(*server(), *client(versioned()), host).works()) << host;
  for (const char* host : {"other", "127.0.0.2", "node"})
    EXPECT_THAT(Link(*server(), *client(versioned()), host).client_error(),
                HasSubstr("lists localhost, 127.0.0.1, ::1"));
  EXPECT_FALSE(Link(*server(), *client(versioned()), "").works());
  Pairs any_host = versioned({{"ssl.endpoint.identification.algorithm", ""}});
  EXPECT_TRUE(Link(*server(), *client(any_host), "other").works());
  any_host["ssl.truststore.certificates"] = make_authority("Other CA").crt();
  const Link untrusted(*server(), *client(any_host));
  EXPECT_THAT(untrusted.client_error(), HasSubstr("is not trusted"));
  EXPECT_THAT(error_of(untrusted.server_state), HasSubstr("the client does not trust \"CN=Test CA\""));
}

TEST_P(TlsTransportTest, TakesAnyTrustedCertificateForAnAnchor) {
  const Party middle = make_authority("Middle", &ca_), leaf = make_party("leaf", &middle);
  EXPECT_TRUE(mutual(key_store(leaf, middle.crt())).works());
  EXPECT_FALSE(mutual(key_store(leaf)).works());
  EXPECT_TRUE(mutual(key_store(leaf), {{"ssl.truststore.certificates", middle.crt()}}).works());
  EXPECT_TRUE(mutual(key_store(leaf), {{"ssl.truststore.certificates", leaf.crt()}}).works());
}

TEST_P(TlsTransportTest, RefusesAHugeCertificate) {
  const Party huge = make_party("x", &ca_, {.hosts = std::vector<std::string>(1000, std::string(60, 'a'))});
  EXPECT_THAT(error_of(mutual(key_store(huge)).server_state), HasSubstr("too large"));
}

// OpenSSL's own client, which can resume sessions and ask for new keys.
struct BareClient {
  std::unique_ptr<Transport> server;
  Descriptor socket;
  Owned<SSL, SSL_free> ssl;
  Result<Wait> state = Wait::kReadable;

  BareClient(const TlsServer& listener, const Context& context, const BareClient* resumed = nullptr)
      : ssl(SSL_new(context.openssl.get())) {
    auto [near, far] = socket_pair();
    server = listener.accept(std::move(near));
    socket = std::move(far);
    SSL_set_fd(ssl.get(), socket.get());
    SSL_clear_options(ssl.get(), SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
    if (resumed) SSL_set_session(ssl.get(), SSL_get_session(resumed->ssl.get()));
    SSL_set_connect_state(ssl.get());
    for (int round = 0; round < 4; ++round) {
      read();
      if (state && *state != Wait::kNothing) state = server->handshake();
    }
  }
  std::string read() const {
    char text[100];
    return {text, static_cast<size_t>(std::max(0, SSL_read(ssl.get(), text, sizeof text)))};
  }
  bool is_resumed() const { return SSL_session_reused(ssl.get()) == 1; }
};

TEST_P(TlsTransportTest, ResumesASessionWithItsPrincipalOnlyOnTheSameListenerAndTrust) {
  const Pairs required = {{"ssl.client.auth", "required"}};
  const auto listener = ReloadableTls::open(Side::kServer, server_settings(required)).value();
  const auto context = make_context(Side::kClient, server_settings(versioned(key_store(carol_)))).value();
  const BareClient first(*listener, *context), second(*listener, *context, &first);
  EXPECT_THAT(SSL_get_cipher_name(first.ssl.get()), ::testing::ContainsRegex("AES_?128.GCM"));
  EXPECT_TRUE(second.is_resumed());
  EXPECT_EQ(second.server->client_name(), "CN=Carol");
  const BareClient elsewhere(*server(required), *context, &second);
  EXPECT_FALSE(elsewhere.is_resumed());
  const BareClient third(*listener, *context);
  listener->change_settings(server_settings(
      {{"ssl.client.auth", "required"}, {"ssl.truststore.certificates", make_authority("Other").crt()}}));
  ASSERT_EQ(listener->refresh(real_time()), true);
  EXPECT_THAT(error_of(BareClient(*listener, *context, &third).state), HasSubstr("is not trusted"));
}

TEST_P(TlsTransportTest, ResumesNoSessionWhoseCertificateHasExpired) {
  // It verifies chains as it would have five days ago.
  struct EarlierServer : TlsServer {
    std::shared_ptr<const Context> context;
    std::unique_ptr<Transport> accept(Descriptor socket) const override {
      X509_VERIFY_PARAM_set_time(SSL_CTX_get0_param(context->openssl.get()), (real_time() - 5 * kDay) / 1000);
      return make_tls_transport(context, std::move(socket), {});
    }
  } listener;
  for (const int until_day : {-2, 2}) {
    const Party own = make_party("x", nullptr, {.from_day = -9, .until_day = until_day});
    const Pairs trusting = {{"ssl.client.auth", "required"}, {"ssl.truststore.certificates", own.crt()}};
    listener.context = make_context(Side::kServer, server_settings(trusting)).value();
    const auto context = make_context(Side::kClient, server_settings(versioned(key_store(own)))).value();
    const BareClient first(listener, *context), second(listener, *context, &first);
    EXPECT_EQ(first.state, Wait::kNothing);
    EXPECT_EQ(second.is_resumed(), until_day > 0);
  }
}

TEST_P(TlsTransportTest, UpdatesKeysButDoesNotRenegotiate) {
  const auto context = make_context(Side::kClient, server_settings(versioned())).value();
  const BareClient bare(*server(), *context);
  if (SSL_version(bare.ssl.get()) == TLS1_2_VERSION) {
    SSL_renegotiate(bare.ssl.get());
    SSL_do_handshake(bare.ssl.get());
    EXPECT_EQ(receive_text(*bare.server), "");
    bare.read();
    EXPECT_THAT(openssl_error(), HasSubstr("no renegotiation"));
    return;
  }
  for (int round = 0; round < 3; ++round) {
    SSL_key_update(bare.ssl.get(), SSL_KEY_UPDATE_REQUESTED);
    SSL_write(bare.ssl.get(), "ping", 4);
    EXPECT_EQ(receive_text(*bare.server), "ping");
    EXPECT_EQ(send_text(*bare.server, "pong"), 4U);
    EXPECT_EQ(bare.read(), "pong");
  }
}

// Sanitizers have their own allocator, so this only measures without them.
TEST_P(TlsTransportTest, HoldsLittleMemoryWhileIdleOrStalled) {
  const auto listener = server({{"ssl.client.auth", "required"}});
  const auto connector = client(versioned(key_store(carol_)));
  const auto bytes_each = [](auto make) {
    std::vector<std::unique_ptr<Transport>> kept;
    kept.push_back(make());
    const auto before = static_cast<int64_t>(mallinfo2().uordblks);
    for (int i = 0; i < 50; ++i) kept.push_back(make());
    return (static_cast<int64_t>(mallinfo2().uordblks) - before) / 50;
  };
  EXPECT_LT(bytes_each([&] {
              Link both(*listener, *connector);
              EXPECT_TRUE(send_text(*both.client, std::string(50'000, 'x')));
              EXPECT_TRUE(send_text(*both.server, receive_text(*both.server, 60'000)));
              return std::move(both.server);
            }),
            OPENSSL_VERSION_MINOR < 5 ? 24'000 : 36'000);  // OpenSSL 3.5 keeps more by itself
  EXPECT_LT(bytes_each([&] {
              auto [near, far] = socket_pair();
              auto stalled = listener->accept(std::move(near));
              ::send(far.get(), "\x16\x03\x01\x02\x00\x01", 6, 0);
              EXPECT_EQ(stalled->handshake(), Wait::kReadable);
              return stalled;
            }),
            1000);
}

using TlsHandshakeTest = TlsFixture;

TEST_F(TlsHandshakeTest, NamesPeersThatDoNotSpeakTls) {
  const auto answer_to = [&](std::string_view bytes, bool as_server) {
    auto [near, far] = socket_pair();
    auto own =
        as_server ? server()->accept(std::move(near)) : client()->connect(std::move(near), "localhost");
    EXPECT_EQ(own->handshake(), Wait::kReadable);
    ::send(far.get(), bytes.data(), bytes.size(), 0);
    if (bytes.empty()) far.close();
    return own->handshake().error();
  };
  EXPECT_EQ(answer_to({"\0\0\0\x0a", 4}, true).message,
            "plaintext on a TLS listener; set security.protocol=SSL or SASL_SSL");
  EXPECT_THAT(answer_to("GET / HTTP/1.1", true).message, HasSubstr("https://"));
  EXPECT_EQ(answer_to("", true).code, Errc::kCancelled);
  EXPECT_THAT(answer_to("HTTP/1.1 400", false).message, HasSubstr("the peer does not speak TLS"));
  EXPECT_THAT(answer_to("", false).message, HasSubstr("the peer does not speak TLS"));
}

TEST_F(TlsHandshakeTest, ObeysVersionsAndSuites) {
  const Link versions(*server({{"ssl.enabled.protocols", "TLSv1.3,TLSv1"}}),
                      *client({{"ssl.protocol", "TLSv1.2"}}));
  EXPECT_THAT(error_of(versions.server_state), HasSubstr("no TLS version in common"));
  EXPECT_THAT(versions.client_error(), HasSubstr("no TLS version in common"));
  const auto suite = [](const char* name) { return Pairs{{"ssl.cipher.suites", name}}; };
  EXPECT_TRUE(Link(*server(suite("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")), *client()).works());
  EXPECT_FALSE(Link(*server(suite("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")),
                    *client(suite("TLS_AES_128_GCM_SHA256")))
                   .works());
  EXPECT_THAT(
      error_of(Link(*server(suite("TLS_AES_256_GCM_SHA384")), *client(suite("TLS_AES_128_GCM_SHA256")))
                   .server_state),
      HasSubstr("no cipher suite in common"));
}

TEST_F(TlsHandshakeTest, RefusesSettingsThatWouldNotProtect) {
  const Pairs cases[] = {{{"ssl.cipher.suites", "AES128-SHA"}},
                         {{"ssl.cipher.suites", "TLS_RSA_WITH_NULL_SHA256"}},
                         {{"ssl.enabled.protocols", "TLSv1.1"}},
                         {{"ssl.client.auth", "yes"}},
                         {{"ssl.client.auth", "required"}, {"ssl.truststore.certificates", ""}},
                         {{"ssl.principal.mapping.rules", "RULE:x"}}};
  for (const Pairs& bad : cases)
    EXPECT_THAT(error_of(make_tls_server(server_settings(bad))), HasSubstr(bad.begin()->first));
  EXPECT_THAT(error_of(make_tls_server({})), HasSubstr("ssl.keystore.location is not set"));
  EXPECT_FALSE(make_tls_client(settings_of({{"ssl.endpoint.identification.algorithm", "htps"}})));
}

TEST(ClientHello, IsWholeExactlyAtItsLastByteHoweverItIsDivided) {
  std::mt19937 random(1);
  for (int round = 0; round < 200; ++round) {
    std::string message(4 + random() % 600, 'x'), bytes;
    store_be<uint32_t>(mutable_bytes(as_bytes(message)).data(),
                       static_cast<uint32_t>(1 << 24 | (message.size() - 4)));
    while (!message.empty()) {
      const size_t size = std::min<size_t>(message.size(), 1 + random() % (1U << random() % 10));
      bytes += {22, 3, 1, static_cast<char>(size >> 8), static_cast<char>(size)};
      bytes += message.substr(0, size);
      message.erase(0, size);
    }
    for (size_t size = 0; size <= bytes.size(); ++size)
      ASSERT_EQ(has_whole_client_hello(std::string_view(bytes).substr(0, size)), size == bytes.size())
          << round;
  }
  EXPECT_FALSE(has_whole_client_hello("\x16\x03\x01\x01\x01\x01\x10\x01\x01"));
}

}  // namespace
}  // namespace tributary::transport
