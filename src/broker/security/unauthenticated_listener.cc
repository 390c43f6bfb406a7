#include "security/unauthenticated_listener.h"

#include <fmt/format.h>

#include "tributary/base/endpoint.h"
#include "tributary/config/security_settings.h"

namespace tributary::broker {

std::optional<std::string> authentication_warning(const config::Values& values, std::string_view listener,
                                                  config::SecurityProtocol protocol, std::string_view host) {
  using enum config::SecurityProtocol;
  if (is_loopback(host) || protocol == kSaslPlaintext || protocol == kSaslSsl) return std::nullopt;
  if (protocol == kSsl &&
      config::SecuritySettings::of_listener(values, listener).get("ssl.client.auth") == "required")
    return std::nullopt;
  return fmt::format(
      "listener {} has no authentication: anyone who can reach its port {}. Use SASL{}, or listen on "
      "127.0.0.1 only; see docs/operate/security.md",
      listener,
      values.get_string("authorizer.class.name").empty() ? "can read, write and delete all data"
                                                         : "has the permissions of User:ANONYMOUS",
      protocol == kSsl ? " or ssl.client.auth=required" : "");
}

}  // namespace tributary::broker
