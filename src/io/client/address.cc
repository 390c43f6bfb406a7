#include "tributary/client/address.h"

#include <fmt/format.h>

#include "tributary/base/endpoint.h"
#include "tributary/base/text.h"

namespace tributary::client {
namespace {

tl::unexpected<Error> bad(std::string_view text, std::string_view why) {
  return fail(Errc::kInvalidArgument, fmt::format("'{}' is not a broker address: {}", text, why));
}

Result<Address> parse_address(std::string_view text) {
  std::string_view rest = text;
  if (const size_t scheme = rest.find("://"); scheme != std::string_view::npos) {
    if (rest.substr(0, scheme) != "PLAINTEXT")
      return bad(text, "give host:port, and --tls or --user if the listener needs them");
    rest.remove_prefix(scheme + 3);
  }
  const auto endpoint = parse_endpoint(rest, kDefaultPort);
  if (!endpoint) return bad(text, "expected host:port");
  return Address{endpoint->host, endpoint->port};
}

}  // namespace

std::string Address::to_string() const { return join_address(host, port); }

Result<std::vector<Address>> parse_addresses(std::string_view list) {
  constexpr std::string_view kKey = "brokers=";
  if (list.starts_with(kKey)) list.remove_prefix(kKey.size());
  std::vector<Address> addresses;
  for (const std::string& text : split(list, ',')) {
    TRIBUTARY_ASSIGN(Address address, parse_address(text));
    addresses.push_back(std::move(address));
  }
  if (addresses.empty()) return bad(list, "expected host:port");
  return addresses;
}

std::string join(const std::vector<Address>& addresses) {
  std::string text;
  for (const Address& address : addresses) text += (text.empty() ? "" : ",") + address.to_string();
  return text;
}

}  // namespace tributary::client
