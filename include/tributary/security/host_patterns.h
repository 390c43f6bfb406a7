// A list of the addresses that may be connected to.
#pragma once
#include <string>
#include <vector>

#include "tributary/base/endpoint.h"
#include "tributary/base/result.h"

namespace tributary::security {

class HostPatterns {
 public:
  // A pattern is a name, `*.` and a domain, an IP address or a network such as 10.1.0.0/16, each with or
  // without a port. IPv6 needs brackets before a port.
  static Result<HostPatterns> parse(const std::vector<std::string>& patterns);
  // Names are not resolved: a name does not match the network that it is in.
  bool matches(const Endpoint& address) const;

 private:
  struct Pattern {
    std::string name;              // in lower case; a domain begins with a dot
    std::vector<uint8_t> network;  // if it is not a name
    size_t bits = 0;
    uint16_t port = 0;  // 0: any
  };
  static std::optional<Pattern> parse_one(std::string_view text);

  std::vector<Pattern> patterns_;
};

}  // namespace tributary::security
