#include "tributary/security/host_address.h"

#include <arpa/inet.h>

#include <array>

#include "tributary/security/principal.h"
#include "tributary/security/rule.h"

namespace tributary::security {

std::optional<std::string> address_text(const std::string& host) {
  std::array<uint8_t, 4> bytes{};
  if (host == kWildcard) return host;
  if (::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1) return host_text(bytes);
  in6_addr address{};
  if (::inet_pton(AF_INET6, host.c_str(), &address) != 1) return std::nullopt;
  return host_text(ByteView(address.s6_addr).last(IN6_IS_ADDR_V4MAPPED(&address) ? 4 : 16));
}

}  // namespace tributary::security
