#include "tributary/security/host_address.h"

#include <arpa/inet.h>

#include <algorithm>

#include "tributary/base/parse_number.h"
#include "tributary/security/principal.h"
#include "tributary/security/rule.h"

namespace tributary::security {
namespace {

// Kafka takes numbers with zeros in front for decimal ones, which inet_pton() refuses.
bool read_ipv4(std::string_view text, in6_addr& to) {
  for (size_t i = 0; i < 4; ++i) {
    const size_t end = i < 3 ? text.find('.') : text.size();
    const auto number = end <= 3 ? parse_number<uint8_t>(text.substr(0, end)) : std::nullopt;
    if (!number) return false;
    to.s6_addr[i] = *number;
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return true;
}

// Brackets and a scope say nothing about the address. To Java, a mapped IPv4 address is not one of IPv6.
bool read_ipv6(std::string_view text, in6_addr& to) {
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  text = text.substr(0, text.find('%'));
  std::array<char, INET6_ADDRSTRLEN> copy{};
  if (text.size() >= copy.size() || text.find('\0') != std::string_view::npos) return false;
  std::ranges::copy(text, copy.begin());
  return ::inet_pton(AF_INET6, copy.data(), &to) == 1 && !IN6_IS_ADDR_V4MAPPED(&to);
}

}  // namespace

std::optional<std::string> address_text(const std::string& host) {
  std::array<uint8_t, 4> bytes{};
  if (host == kWildcard || is_network(host)) return host;
  if (::inet_pton(AF_INET, host.c_str(), bytes.data()) == 1) return host_text(bytes);
  in6_addr address{};
  if (::inet_pton(AF_INET6, host.c_str(), &address) != 1) return std::nullopt;
  return host_text(ByteView(address.s6_addr).last(IN6_IS_ADDR_V4MAPPED(&address) ? 4 : 16));
}

HostBits::HostBits(std::string_view host) {
  const size_t slash = host.find('/');
  const std::string_view address = host.substr(0, slash);
  const bool is_ipv6 = address.find(':') != std::string_view::npos;
  in6_addr bytes{};
  if (!(is_ipv6 ? read_ipv6(address, bytes) : read_ipv4(address, bytes))) return;
  const size_t all = is_ipv6 ? 128 : 32;
  const size_t bits =
      slash == std::string_view::npos ? all : parse_number<size_t>(host.substr(slash + 1)).value_or(all + 1);
  if (bits > all) return;
  text_[size_++] = '/';
  text_[size_++] = is_ipv6 ? '6' : '4';
  for (size_t bit = 0; bit < bits; ++bit)
    text_[size_++] = (bytes.s6_addr[bit / 8] & (0x80 >> (bit % 8))) != 0 ? '1' : '0';
}

bool is_network(std::string_view host) {
  return host.find('/') != std::string_view::npos && !HostBits(host).text().empty();
}

bool covers_host(std::string_view of_rule, std::string_view host) {
  return of_rule == kWildcard || of_rule == host ||
         (is_network(of_rule) && HostBits(host).text().starts_with(HostBits(of_rule).text()));
}

}  // namespace tributary::security
