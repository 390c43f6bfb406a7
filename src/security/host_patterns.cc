#include "tributary/security/host_patterns.h"

#include <arpa/inet.h>

#include "tributary/base/parse_number.h"

namespace tributary::security {
namespace {

// Empty if the text is no IP address.
std::vector<uint8_t> ip_bytes(const std::string& text) {
  std::vector<uint8_t> bytes(16);
  if (text.find('\0') != std::string::npos) return {};
  if (::inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1) return bytes;
  bytes.resize(::inet_pton(AF_INET, text.c_str(), bytes.data()) == 1 ? 4 : 0);
  return bytes;
}

// Empty if the text is no host name. A resolver would stop at a NUL, and see another name than is compared.
std::string host_name(std::string_view text) {
  std::string name;
  for (const char c : text) {
    if (std::isalnum(static_cast<unsigned char>(c)) == 0 && c != '-' && c != '_' && c != '.') return "";
    name += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  }
  if (name.ends_with('.')) name.pop_back();
  return name;
}

bool have_same_bits(const std::vector<uint8_t>& one, const std::vector<uint8_t>& other, size_t bits) {
  if (one.size() != other.size()) return false;
  for (size_t bit = 0; bit < bits; ++bit) {
    if (((one[bit / 8] ^ other[bit / 8]) & (0x80 >> (bit % 8))) != 0) return false;
  }
  return true;
}

}  // namespace

std::optional<HostPatterns::Pattern> HostPatterns::parse_one(std::string_view text) {
  Pattern pattern;
  const bool is_bare_ipv6 = !text.starts_with('[') && std::ranges::count(text, ':') > 1;
  const auto [host, port] = is_bare_ipv6 ? AddressParts{text, std::nullopt} : split_address(text);
  if (port && (pattern.port = parse_number<uint16_t>(*port).value_or(0)) == 0) return std::nullopt;
  const size_t slash = host.find('/');
  pattern.network = ip_bytes(std::string(host.substr(0, slash)));
  if (!pattern.network.empty()) {
    const size_t all = pattern.network.size() * 8;
    pattern.bits = slash == std::string_view::npos
                       ? all
                       : parse_number<size_t>(host.substr(slash + 1)).value_or(all + 1);
    return pattern.bits <= all ? std::optional(pattern) : std::nullopt;
  }
  if (host.starts_with('.')) return std::nullopt;
  pattern.name = host_name(host.substr(host.starts_with("*.") ? 1 : 0));
  return pattern.name.empty() || pattern.name == "." ? std::nullopt : std::optional(pattern);
}

Result<HostPatterns> HostPatterns::parse(const std::vector<std::string>& patterns) {
  HostPatterns all;
  for (const std::string& text : patterns) {
    auto pattern = parse_one(text);
    if (!pattern)
      return fail(Errc::kInvalidArgument,
                  fmt::format("{:?} is not a host; write kafka.example.com, *.example.com, 10.1.2.3 or "
                              "10.1.0.0/16, with or without a port",
                              text));
    all.patterns_.push_back(std::move(*pattern));
  }
  return all;
}

bool HostPatterns::matches(const Endpoint& address) const {
  const std::vector<uint8_t> ip = ip_bytes(address.host);
  const std::string name = ip.empty() ? host_name(address.host) : "";
  return std::ranges::any_of(patterns_, [&](const Pattern& pattern) {
    if (pattern.port != 0 && pattern.port != address.port) return false;
    if (pattern.name.empty()) return have_same_bits(pattern.network, ip, pattern.bits);
    return pattern.name.starts_with('.') ? name.ends_with(pattern.name) : name == pattern.name;
  });
}

}  // namespace tributary::security
