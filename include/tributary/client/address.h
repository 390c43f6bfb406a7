// Parses and prints addresses of brokers, such as `host:port,host:port`. The functions are pure.
#pragma once
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"

namespace tributary::client {

inline constexpr uint16_t kDefaultPort = 9092;

struct Address {
  std::string host;
  uint16_t port = kDefaultPort;

  std::string to_string() const;  // puts an IPv6 host in brackets
  auto operator<=>(const Address&) const = default;
};

// Parses a list with commas. The port may be missing, `[::1]:9092` is IPv6, and `PLAINTEXT://` or rpk's
// `brokers=` may come first.
Result<std::vector<Address>> parse_addresses(std::string_view list);
std::string join(const std::vector<Address>& addresses);

}  // namespace tributary::client
