// What can be said about the TLS settings of a listener before anybody connects.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "tributary/transport/reloadable_tls.h"

namespace tributary::transport {

struct ListenerToCheck {
  std::string name;
  config::SecuritySettings settings;
  std::string advertised_host;  // empty if it is not known
  NodeUse use = NodeUse::kNone;
};

struct TlsFindings {
  std::vector<std::string> errors;  // the listener cannot work, or nodes would refuse each other
  std::vector<std::string> warnings;
};

// Reads files.
TlsFindings check_listener(const ListenerToCheck& listener, TimestampMs now);

// Returns the user name that a listener with these settings gives to a certificate.
std::optional<std::string> user_name_for(const config::SecuritySettings& settings, std::string_view subject);
// The same for its own certificate. Reads files.
std::optional<std::string> own_user_name(const config::SecuritySettings& settings);

// Returns a warning from 30 days before the certificate expires.
std::optional<std::string> expiry_warning(const CertificateInUse& certificate, TimestampMs now);

}  // namespace tributary::transport
