#include "health/start_place.h"

#include "shard/state_directory.h"
#include "tributary/base/endpoint.h"
#include "tributary/config/reload.h"
#include "tributary/config/resolve.h"
#include "tributary/storage/directory_rights.h"

namespace tributary::broker {
namespace {

std::string metadata_directory_of(const config::Values& values) {
  const std::string own = values.get_string("metadata.log.dir");
  return own.empty() ? config::log_dirs(values).front() : own;
}

bool is_here(const std::string& host) {
  return is_every_interface(host) || config::real_surroundings().is_own_address(host);
}

config::Listeners listeners_of(const config::Values& values) {
  return config::resolve_listeners(values).value_or(config::Listeners{});
}

// Only the other nodes have their tokens and tickets.
std::string doubt_about_tokens(const config::Values& started, const config::Values& next) {
  const auto is_used = [&](std::string_view mechanism) {
    const config::Listeners listeners = listeners_of(next);
    return (config::has_sasl(listeners.inter_broker_protocol) &&
            next.get_string("sasl.mechanism.inter.broker.protocol") == mechanism) ||
           (config::has_sasl(listeners.controller_protocol) &&
            next.get_string("sasl.mechanism.controller.protocol") == mechanism);
  };
  for (const std::string& name : config::changes_between(started, next).need_restart) {
    if ((name.find("sasl.oauthbearer.") != std::string::npos && is_used("OAUTHBEARER")) ||
        (name.find("sasl.kerberos.") != std::string::npos && is_used("GSSAPI")))
      return fmt::format("{} has changed, and the other nodes depend on it to authenticate", name);
  }
  return "";
}

}  // namespace

// A directory that cannot be read at all is offline, and a start leaves it out.
std::string StartPlace::identity_fault(const std::string& directory) {
  const std::string path = directory + "/meta.properties";
  const auto text = storage::read_file(*fs_, path);
  if (text && identities_.try_emplace(path, *text).first->second != *text)
    return fmt::format("{} has changed since this node started", path);
  const bool is_gone = !text && text.error().code == Errc::kNotFound && identities_.contains(path);
  if (!is_gone) return "";
  const auto entries = fs_->list(directory);
  return entries && !entries->empty() ? fmt::format("{} is missing", path) : "";
}

std::string StartPlace::directory_fault(const config::Values& next) const {
  const std::string before = metadata_directory_of(*started_), after = metadata_directory_of(next);
  if (!storage::is_same_directory(before, after))
    return fmt::format("it would look for its data in {}, but the data is in {}", after, before);
  std::vector<std::string> known = config::log_dirs(*started_), wanted = config::log_dirs(next);
  known.push_back(state_directory(*started_));
  wanted.push_back(state_directory(next));
  for (const std::string& directory : wanted) {
    if (std::ranges::count(known, directory) == 0 && !storage::may_write_to(directory))
      return fmt::format("the process has no permission to write to {}", directory);
  }
  return "";
}

std::string StartPlace::fault(const config::Values& next) {
  for (const std::string& directory : config::log_dirs(*started_)) {
    std::string found = identity_fault(directory);
    if (!found.empty() && std::ranges::count(config::log_dirs(next), directory) > 0) return found;
  }
  const std::vector<config::Listener> bound = listeners_of(*started_).bind;
  for (const config::Listener& listener : listeners_of(next).bind) {
    if (std::ranges::count(bound, listener.host, &config::Listener::host) == 0 && !is_here(listener.host))
      return fmt::format("listener {} would listen on {}, which is not an address of this machine",
                         listener.name, listener.host);
  }
  return directory_fault(next);
}

// A gateway may lead from a foreign address to this node.
std::string StartPlace::doubt(const config::Values& next) const {
  const config::Listeners before = listeners_of(*started_), after = listeners_of(next);
  for (const auto list : {&config::Listeners::advertised, &config::Listeners::controller_advertised}) {
    for (const config::Listener& listener : after.*list) {
      const bool is_for_nodes =
          listener.name == after.inter_broker || list == &config::Listeners::controller_advertised;
      const auto bound = std::ranges::find(after.bind, listener.name, &config::Listener::name);
      if (!is_for_nodes || bound == after.bind.end()) continue;
      const bool is_as_now =
          std::ranges::count(before.*list, listener) > 0 && std::ranges::count(before.bind, *bound) > 0;
      const bool is_known = std::ranges::count(before.*list, listener.name, &config::Listener::name) > 0;
      if (is_known && !is_as_now && (bound->port != listener.port || !is_here(listener.host)))
        return fmt::format("other nodes would connect to {}, where listener {} does not listen",
                           join_address(listener.host, listener.port), listener.name);
    }
  }
  return doubt_about_tokens(*started_, next);
}

}  // namespace tributary::broker
