// Says why TLS has failed, and what to do about it.
#pragma once
#include <string>

#include "context.h"

namespace tributary::transport {

// For a peer's chain that has just been refused. `host` is the server that a client has connected to.
std::string explain_refused_chain(const Context& context, X509_STORE_CTX* check, const std::string& host);
// For a fatal alert from the peer.
std::string explain_alert(const Context& context, int alert);
// For the last error of OpenSSL on this thread.
std::string explain_openssl_error(const Context& context);

}  // namespace tributary::transport
