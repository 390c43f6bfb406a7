#include "store_checks.h"

#include <openssl/pem.h>

#include "certificate.h"
#include "tls_errors.h"
#include "tributary/base/time_text.h"
#include "tributary/transport/tls_checks.h"

namespace tributary::transport {
namespace {

constexpr TimestampMs kExpiryWarningMs = TimestampMs{30} * 24 * 3600 * 1000;
constexpr size_t kLargestOwnTrustStore = 16;

std::string own_name(const Stores& stores, const X509* certificate) {
  return fmt::format("{} in {}", shown(subject_of(certificate)), stores.chain_source);
}

void free_list(STACK_OF(X509) * list) { sk_X509_free(list); }

// Verifies the own chain as a peer with the same trust store would.
Status verify_own_chain(const Context& context, int purpose, TimestampMs now) {
  const Stores& stores = context.stores;
  X509* leaf = stores.chain.front().get();
  const Owned<X509_STORE, X509_STORE_free> trusted(X509_STORE_new());
  const Owned<STACK_OF(X509), free_list> chain(sk_X509_new_null());
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
  for (const Certificate& one : stores.trusted) X509_STORE_add_cert(trusted.get(), one.get());
  if (stores.trusted.empty()) X509_STORE_set_default_paths(trusted.get());
  for (const Certificate& one : stores.chain) sk_X509_push(chain.get(), one.get());
  X509_STORE_CTX_init(check.get(), trusted.get(), leaf, chain.get());
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_CTX_set_time(check.get(), 0, now / 1000);
  X509_STORE_CTX_set_purpose(check.get(), purpose);
  const bool good = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  if (good) return {};
  const int error = X509_STORE_CTX_get_error(check.get());
  const X509* faulty = X509_STORE_CTX_get_current_cert(check.get());
  if (faulty == nullptr) faulty = leaf;
  const std::string name = own_name(stores, leaf);
  const std::string trust = stores.trusted.empty() ? "the system's trust store" : stores.trust_source;
  switch (error) {
    case X509_V_ERR_INVALID_PURPOSE:
      return fail(
          Errc::kInvalidArgument,
          fmt::format("the certificate is not valid for {}: {}; issue one for serverAuth and clientAuth",
                      purpose == X509_PURPOSE_SSL_CLIENT ? "clientAuth" : "serverAuth", name));
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return fail(
          Errc::kNotFound,
          fmt::format(
              "issuer {} of {} is in neither file, {} and {}; add it to the chain or to the trust store",
              shown(issuer_of(faulty)), shown(subject_of(faulty)), stores.chain_source, trust));
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
      return fail(Errc::kDenied, fmt::format("{} is not trusted: its root {} is not in {}; add it to {}",
                                             name, shown(subject_of(faulty)), trust,
                                             context.settings.name_of("ssl.truststore.location")));
    default:
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} is not trusted by {}: {} {}", name, trust, shown(subject_of(faulty)),
                              time_fault(faulty, now).value_or(X509_verify_cert_error_string(error))));
  }
}

// An issuer that has expired need not matter: a peer may trust one below it.
Status check_time(const Stores& stores, TimestampMs now) {
  const auto fault = stores.key ? time_fault(stores.chain.front().get(), now) : std::nullopt;
  if (!fault) return {};
  return fail(Errc::kInvalidArgument, fmt::format("{} {}; put a valid certificate there",
                                                  own_name(stores, stores.chain.front().get()), *fault));
}

std::optional<std::string> user_name_of(const Context& context) {
  if (!context.stores.key) return std::nullopt;
  return user_name_for(context.settings, subject_of(context.stores.chain.front().get()));
}

void add_warnings(const ListenerToCheck& listener, const Context& context, TimestampMs now,
                  TlsFindings& found) {
  X509* leaf = context.stores.chain.front().get();
  // Released Helm charts match "NAME advertises HOST, but".
  if (!listener.advertised_host.empty() && !names_host(leaf, listener.advertised_host)) {
    found.warnings.push_back(
        fmt::format("{} advertises {}, but its certificate lists {}; clients that check host names will "
                    "reject it, so change advertised.listeners or the certificate in {}",
                    listener.name, listener.advertised_host, shown_hosts(leaf), context.stores.chain_source));
  }
  for (const std::string& version : listener.settings.get_list("ssl.enabled.protocols")) {
    if (version == "TLSv1.2" || version == "TLSv1.3") continue;
    found.warnings.push_back(fmt::format("{} lists {}, which is insecure and remains disabled",
                                         listener.settings.name_of("ssl.enabled.protocols"), version));
  }
  for (const CertificateInUse& certificate : context.certificates) {
    if (certificate.is_leaf && certificate.expires <= now) continue;  // check_time() has it
    if (auto warning = expiry_warning(certificate, now)) found.warnings.push_back(*std::move(warning));
  }
}

}  // namespace

Status check_usable(const Context& context, NodeUse use, TimestampMs now) {
  TRIBUTARY_TRY(check_time(context.stores, now));
  if (use == NodeUse::kNone || !context.stores.key) return {};
  Status good = use == NodeUse::kClient ? Status{} : verify_own_chain(context, X509_PURPOSE_SSL_SERVER, now);
  if (good && use != NodeUse::kServer) good = verify_own_chain(context, X509_PURPOSE_SSL_CLIENT, now);
  if (good) return {};
  return fail(Errc::kInvalidArgument, "nodes would reject each other, because " + good.error().message);
}

Status check_same_names(const Context& old, const Context& next) {
  if (!old.stores.key || !next.stores.key) return {};
  const X509 *before = old.stores.chain.front().get(), *after = next.stores.chain.front().get();
  if (next.settings.get("ssl.allow.dn.changes") != "true" &&
      X509_NAME_cmp(X509_get_subject_name(before), X509_get_subject_name(after)) != 0) {
    return fail(Errc::kInvalidArgument,
                fmt::format("{} has a different subject from the current certificate, {}; to allow that, "
                            "start the broker with ssl.allow.dn.changes=true",
                            own_name(next.stores, after), shown(subject_of(before))));
  }
  if (next.settings.get("ssl.allow.san.changes") == "true") return {};
  const std::vector<std::string> names = alternative_names(after);
  for (const std::string& name : alternative_names(before)) {
    if (std::ranges::count(names, name) != 0) continue;
    return fail(
        Errc::kInvalidArgument,
        fmt::format("{} lacks the alternative name {} of the current certificate; to allow that, start "
                    "the broker with ssl.allow.san.changes=true",
                    own_name(next.stores, after), shown(name)));
  }
  return {};
}

Status check_keeps_host(const Context& old, const Context& next, const std::string& host) {
  X509 *before = old.stores.chain.front().get(), *after = next.stores.chain.front().get();
  if (names_host(after, host) || !names_host(before, host) ||
      next.settings.get("ssl.allow.san.changes") == "true")
    return {};
  return fail(Errc::kInvalidArgument,
              fmt::format("clients would reject {}, because it lists {}, but not the advertised host {}",
                          own_name(next.stores, after), shown_hosts(after), host));
}

Status check_keeps_name(const Context& old, const Context& next, const std::set<std::string>& names) {
  const auto before = user_name_of(old), after = user_name_of(next);
  if (!before || !names.contains(*before) || (after && names.contains(*after))) return {};
  return fail(
      Errc::kInvalidArgument,
      fmt::format("nodes would reject each other, because the new certificate maps to {}, which is not in "
                  "super.users; keep the name {}, or add the new one on all nodes and restart them first",
                  after ? shown("User:" + *after) : "no user name", shown("User:" + *before)));
}

Status check_server_chain(const Context& client, std::string_view pem, const std::string& host) {
  const Bio text(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  std::vector<Certificate> certificates;
  const Owned<STACK_OF(X509), free_list> chain(sk_X509_new_null());
  const auto no_password = [](char*, int, int, void*) { return 0; };
  while (X509* one = PEM_read_bio_X509(text.get(), nullptr, no_password, nullptr))
    sk_X509_push(chain.get(), certificates.emplace_back(one).get());
  ERR_clear_error();
  if (certificates.empty()) return fail(Errc::kInvalidArgument, "it presents no certificate");
  const Owned<X509_STORE_CTX, X509_STORE_CTX_free> check(X509_STORE_CTX_new());
  X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(client.openssl.get()), certificates.front().get(),
                      chain.get());
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_CTX_set_purpose(check.get(), X509_PURPOSE_SSL_SERVER);
  if (client.checks_host && !host.empty()) demand_host(X509_STORE_CTX_get0_param(check.get()), host);
  const bool good = X509_verify_cert(check.get()) == 1;
  ERR_clear_error();
  return good ? Status{} : fail(Errc::kDenied, explain_refused_chain(client, check.get(), host));
}

std::optional<std::string> user_name_for(const config::SecuritySettings& settings, std::string_view subject) {
  const auto rules = PrincipalRules::parse(settings.get("ssl.principal.mapping.rules"));
  return rules ? rules->apply(subject) : std::nullopt;
}

std::optional<std::string> own_user_name(const config::SecuritySettings& settings) {
  const auto context = make_context(Side::kClient, settings);
  return context ? user_name_of(**context) : std::nullopt;
}

std::vector<CertificateInUse> certificates_in_use(const Stores& stores) {
  std::vector<CertificateInUse> all;
  const auto add = [&](const X509* one, const std::string& source, bool is_own) {
    all.push_back({source, subject_of(one), serial_of(one), valid_until(one), is_own, is_own && all.empty()});
  };
  for (const Certificate& one : stores.chain) add(one.get(), stores.chain_source, true);
  for (const Certificate& one : stores.trusted) {
    if (stores.trusted.size() <= kLargestOwnTrustStore ||
        (stores.key && X509_check_issued(one.get(), stores.chain.back().get()) == X509_V_OK)) {
      add(one.get(), stores.trust_source, false);
    }
  }
  return all;
}

std::optional<std::string> expiry_warning(const CertificateInUse& certificate, TimestampMs now) {
  if (certificate.expires - now > kExpiryWarningMs) return std::nullopt;
  const bool is_text = certificate.source.ends_with("ssl.keystore.certificate.chain");
  const std::string_view renewal = is_text ? "set a new certificate there, and restart the node"
                                           : "put a new certificate there, which needs no restart";
  return fmt::format(
      "{} in {} {} on {}; {}", shown(certificate.subject), certificate.source,
      certificate.expires <= now ? "expired" : "expires", to_rfc3339(certificate.expires),
      certificate.is_own ? renewal : "replace this CA certificate, or remove it if it is no longer needed");
}

TlsFindings check_listener(const ListenerToCheck& listener, TimestampMs now) {
  TlsFindings found;
  const auto about = [&](const Error& error) {
    return fmt::format("listener {}: {}", listener.name, error.message);
  };
  const auto made = make_context(Side::kServer, listener.settings);
  if (!made) return {{about(made.error())}, {}};
  const Context& context = **made;
  if (const Status usable = check_usable(context, listener.use, now); !usable) {
    (listener.use == NodeUse::kNone ? found.warnings : found.errors).push_back(about(usable.error()));
  } else if (listener.use == NodeUse::kNone) {
    // Clients may trust other authorities than this listener does, so a root of its own is no fault.
    const Status verified = verify_own_chain(context, X509_PURPOSE_SSL_SERVER, now);
    if (!verified && verified.error().code != Errc::kDenied)
      found.warnings.push_back(about(verified.error()));
  }
  add_warnings(listener, context, now, found);
  return found;
}

}  // namespace tributary::transport
