#include "tributary/transport/tls_context.h"

namespace tributary::transport {

Result<std::shared_ptr<const TlsServer>> make_tls_server(const config::SecuritySettings&) {
  return fail(Errc::kUnsupported, "TLS is not supported yet");
}

Result<std::shared_ptr<const TlsClient>> make_tls_client(const config::SecuritySettings&) {
  return fail(Errc::kUnsupported, "TLS is not supported yet");
}

Result<PemStores> read_as_pem(const config::SecuritySettings&) {
  return fail(Errc::kUnsupported, "TLS is not supported yet");
}

}  // namespace tributary::transport
