// Parses listeners as Kafka does (KIP-103, and KIP-1000 for the controller's listeners).
#include <fmt/format.h>

#include "listeners.h"
#include "quorum.h"
#include "text.h"
#include "tributary/base/endpoint.h"
#include "tributary/config/units.h"

namespace tributary::config {
namespace {

using ProtocolMap = std::map<std::string, SecurityProtocol>;

constexpr std::pair<std::string_view, SecurityProtocol> kProtocols[] = {
    {"PLAINTEXT", SecurityProtocol::kPlaintext},
    {"SSL", SecurityProtocol::kSsl},
    {"SASL_PLAINTEXT", SecurityProtocol::kSaslPlaintext},
    {"SASL_SSL", SecurityProtocol::kSaslSsl}};

tl::unexpected<Error> wrong(std::string text) { return fail(Errc::kInvalidArgument, std::move(text)); }

Result<ProtocolMap> protocol_map(const Values& values) {
  ProtocolMap map;
  for (const std::string& pair : split_list(values.get_string("listener.security.protocol.map"))) {
    const size_t colon = pair.find(':');
    const std::string_view text = pair;
    if (colon == std::string::npos || colon == 0)
      return wrong(fmt::format("expected NAME:PROTOCOL in listener.security.protocol.map, got \"{}\"", pair));
    const auto protocol = parse_protocol(to_upper(trim(text.substr(colon + 1))));
    if (!protocol)
      return wrong(
          fmt::format("unknown security protocol \"{}\"; use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                      trim(text.substr(colon + 1))));
    if (!map.emplace(to_upper(trim(text.substr(0, colon))), *protocol).second)
      return wrong(
          fmt::format("listener.security.protocol.map contains {} twice", trim(text.substr(0, colon))));
  }
  return map;
}

bool good_host(std::string_view host) {
  return std::ranges::all_of(host, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) ||
           std::string_view("-%._:").find(c) != std::string_view::npos;
  });
}

class Resolver {
 public:
  explicit Resolver(const Values& values) : values_(values) {}

  Result<Listeners> resolve() {
    TRIBUTARY_ASSIGN(map_, protocol_map(values_));
    for (const std::string& name : values_.get_list("controller.listener.names"))
      result_.controller.push_back(to_upper(name));
    add_controller_protocols();
    TRIBUTARY_ASSIGN(result_.bind, parse_all("listeners"));
    TRIBUTARY_TRY(check_ports());
    TRIBUTARY_TRY(advertise());
    TRIBUTARY_TRY(check_advertised());
    TRIBUTARY_TRY(choose_inter_broker());
    TRIBUTARY_TRY(check_reachable());
    TRIBUTARY_TRY(choose_own_protocols());
    return std::move(result_);
  }

 private:
  bool is_controller(std::string_view name) const {
    return std::ranges::find(result_.controller, name) != result_.controller.end();
  }

  bool has_role(std::string_view role) const {
    const auto roles = values_.get_list("process.roles");
    return std::ranges::find(roles, role) != roles.end();
  }

  // As in Kafka, a controller's listener needs no entry in the protocol map if the map is not set.
  void add_controller_protocols() {
    if (values_.is_set("listener.security.protocol.map")) return;
    for (const std::string& name : result_.controller) map_.emplace(name, SecurityProtocol::kPlaintext);
  }

  Result<Listener> parse(std::string_view setting, std::string_view text) const {
    TRIBUTARY_ASSIGN(Listener listener, parse_listener(setting, text));
    const auto protocol = map_.find(listener.name);
    if (protocol == map_.end())
      return wrong(fmt::format("listener {} has no security protocol in listener.security.protocol.map",
                               listener.name));
    listener.protocol = protocol->second;
    return listener;
  }

  Result<std::vector<Listener>> parse_all(std::string_view setting) const {
    std::vector<Listener> listeners;
    for (const std::string& text : values_.get_list(setting)) {
      TRIBUTARY_ASSIGN(Listener listener, parse(setting, text));
      if (std::ranges::find(listeners, listener.name, &Listener::name) != listeners.end())
        return wrong(fmt::format("listener {} appears twice in {}", listener.name, setting));
      listeners.push_back(std::move(listener));
    }
    return listeners;
  }

  Status check_ports() const {
    for (size_t i = 0; i < result_.bind.size(); ++i)
      for (size_t j = 0; j < i; ++j)
        if (clash(result_.bind[i], result_.bind[j]))
          return wrong(fmt::format("listeners {} and {} use the same port {}", result_.bind[j].name,
                                   result_.bind[i].name, result_.bind[i].port));
    return {};
  }

  // Two listeners may share a port only if one has an IPv4 address and the other has an IPv6 address.
  static bool clash(const Listener& a, const Listener& b) {
    if (a.port != b.port || a.port == 0) return false;
    return !(is_ipv4(a.host) && is_ipv6(b.host)) && !(is_ipv6(a.host) && is_ipv4(b.host));
  }

  static bool is_ipv6(std::string_view host) { return host.find(':') != std::string_view::npos; }
  static bool is_ipv4(std::string_view host) {
    return !host.empty() && host.find_first_not_of("0123456789.") == std::string_view::npos;
  }

  // Clients do not see controller listeners. These advertise their own address if no other is set.
  Status advertise() {
    const bool given = values_.is_set("advertised.listeners");
    TRIBUTARY_ASSIGN(std::vector<Listener> all,
                     given ? parse_all("advertised.listeners") : Result<std::vector<Listener>>(result_.bind));
    for (Listener& listener : all)
      (is_controller(listener.name) ? result_.controller_advertised : result_.advertised)
          .push_back(std::move(listener));
    for (Listener listener : result_.bind) {
      if (!is_controller(listener.name) || find(result_.controller_advertised, listener.name)) continue;
      if (listener.host == "0.0.0.0" || listener.host == "::")
        listener.host.clear();  // the host name, as in Kafka
      result_.controller_advertised.push_back(std::move(listener));
    }
    // Nodes use the first of controller.listener.names.
    std::ranges::sort(result_.controller_advertised, {}, [this](const Listener& one) {
      return std::ranges::find(result_.controller, one.name);
    });
    return {};
  }

  static const Listener* find(const std::vector<Listener>& listeners, std::string_view name) {
    const auto found = std::ranges::find(listeners, name, &Listener::name);
    return found == listeners.end() ? nullptr : &*found;
  }

  Status check_advertised() const {
    for (const auto* list : {&result_.advertised, &result_.controller_advertised})
      for (const Listener& listener : *list) {
        if (!find(result_.bind, listener.name))
          return wrong(
              fmt::format("advertised.listeners contains {}, which is not in listeners", listener.name));
        if (listener.host == "0.0.0.0" || listener.host == "::")
          return wrong(
              fmt::format("listener {} cannot be advertised with the address {}, because clients cannot "
                          "connect to it; set advertised.listeners",
                          listener.name, listener.host));
      }
    if (has_role("broker") && result_.advertised.empty())
      return wrong("there is no listener for clients: controller.listener.names contains all listeners");
    return {};
  }

  Status choose_inter_broker() {
    const bool named = values_.is_set("inter.broker.listener.name");
    if (named && values_.is_set("security.inter.broker.protocol"))
      return wrong("set either inter.broker.listener.name or security.inter.broker.protocol, not both");
    result_.inter_broker =
        to_upper(values_.get_string(named ? "inter.broker.listener.name" : "security.inter.broker.protocol"));
    if (!has_role("broker") || find(result_.advertised, result_.inter_broker)) return {};
    if (named)
      return wrong(fmt::format("inter.broker.listener.name is {}, which is not an advertised listener",
                               result_.inter_broker));
    if (result_.advertised.size() > 1)
      return wrong(
          "there are several listeners; set inter.broker.listener.name to the one for connections between "
          "brokers");
    result_.inter_broker = result_.advertised[0].name;
    return {};
  }

  // Other listeners may be for ports that containers publish on their machine.
  Status check_reachable() const {
    const Listener* listener = find(result_.advertised, result_.inter_broker);
    if (listener == nullptr || is_reachable(values_, listener->host)) return {};
    return wrong(
        fmt::format("listener {} cannot be advertised as {}, because other machines in the cluster "
                    "cannot reach it there; set advertised.listeners",
                    listener->name, listener->host));
  }

  // A node that is only a controller need not know the brokers' listener.
  Status choose_own_protocols() {
    if (const auto found = map_.find(result_.inter_broker); found != map_.end())
      result_.inter_broker_protocol = found->second;
    if (result_.controller.empty()) return {};
    const auto found = map_.find(result_.controller.front());
    if (found != map_.end()) return result_.controller_protocol = found->second, Status{};
    const bool is_secured = std::ranges::any_of(
        result_.bind, [](const Listener& one) { return one.protocol != SecurityProtocol::kPlaintext; });
    if (!is_secured || is_single_node(values_)) return {};
    return wrong(fmt::format("listener {} has no security protocol in listener.security.protocol.map",
                             result_.controller.front()));
  }

  const Values& values_;
  ProtocolMap map_;
  Listeners result_;
};

}  // namespace

std::optional<SecurityProtocol> parse_protocol(std::string_view name) {
  for (const auto& [known, protocol] : kProtocols)
    if (known == to_upper(name)) return protocol;
  return std::nullopt;
}

std::string_view protocol_name(SecurityProtocol protocol) {
  return kProtocols[static_cast<size_t>(protocol)].first;
}

Result<Listener> parse_listener(std::string_view setting, std::string_view text) {
  const auto complain = [&](std::string_view why) {
    return wrong(fmt::format("invalid listener \"{}\" in {}: {}", text, setting, why));
  };
  const size_t scheme = text.find("://");
  if (scheme == std::string_view::npos || scheme == 0) return complain("expected NAME://host:port");
  const AddressParts address = split_address(text.substr(scheme + 3));
  if (!address.port) return complain("the port is missing");
  const auto port = parse_integer(*address.port);
  if (!port || *port < 0 || *port > 65535) return complain("the port must be a number from 0 to 65535");
  if (!good_host(address.host)) return complain("the host contains invalid characters");
  return Listener{to_upper(trim(text.substr(0, scheme))), std::string(address.host),
                  static_cast<uint16_t>(*port), SecurityProtocol::kPlaintext};
}

bool is_reachable(const Values& values, std::string_view host) {
  if (!is_loopback(host) || is_single_node(values)) return true;
  return std::ranges::all_of(quorum_servers(values), is_on_loopback);
}

Result<Listeners> resolve_listeners(const Values& values) { return Resolver(values).resolve(); }

}  // namespace tributary::config
