#include "tls_errors.h"

#include "certificate.h"
#include "tributary/base/time_text.h"

namespace tributary::transport {
namespace {

std::string_view peer_of(const Context& context) {
  return context.side == Side::kServer ? "the client" : "the server";
}

std::string no_common_version(const Context& context) {
  SSL_CTX* openssl = context.openssl.get();
  const bool v12 = SSL_CTX_get_min_proto_version(openssl) == TLS1_2_VERSION;
  const bool v13 = SSL_CTX_get_max_proto_version(openssl) == TLS1_3_VERSION;
  return fmt::format(
      "{} has no TLS version in common with this side, which speaks {}{}{} and never TLS 1.0 or "
      "1.1; compare ssl.enabled.protocols",
      peer_of(context), v12 ? "TLSv1.2" : "", v12 && v13 ? " and " : "", v13 ? "TLSv1.3" : "");
}

std::string own_certificate_refused(const Context& context, int alert) {
  const Stores& stores = context.stores;
  const std::string_view peer = peer_of(context);
  if (!stores.key) {
    return fmt::format("{} requires a client certificate; set {}", peer,
                       context.settings.name_of("ssl.keystore.location"));
  }
  const X509* own = stores.chain.front().get();
  const std::string issuer = shown(issuer_of(stores.chain.back().get()));
  const std::string name = fmt::format("{} in {}", shown(subject_of(own)), stores.chain_source);
  if (alert == SSL_AD_UNKNOWN_CA) {
    return fmt::format("{} does not trust {}, the issuer of {}; add that CA to its trust store", peer, issuer,
                       name);
  }
  if (alert == SSL_AD_CERTIFICATE_EXPIRED) {
    return fmt::format("{} reports that {} or its issuer has expired; it is valid until {}", peer, name,
                       to_rfc3339(valid_until(own)));
  }
  const std::string other = context.side == Side::kServer
                                ? fmt::format("it has connected to a host other than {}", shown_hosts(own))
                                : "the certificate is not valid for clientAuth";
  return fmt::format("{} rejected {} ({}): either {} does not trust {}, or {}", peer, name,
                     SSL_alert_desc_string_long(alert), peer, issuer, other);
}

}  // namespace

std::string explain_refused_chain(const Context& context, X509_STORE_CTX* check, const std::string& host) {
  const X509* leaf = X509_STORE_CTX_get0_cert(check);
  const X509* faulty = X509_STORE_CTX_get_current_cert(check);
  if (faulty == nullptr) faulty = leaf;
  std::string name = fmt::format("{}'s certificate {}", peer_of(context), shown(subject_of(leaf)));
  const std::string part = X509_cmp(faulty, leaf) == 0
                               ? name
                               : fmt::format("the issuer {} of {}", shown(subject_of(faulty)), name);
  const std::string& trust = context.stores.trust_source;
  switch (const int error = X509_STORE_CTX_get_error(check)) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return fmt::format("{} expired on {}; renew it", part, to_rfc3339(valid_until(faulty)));
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return fmt::format("{} is not valid before {}; check the clocks", part, to_rfc3339(valid_from(faulty)));
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return fmt::format(
          "{} is not valid for the host {}: it lists {}; connect using one of these names, or issue a "
          "certificate for this host",
          name, shown(host), shown_hosts(leaf));
    case X509_V_ERR_INVALID_PURPOSE:
      return fmt::format("{} is not valid for {}; issue one with that extended key usage", part,
                         context.side == Side::kServer ? "clientAuth" : "serverAuth");
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return fmt::format(
          "{} is not trusted: the issuer {} is not in {}; add that CA to {}, or let {} send its whole chain",
          name, shown(issuer_of(faulty)), trust.empty() ? "the system's trust store" : trust,
          context.settings.name_of("ssl.truststore.location"), peer_of(context));
    default:
      return fmt::format("{} is not trusted: {}", part, X509_verify_cert_error_string(error));
  }
}

std::string explain_alert(const Context& context, int alert) {
  switch (alert) {
    case SSL_AD_UNKNOWN_CA:
    case SSL_AD_CERTIFICATE_EXPIRED:
    case SSL_AD_BAD_CERTIFICATE:
    case SSL_AD_CERTIFICATE_UNKNOWN:
    case SSL_AD_UNSUPPORTED_CERTIFICATE:
    case SSL_AD_CERTIFICATE_REQUIRED:
      return own_certificate_refused(context, alert);
    case SSL_AD_PROTOCOL_VERSION:
      return no_common_version(context);
    case SSL_AD_HANDSHAKE_FAILURE:
      return fmt::format(
          "{} rejected the TLS handshake; compare ssl.cipher.suites{}", peer_of(context),
          context.stores.key ? "" : ", and set ssl.keystore.location if it requires a client certificate");
    default:
      return fmt::format("{} closed the TLS connection with the alert \"{}\"; its log may say why",
                         peer_of(context), SSL_alert_desc_string_long(alert));
  }
}

std::string explain_openssl_error(const Context& context) {
  const unsigned long error = ERR_peek_last_error();
  const std::string reason = openssl_error();
  switch (ERR_GET_LIB(error) == ERR_LIB_SSL ? ERR_GET_REASON(error) : 0) {
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_VERSION_TOO_LOW:
      return no_common_version(context);
    case SSL_R_NO_SHARED_CIPHER:
      return fmt::format("{} has no cipher suite in common with this side; compare ssl.cipher.suites",
                         peer_of(context));
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
      return fmt::format(
          "the client presented no certificate, but {} is required; give it a key store with a certificate "
          "from a CA in {}",
          context.settings.name_of("ssl.client.auth"), context.stores.trust_source);
    case SSL_R_EXCESSIVE_MESSAGE_SIZE:
      return fmt::format(
          "{} has sent a TLS handshake message that is too large; shorten its certificate chain",
          peer_of(context));
    default:
      return fmt::format("TLS with {} has failed: {}", peer_of(context), reason);
  }
}

}  // namespace tributary::transport
