#include "tributary/base/endpoint.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include "tributary/base/parse_number.h"

namespace tributary {
namespace {

bool is_ipv6(std::string_view host) {
  in6_addr address;
  return ::inet_pton(AF_INET6, std::string(host.substr(0, host.find('%'))).c_str(), &address) == 1;
}

bool is_host(std::string_view host) {
  return !host.empty() && (host.find_first_of(":[]") == std::string_view::npos || is_ipv6(host));
}

}  // namespace

AddressParts split_address(std::string_view text) {
  const size_t colon = text.ends_with(']') ? std::string_view::npos : text.rfind(':');
  AddressParts parts{text.substr(0, colon), std::nullopt};
  if (colon != std::string_view::npos) parts.port = text.substr(colon + 1);
  if (parts.host.starts_with('[') && parts.host.ends_with(']'))
    parts.host = parts.host.substr(1, parts.host.size() - 2);
  return parts;
}

std::optional<Endpoint> parse_endpoint(std::string_view text, uint16_t default_port) {
  const AddressParts parts = split_address(text);
  const uint16_t port = parts.port ? parse_number<uint16_t>(*parts.port).value_or(0) : default_port;
  if (!is_host(parts.host) || port == 0) return std::nullopt;
  return Endpoint{{}, std::string(parts.host), port};
}

std::string join_address(std::string_view host, uint16_t port) {
  return fmt::format("{}:{}", with_brackets(host), port);
}

std::string with_brackets(std::string_view host) {
  const bool is_bare = host.find(':') != std::string_view::npos && !host.starts_with('[');
  return is_bare ? fmt::format("[{}]", host) : std::string(host);
}

bool is_address(const std::string& host) {
  in6_addr address{};
  return inet_pton(AF_INET, host.c_str(), &address) == 1 || inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

bool is_loopback(std::string_view host) {
  return host == "localhost" || host.starts_with("localhost.") || host.starts_with("127.") || host == "::1";
}

bool is_every_interface(std::string_view host) { return host.empty() || host == "0.0.0.0" || host == "::"; }

std::string listening_address(std::string_view host, uint16_t port) {
  return join_address(is_every_interface(host) ? "*" : host, port);
}

}  // namespace tributary
