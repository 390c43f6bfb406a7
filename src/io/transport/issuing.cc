#include "issuing.h"

#include "tributary/base/endpoint.h"

namespace tributary::transport {
namespace {

constexpr int kSerialBits = 127;

std::vector<std::pair<int, std::string>> extensions_of(const CertificateOrder& order) {
  std::vector<std::pair<int, std::string>> extensions = {
      {NID_basic_constraints, order.is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE"},
      {NID_key_usage, order.is_authority ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature"},
      {NID_subject_key_identifier, "hash"},
      {NID_authority_key_identifier, "keyid"}};
  if (!order.usage.empty()) extensions.emplace_back(NID_ext_key_usage, order.usage);
  std::vector<std::string> names;
  names.reserve(order.hosts.size());
  for (const std::string& host : order.hosts) names.push_back((is_address(host) ? "IP:" : "DNS:") + host);
  if (!names.empty()) extensions.emplace_back(NID_subject_alt_name, fmt::format("{}", fmt::join(names, ",")));
  return extensions;
}

}  // namespace

Result<Key> generate_key() {
  Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  if (!key) return fail(Errc::kIo, "cannot generate a key: " + openssl_error());
  return key;
}

Result<Certificate> issue_certificate(const CertificateOrder& order, EVP_PKEY* key, X509* issuer,
                                      EVP_PKEY* signer) {
  Certificate made(X509_new());
  X509* certificate = made.get();
  if (issuer == nullptr) issuer = certificate;
  const Owned<BIGNUM, BN_free> serial(BN_new());
  const ByteView name = as_bytes(order.common_name);
  bool good = made && serial && X509_set_version(certificate, X509_VERSION_3) == 1 &&
              BN_rand(serial.get(), kSerialBits, BN_RAND_TOP_ONE, BN_RAND_BOTTOM_ANY) == 1 &&
              BN_to_ASN1_INTEGER(serial.get(), X509_get_serialNumber(certificate)) != nullptr &&
              X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), NID_commonName, MBSTRING_UTF8,
                                         name.data(), static_cast<int>(name.size()), -1, 0) == 1 &&
              X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1 &&
              ASN1_TIME_set(X509_getm_notBefore(certificate), order.from / 1000) != nullptr &&
              ASN1_TIME_set(X509_getm_notAfter(certificate), order.until / 1000) != nullptr &&
              X509_set_pubkey(certificate, key) == 1;
  X509V3_CTX context{};
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  for (const auto& [kind, value] : extensions_of(order)) {
    if (!good || (kind == NID_authority_key_identifier && issuer == certificate)) continue;
    const Owned<X509_EXTENSION, X509_EXTENSION_free> extension(
        X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
    good = extension && X509_add_ext(certificate, extension.get(), -1) == 1;
  }
  if (good && X509_sign(certificate, signer, EVP_sha256()) > 0) return made;
  return fail(Errc::kIo,
              fmt::format("cannot create the certificate of {}: {}", order.common_name, openssl_error()));
}

}  // namespace tributary::transport
