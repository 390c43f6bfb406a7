// Makes the sides of TLS from settings. These functions read files. An error names the setting or the file,
// and the remedy, but never a secret.
#pragma once
#include "tributary/config/security_settings.h"
#include "tributary/transport/tls.h"

namespace tributary::transport {

Result<std::shared_ptr<const TlsServer>> make_tls_server(const config::SecuritySettings& settings);
// Without a trust store, the client trusts the system's authorities.
Result<std::shared_ptr<const TlsClient>> make_tls_client(const config::SecuritySettings& settings);

// The key store and the trust store in PEM, whatever their format, for libraries that read nothing else. A
// text is empty if its store is not set.
struct PemStores {
  std::string key;  // not encrypted
  std::string chain;
  std::string trusted;
};
Result<PemStores> read_as_pem(const config::SecuritySettings& settings);

}  // namespace tributary::transport
