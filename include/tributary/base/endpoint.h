// Addresses as Kafka writes them: host:port, where an IPv6 host stands in brackets. All code that splits or
// joins addresses uses these functions. Elsewhere a host has no brackets.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace tributary {

// An Endpoint is the address of a node on one of its listeners.
struct Endpoint {
  std::string name;  // names the listener; may be empty
  std::string host;
  uint16_t port = 0;
  bool operator==(const Endpoint&) const = default;
};

struct AddressParts {
  std::string_view host;                 // may be empty
  std::optional<std::string_view> port;  // null if there is no colon behind the host
};
AddressParts split_address(std::string_view text);

// Returns null if the text is no address. Without a port the endpoint gets `default_port`, if that is not 0.
std::optional<Endpoint> parse_endpoint(std::string_view text, uint16_t default_port = 0);

std::string join_address(std::string_view host, uint16_t port);
std::string with_brackets(std::string_view host);  // adds them to an IPv6 address that has none

bool is_address(const std::string& host);  // IPv4 or IPv6, not a name
bool is_loopback(std::string_view host);
bool is_every_interface(std::string_view host);  // as the host of a listener
// The address of a listener for the log: *:9092 is every interface.
std::string listening_address(std::string_view host, uint16_t port);

}  // namespace tributary
