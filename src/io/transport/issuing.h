// Makes keys and certificates.
#pragma once
#include <string>
#include <vector>

#include "openssl.h"
#include "tributary/base/ids.h"
#include "tributary/base/result.h"

namespace tributary::transport {

struct CertificateOrder {
  std::string common_name;
  bool is_authority = false;
  std::string usage;  // serverAuth, clientAuth, or both with a comma; empty for an authority
  std::vector<std::string> hosts;
  TimestampMs from = 0;
  TimestampMs until = 0;
};

// On the curve P-256, which every client knows, and which signs ten times as fast as RSA.
Result<Key> generate_key();
// Without `issuer`, the certificate is self-signed, and `signer` must be `key`.
Result<Certificate> issue_certificate(const CertificateOrder& order, EVP_PKEY* key, X509* issuer,
                                      EVP_PKEY* signer);

}  // namespace tributary::transport
