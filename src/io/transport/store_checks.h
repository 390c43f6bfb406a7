// Finds out from the stores alone whether handshakes will fail.
#pragma once
#include <vector>

#include "context.h"

namespace tributary::transport {

// Fails if the own certificate is not valid now, or if nodes would refuse each other.
Status check_usable(const Context& context, NodeUse use, TimestampMs now);
// Fails if the new certificate has another subject or fewer alternative names, unless the settings allow it.
Status check_same_names(const Context& old, const Context& next);
// Fails if only the old certificate names the host, unless the settings allow it.
Status check_keeps_host(const Context& old, const Context& next, const std::string& host);
// Fails if only the old certificate gives one of these user names, which are those of the super users.
Status check_keeps_name(const Context& old, const Context& next, const std::set<std::string>& names);
// Fails if this client would refuse a server with these certificates. Without a host, every name will do.
Status check_server_chain(const Context& client, std::string_view pem, const std::string& host);

// The own chain and the trusted certificates. Of a bundle of public authorities, only the own chain's.
std::vector<CertificateInUse> certificates_in_use(const Stores& stores);

}  // namespace tributary::transport
