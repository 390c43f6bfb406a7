#include "quorum.h"

#include <fmt/ranges.h>

#include <set>

#include "text.h"
#include "tributary/base/endpoint.h"
#include "tributary/base/parse_number.h"

namespace tributary::config {
namespace {

// "host:port" or "id@host:port".
struct Server {
  explicit Server(std::string_view text) {
    const size_t at = text.find('@');
    if (at != std::string_view::npos) id = parse_number<int32_t>(text.substr(0, at));
    const AddressParts address = split_address(text.substr(at + 1));
    host = to_lower(address.host);
    port = parse_number<uint16_t>(address.port.value_or(""));
  }

  std::optional<int32_t> id;
  std::string host;
  std::optional<uint16_t> port;
};

class ThisNode {
 public:
  ThisNode(const Values& values, const Listeners& listeners, const Surroundings& surroundings)
      : id_(node_id(values)),
        hostname_(to_lower(trim(surroundings.read_file("/proc/sys/kernel/hostname").value_or("")))),
        surroundings_(surroundings) {
    for (const auto* list : {&listeners.bind, &listeners.advertised, &listeners.controller_advertised}) {
      for (const Listener& listener : *list) {
        if (!listener.host.empty()) hosts_.push_back(to_lower(listener.host));
        if (std::ranges::find(listeners.controller, listener.name) != listeners.controller.end())
          ports_.push_back(listener.port);
      }
    }
  }

  bool is(const Server& server) const {
    if (server.id && id_ >= 0) return *server.id == id_;
    if (!server.port || std::ranges::find(ports_, *server.port) == ports_.end()) return false;
    return is_loopback(server.host) || server.host == hostname_ || is_hostname(server.host) ||
           std::ranges::find(hosts_, server.host) != hosts_.end() ||
           surroundings_.is_own_address(server.host);
  }

 private:
  // Either name may lack the domain. If both have one, they are different: kafka1.east is not kafka1.west.
  bool is_hostname(std::string_view host) const {
    const auto first_part = [](std::string_view name) { return name.substr(0, name.find('.')); };
    if (hostname_.empty() || first_part(host) != first_part(hostname_)) return false;
    return host.find('.') == std::string_view::npos || hostname_.find('.') == std::string::npos;
  }

  int32_t id_;
  std::string hostname_;
  const Surroundings& surroundings_;
  std::vector<std::string> hosts_;
  std::vector<uint16_t> ports_;  // of the controller's listeners
};

std::string_view servers_setting(const Values& values) {
  return values.get_list("controller.quorum.bootstrap.servers").empty()
             ? "controller.quorum.voters"
             : "controller.quorum.bootstrap.servers";
}

// Checks the settings of a node that is one of several controllers.
std::vector<Complaint> check_voters(const Values& values, const Listeners& listeners) {
  if (listeners.controller.empty()) {
    return {{"controller.listener.names",
             "set controller.listener.names to the listener through which the controllers reach each other"}};
  }
  const std::string_view setting = servers_setting(values);
  const auto servers = values.get_list(setting);
  if (std::ranges::none_of(servers, is_service_name) && quorum_size(values) != servers.size()) {
    return {{"controller.quorum.size",
             fmt::format("controller.quorum.size is {}, but {} has {} addresses; remove "
                         "controller.quorum.size, or list all controllers",
                         quorum_size(values), setting, servers.size())}};
  }
  std::set<std::string> distinct;
  bool names_this_node = node_id(values) < 0, has_ids = false;
  for (const std::string& text : servers) {
    if (is_service_name(text)) continue;
    const Server server(text);
    if (!server.port) return {{setting, fmt::format("{} must have a port, as in host:9093", text)}};
    if (!distinct.insert(join_address(server.host, *server.port)).second)
      return {{setting, fmt::format("{} is listed twice", text)}};
    has_ids |= server.id.has_value();
    names_this_node |= server.id == node_id(values);
  }
  if (!has_ids || names_this_node) return {};
  return {
      {setting, fmt::format("{} does not list this node, whose node.id is {}", setting, node_id(values))}};
}

}  // namespace

bool is_on_loopback(std::string_view server) { return is_loopback(Server(server).host); }

std::vector<Complaint> doubts_about_quorum(const Values& values) {
  if (!is_cluster_controller(values)) return {};
  std::vector<Complaint> doubts;
  if (quorum_size(values) == 2 && !values.is_set("controller.quorum.size")) {
    doubts.push_back(
        {servers_setting(values),
         "with two controllers, no leader can be elected and no topic created while either one is down; list "
         "three controllers, or set controller.quorum.size to 2 if this is intended"});
  }
  if (has_role(values, "broker")) return doubts;
  std::vector<std::string_view> missing;
  for (const std::string_view setting : {"default.replication.factor", "min.insync.replicas"}) {
    if (!values.is_set(setting)) missing.push_back(setting);
  }
  if (missing.empty()) return doubts;
  doubts.push_back({"process.roles", fmt::format("set {} on this controller, too: for new topics and a new "
                                                 "cluster, the controllers' values apply, not the brokers'",
                                                 fmt::join(missing, " and "))});
  return doubts;
}

std::vector<Complaint> check_quorum(const Values& values, const Surroundings& surroundings) {
  if (!has_role(values, "controller")) {
    if (!quorum_servers(values).empty()) return {};
    return {
        {"process.roles", "a broker without the controller role needs controller.quorum.bootstrap.servers"}};
  }
  if (!has_role(values, "broker") && quorum_servers(values).empty())
    return {
        {"process.roles", "a controller without the broker role needs controller.quorum.bootstrap.servers"}};
  const auto listeners = resolve_listeners(values);
  if (!listeners) return {};  // cross_check() reports this
  if (is_cluster_controller(values)) return check_voters(values, *listeners);
  const ThisNode self(values, *listeners, surroundings);
  for (const std::string_view setting : {"controller.quorum.voters", "controller.quorum.bootstrap.servers"}) {
    for (const std::string& server : values.get_list(setting)) {
      if (self.is(Server(server))) continue;
      return {
          {setting, fmt::format("{} lists the controller {}, which is not this node. To join that "
                                "controller's cluster, set process.roles=broker. For a cluster of several "
                                "controllers, list all of them. To run this node alone, remove the setting",
                                setting, server)}};
    }
  }
  return {};
}

}  // namespace tributary::config
