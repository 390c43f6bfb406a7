#include "tributary/client/security.h"

#include "tributary/config/resolve.h"

namespace tributary::client {

Result<Security> make_security(const config::SecuritySettings& settings, const MakeTls& make_tls) {
  const std::string name = settings.find("security.protocol").value_or("PLAINTEXT");
  const auto protocol = config::parse_protocol(name);
  if (!protocol)
    return fail(Errc::kInvalidArgument,
                fmt::format("{} is {:?}; use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                            settings.name_of("security.protocol"), name));
  Security security;
  if (config::has_tls(*protocol)) {
    TRIBUTARY_ASSIGN(security.tls, make_tls(settings));
  }
  if (config::has_sasl(*protocol)) {
    TRIBUTARY_ASSIGN(security.sasl,
                     sasl::make_client(settings.find("sasl.mechanism").value_or("GSSAPI"), settings));
  }
  return security;
}

}  // namespace tributary::client
