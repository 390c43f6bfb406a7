#include "context.h"

#include <strings.h>

#include "certificate.h"
#include "store_checks.h"
#include "tributary/base/clock.h"

namespace tributary::transport {
namespace {

using config::SecuritySettings;

// AES-128-GCM is the fastest where the processor has instructions for AES.
constexpr const char* kSuites13 =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";
constexpr const char* kSuites12 = "ECDHE+AES128+AESGCM:ECDHE+AES256+AESGCM:ECDHE+CHACHA20";
constexpr long kLargestClientChain = 32 * 1024;  // as in Java
constexpr int kLongestChain = 10;
constexpr size_t kMostNamedAuthorities = 64;

tl::unexpected<Error> bad_setting(const SecuritySettings& settings, std::string_view key,
                                  std::string_view why) {
  return fail(Errc::kInvalidArgument, fmt::format("{} {}", settings.name_of(key), why));
}

bool is_word(const std::string& value, const char* word) { return strcasecmp(value.c_str(), word) == 0; }

struct Versions {
  bool v12 = true;
  bool v13 = true;
};

// Many files still list older versions beside these.
Result<Versions> enabled_versions(const SecuritySettings& settings) {
  const std::vector<std::string> names = settings.get_list("ssl.enabled.protocols");
  Versions versions{names.empty(), names.empty()};
  for (const std::string& name : names) {
    if (name == "TLSv1.2") {
      versions.v12 = true;
    } else if (name == "TLSv1.3") {
      versions.v13 = true;
    } else if (name != "TLSv1.1" && name != "TLSv1" && name != "SSLv3" && name != "SSLv2Hello") {
      return bad_setting(settings, "ssl.enabled.protocols",
                         fmt::format("has the unknown version {:?}; use TLSv1.2 and TLSv1.3", name));
    }
  }
  if (versions.v12 || versions.v13) return versions;
  return bad_setting(settings, "ssl.enabled.protocols",
                     "has only versions that are insecure; use TLSv1.2 and TLSv1.3");
}

// Switches off the versions for which no suite is listed.
Status set_suites(SSL_CTX* openssl, const SecuritySettings& settings, Versions& versions) {
  const std::vector<std::string> names = settings.get_list("ssl.cipher.suites");
  std::string suites12 = names.empty() ? kSuites12 : "", suites13 = names.empty() ? kSuites13 : "";
  for (const std::string& name : names) {
    if (name == "TLS_EMPTY_RENEGOTIATION_INFO_SCSV" || name.starts_with("TLS_ECDH_"))
      continue;  // Java's only
    const std::string_view own_name = OPENSSL_cipher_name(name.c_str());
    if (own_name == "(NONE)") {
      return bad_setting(
          settings, "ssl.cipher.suites",
          fmt::format("has the unknown cipher suite {:?}; use IANA's names, as in TLS_AES_128_GCM_SHA256",
                      name));
    }
    std::string& suites = own_name.starts_with("TLS_") ? suites13 : suites12;
    suites += fmt::format("{}{}", suites.empty() ? "" : ":", own_name);
  }
  versions.v13 =
      versions.v13 && !suites13.empty() && SSL_CTX_set_ciphersuites(openssl, suites13.c_str()) == 1;
  versions.v12 = versions.v12 && !suites12.empty() &&
                 SSL_CTX_set_cipher_list(openssl, (suites12 + ":!aNULL:!eNULL").c_str()) == 1;
  ERR_clear_error();
  if (versions.v12 || versions.v13) return {};
  return bad_setting(settings, "ssl.cipher.suites",
                     "has no secure cipher suite for the versions in ssl.enabled.protocols");
}

Status set_protocol(const Context& context) {
  SSL_CTX* openssl = context.openssl.get();
  TRIBUTARY_ASSIGN(Versions versions, enabled_versions(context.settings));
  TRIBUTARY_TRY(set_suites(openssl, context.settings, versions));
  if (context.side == Side::kClient && versions.v12 && context.settings.get("ssl.protocol") == "TLSv1.2")
    versions.v13 = false;
  SSL_CTX_set_min_proto_version(openssl, versions.v12 ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(openssl, versions.v13 ? TLS1_3_VERSION : TLS1_2_VERSION);
  SSL_CTX_set_options(openssl,
                      SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  // Without NO_AUTO_CHAIN, OpenSSL verifies our own certificate in each handshake.
  SSL_CTX_set_mode(openssl, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN);
  SSL_CTX_set_session_cache_mode(openssl, SSL_SESS_CACHE_OFF);
  return {};
}

Status set_stores(const Context& context) {
  SSL_CTX* openssl = context.openssl.get();
  const Stores& stores = context.stores;
  for (const Certificate& certificate : stores.chain) {
    const bool taken =
        &certificate == stores.chain.data()
            ? SSL_CTX_use_cert_and_key(openssl, certificate.get(), stores.key.get(), nullptr, 1) == 1
            : SSL_CTX_add1_chain_cert(openssl, certificate.get()) == 1;
    if (taken) continue;
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} in {} cannot be used ({}); it needs RSA with at least 2048 bits or an elliptic "
                    "curve, and a signature with SHA-256 or better",
                    shown(subject_of(certificate.get())), stores.chain_source, openssl_error()));
  }
  for (const Certificate& certificate : stores.trusted)
    X509_STORE_add_cert(SSL_CTX_get_cert_store(openssl), certificate.get());
  // As in Java, every certificate of the trust store is an anchor.
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(openssl), X509_V_FLAG_PARTIAL_CHAIN);
  SSL_CTX_set_verify_depth(openssl, kLongestChain);
  return {};
}

// A ticket says when the client's chain expires. The tickets of a resumed session inherit that.
int note_expiry_in_ticket(SSL* ssl, void*) {
  const STACK_OF(X509)* chain = SSL_get0_verified_chain(ssl);
  if (SSL_session_reused(ssl) == 1 || sk_X509_num(chain) <= 0) return 1;
  TimestampMs end = std::numeric_limits<TimestampMs>::max();
  for (int i = 0; i < sk_X509_num(chain); ++i) end = std::min(end, valid_until(sk_X509_value(chain, i)));
  return SSL_SESSION_set1_ticket_appdata(SSL_get_session(ssl), &end, sizeof end);
}

SSL_TICKET_RETURN judge_ticket(SSL*, SSL_SESSION* session, const unsigned char*, size_t,
                               SSL_TICKET_STATUS status, void*) {
  if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW)
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  void* note = nullptr;
  size_t size = 0;
  TimestampMs end = std::numeric_limits<TimestampMs>::max();
  SSL_SESSION_get0_ticket_appdata(session, &note, &size);
  if (size == sizeof end) std::memcpy(&end, note, size);
  if (SystemClock().wall_ms() >= end) return SSL_TICKET_RETURN_IGNORE_RENEW;
  return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}

Status set_client_auth(const Context& context) {
  SSL_CTX* openssl = context.openssl.get();
  const std::string wish = context.settings.get("ssl.client.auth");
  if (wish.empty() || is_word(wish, "none")) return {};
  if (!is_word(wish, "required") && !is_word(wish, "requested"))
    return bad_setting(context.settings, "ssl.client.auth", "must be required, requested or none");
  if (context.stores.trusted.empty()) {
    return bad_setting(context.settings, "ssl.client.auth",
                       fmt::format("is {}, but no CA for client certificates is set; set {}", wish,
                                   context.settings.name_of("ssl.truststore.location")));
  }
  SSL_CTX_set_verify(
      openssl, SSL_VERIFY_PEER | (is_word(wish, "required") ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0), nullptr);
  SSL_CTX_set_max_cert_list(openssl, kLargestClientChain);
  // Java's clients choose their certificate by these names.
  if (context.stores.trusted.size() > kMostNamedAuthorities) return {};
  for (const Certificate& authority : context.stores.trusted) SSL_CTX_add_client_CA(openssl, authority.get());
  return {};
}

Status set_up_server(Context& context) {
  SSL_CTX* openssl = context.openssl.get();
  const SecuritySettings& settings = context.settings;
  if (!context.stores.key) {
    return bad_setting(
        settings, "ssl.keystore.location",
        "is not set, but TLS needs a key and a certificate; `tributary tls init` creates them");
  }
  auto rules = PrincipalRules::parse(settings.get("ssl.principal.mapping.rules"));
  if (!rules)
    return bad_setting(settings, "ssl.principal.mapping.rules", "is invalid: " + rules.error().message);
  context.rules = *std::move(rules);
  constexpr std::string_view kSessions = "tributary";
  SSL_CTX_set_session_id_context(openssl, as_bytes(kSessions).data(), kSessions.size());
  SSL_CTX_set_session_ticket_cb(openssl, note_expiry_in_ticket, judge_ticket, nullptr);
  SSL_CTX_set_num_tickets(openssl, 1);  // for each, OpenSSL decodes the client's certificate again
  SSL_CTX_set_dh_auto(openssl, 1);
  return set_client_auth(context);
}

Status set_up_client(Context& context) {
  constexpr std::string_view kKey = "ssl.endpoint.identification.algorithm";
  const std::string algorithm = context.settings.get(kKey);
  context.checks_host = !algorithm.empty() && !is_word(algorithm, "none");
  if (context.checks_host && !is_word(algorithm, "https"))
    return bad_setting(context.settings, kKey,
                       "must be https, or empty to accept a certificate for any host");
  if (context.stores.trusted.empty()) SSL_CTX_set_default_verify_paths(context.openssl.get());
  SSL_CTX_set_verify(context.openssl.get(), SSL_VERIFY_PEER, nullptr);
  SSL_CTX_set_options(context.openssl.get(), SSL_OP_NO_TICKET);
  return {};
}

}  // namespace

Result<std::shared_ptr<const Context>> make_context(Side side, const SecuritySettings& settings) {
  auto context = std::make_shared<Context>();
  context->side = side;
  context->settings = settings;
  TRIBUTARY_ASSIGN(context->stores, load_stores(settings));
  context->certificates = certificates_in_use(context->stores);
  context->openssl.reset(SSL_CTX_new(side == Side::kServer ? TLS_server_method() : TLS_client_method()));
  if (!context->openssl) return fail(Errc::kIo, "OpenSSL cannot be set up: " + openssl_error());
  TRIBUTARY_TRY(set_protocol(*context));
  TRIBUTARY_TRY(set_stores(*context));
  TRIBUTARY_TRY(side == Side::kServer ? set_up_server(*context) : set_up_client(*context));
  ERR_clear_error();
  return context;
}

}  // namespace tributary::transport
