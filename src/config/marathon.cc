#include "marathon.h"

#include <fmt/format.h>

#include "listeners.h"
#include "text.h"
#include "tributary/base/endpoint.h"

namespace tributary::config {
namespace {

tl::unexpected<Error> wrong(std::string text) { return fail(Errc::kInvalidArgument, std::move(text)); }

// The ports that Marathon assigns to a task. PORT_<name> and PORT_<number> are host ports. The number is the
// one in the app's definition: the containerPort of a port mapping, or the port of a port definition. PORTS
// lists the host ports.
class Ports {
 public:
  Ports(std::string prefix, const Surroundings& surroundings, bool on_host)
      : prefix_(std::move(prefix)), surroundings_(surroundings), on_host_(on_host) {}

  // The host port by which others reach the listener.
  Result<std::string> reaching(const Listener& listener) const {
    return on_host_ ? of_host(listener) : of_container(listener);
  }

 private:
  // The task shares the host's network: it has to listen on the host port itself.
  Result<std::string> of_host(const Listener& listener) const {
    std::string port = std::to_string(listener.port);
    for (const std::string& name : {listener.name, port}) {
      const auto assigned = get("PORT_" + name);
      if (assigned && *assigned != port)
        return wrong(fmt::format(
            "listener {} listens on port {}, but Marathon assigned port {} to it: set its port in "
            "listeners to ${{{}PORT_{}}}",
            listener.name, port, *assigned, prefix_, name));
    }
    return port;
  }

  // The task has a network of its own: its port is reached by the host port that is mapped to it.
  Result<std::string> of_container(const Listener& listener) const {
    const auto outer = get(fmt::format("PORT_{}", listener.port));
    if (!outer)
      return wrong(
          fmt::format("listener {} listens on port {}, but no port mapping of the Marathon app has that "
                      "containerPort: change the listener or the mapping",
                      listener.name, listener.port));
    const auto host_ports = split_list(get("PORTS").value_or(""));
    if (std::ranges::find(host_ports, *outer) == host_ports.end())
      return wrong(fmt::format(
          "port {} of listener {} cannot be reached from outside: set hostPort in its port mapping "
          "of the Marathon app, or set advertised.listeners",
          listener.port, listener.name));
    return *outer;
  }

  std::optional<std::string> get(const std::string& name) const {
    return surroundings_.environment(prefix_ + name);
  }

  std::string prefix_;
  const Surroundings& surroundings_;
  bool on_host_;
};

// Returns the listeners that others connect to. Nobody connects to the listener of a single controller.
std::vector<Listener> listeners_in(const Values& values, std::string_view setting) {
  const auto controllers = split_list(to_upper(values.get_string("controller.listener.names")));
  std::vector<Listener> listeners;
  for (const std::string& text : values.get_list(setting)) {
    const auto listener = parse_listener(setting, text);
    const bool unused = !is_cluster_controller(values) && listener &&
                        std::ranges::find(controllers, listener->name) != controllers.end();
    if (listener && !unused) listeners.push_back(*listener);
  }
  return listeners;
}

// If the configuration itself advertises the agent's address, checks that the advertised port leads to the
// listener.
Status check_advertised(const Values& values, const Ports& ports, std::string_view host) {
  const auto bound = listeners_in(values, "listeners");
  for (const Listener& advertised : listeners_in(values, "advertised.listeners")) {
    const auto listener = std::ranges::find(bound, advertised.name, &Listener::name);
    if (advertised.host != host || listener == bound.end()) continue;
    TRIBUTARY_ASSIGN(const std::string port, ports.reaching(*listener));
    if (port != std::to_string(advertised.port))
      return wrong(
          fmt::format("advertised.listeners has port {} for listener {}, but Marathon maps port {} to it",
                      advertised.port, advertised.name, port));
  }
  return {};
}

}  // namespace

Status advertise_by_marathon(Values& values, const Surroundings& surroundings) {
  if (!surroundings.environment("MARATHON_APP_ID")) return {};
  const bool given = values.is_set("advertised.listeners");
  const std::string prefix = values.get_string("marathon.env_vars_prefix");
  auto host = surroundings.environment(prefix + "HOST");
  // The image has HOST=localhost. Marathon sets HOST together with PORTS.
  const bool is_of_image = host == "localhost" && !surroundings.environment(prefix + "PORTS");
  if (is_of_image) host.reset();
  const auto advertised_now = listeners_in(values, "advertised.listeners");
  const bool misleads =
      is_of_image && !advertised_now.empty() &&
      std::ranges::all_of(advertised_now, [](const Listener& one) { return one.host == "localhost"; });
  if (!host && given && !misleads) return {};
  if (!host)
    return wrong(
        fmt::format("Marathon does not set {}HOST: set marathon.env_vars_prefix to the value of Marathon's "
                    "--env_vars_prefix, or set advertised.listeners",
                    prefix));
  const Ports ports(prefix, surroundings, surroundings.is_own_address(*host));
  if (given) return check_advertised(values, ports, *host);
  std::vector<std::string> advertised;
  for (const Listener& listener : listeners_in(values, "listeners")) {
    TRIBUTARY_ASSIGN(const std::string port, ports.reaching(listener));
    advertised.push_back(fmt::format("{}://{}:{}", listener.name, with_brackets(*host), port));
  }
  values.set("advertised.listeners", join_list(advertised), {Source::kMachine, "Marathon's HOST and PORT_*"});
  return {};
}

}  // namespace tributary::config
