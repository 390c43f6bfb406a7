#include "health/next_start.h"

#include <filesystem>

#include "cluster/seeds.h"
#include "security/check_sasl.h"
#include "tributary/config/reload.h"
#include "tributary/config/resolve.h"
#include "tributary/config/security_settings.h"
#include "tributary/transport/tls_context.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kJaasFileKey = "java.security.auth.login.config";

// A pipe can be read only once, and who tries again may wait for ever.
bool is_read_once(const std::string& path) {
  std::error_code unknown;
  return path.starts_with("/dev/fd/") || path.starts_with("/proc/self/fd/") || path == "/dev/stdin" ||
         std::filesystem::is_other(path, unknown);
}

bool is_program_replaced() {
  std::error_code unknown;
  return std::filesystem::read_symlink("/proc/self/exe", unknown).string().ends_with(" (deleted)");
}

// Those that the loader does not read itself.
void add_named_files(const config::Values& values, std::set<std::string>& paths) {
  for (const auto& [name, entry] : values.explicit_values()) {
    if (name.ends_with("store.location") || name == kJaasFileKey) paths.insert(entry.value);
  }
  paths.insert(sasl::java_option(kJaasFileKey));
  std::erase_if(paths, [](const std::string& path) { return path.empty() || is_read_once(path); });
}

bool has_login_with(const config::Values& values, const std::set<std::string>& texts) {
  return std::ranges::any_of(values.explicit_values(), [&](const auto& setting) {
    return setting.first.ends_with("sasl.jaas.config") &&
           std::ranges::any_of(texts, [&](const std::string& text) {
             return !text.empty() && setting.second.value.find(text) != std::string::npos;
           });
  });
}

Result<PeerRoute> route_of(const config::Values& values, const config::Listeners& listeners,
                           bool to_brokers) {
  PeerRoute route{to_brokers ? listeners.inter_broker : listeners.controller.front(), {}};
  const auto protocol = to_brokers ? listeners.inter_broker_protocol : listeners.controller_protocol;
  if (config::has_sasl(protocol)) {
    TRIBUTARY_ASSIGN(const OwnLogin login, own_login(values, route.listener, !to_brokers));
    route.security.sasl = login.client;
  }
  if (!config::has_tls(protocol)) return route;
  const auto settings = config::SecuritySettings::of_listener(values, route.listener);
  TRIBUTARY_ASSIGN(route.security.tls, transport::make_tls_client(settings));
  const auto& advertised = to_brokers ? listeners.advertised : listeners.controller_advertised;
  if (const auto own = std::ranges::find(advertised, route.listener, &config::Listener::name);
      own != advertised.end()) {
    TRIBUTARY_ASSIGN(transport::PemStores stores, transport::read_as_pem(settings));
    route.chain = std::move(stores.chain);
    route.host = own->host;
  }
  return route;
}

Result<PeerRoutes> routes_of(const config::Values& values) {
  PeerRoutes routes;
  if (config::is_single_node(values)) return routes;
  TRIBUTARY_ASSIGN(const config::Listeners listeners, config::resolve_listeners(values));
  if (!listeners.controller.empty()) {
    TRIBUTARY_ASSIGN(routes.to_controllers, route_of(values, listeners, false));
    TRIBUTARY_ASSIGN(const Seeds seeds, Seeds::from(values));
    if (!config::has_role(values, "controller")) routes.seeds = seeds.look_up().servers;
  }
  if (config::has_role(values, "broker")) {
    TRIBUTARY_ASSIGN(routes.to_brokers, route_of(values, listeners, true));
  }
  return routes;
}

}  // namespace

NextStartReader::NextStartReader(Files files, const std::shared_ptr<const config::Values>& started)
    : load_(std::move(files.load)), started_(started), place_(std::move(files.log_directories), started) {}

size_t NextStartReader::stamp_of_files() const {
  const auto read_file = config::real_surroundings().read_file;
  size_t stamp = 0;
  for (const std::string& path : paths_) {
    const auto text = read_file(path);
    stamp = stamp * 31 + std::hash<std::string>{}(text ? *text : text.error().message);
  }
  return stamp;
}

// The stamp is taken first, so a file that changes meanwhile is read again at the next call.
std::optional<NextStart> NextStartReader::read(bool is_forced, bool has_moved_on) {
  const size_t before = stamp_of_files();
  if (!is_forced && first_stamp_ && before == stamp_) return std::nullopt;
  const config::Surroundings real = config::real_surroundings();
  config::Surroundings watched = real;
  std::set<std::string> paths, missing_variables, variables_values;
  bool has_pipe = false;
  watched.read_file = [&](const std::string& path) -> Result<std::string> {
    has_pipe = has_pipe || is_read_once(path);
    if (has_pipe) return fail(Errc::kUnsupported, "it cannot be read again");
    return real.read_file(*paths.insert(path).first);
  };
  watched.environment = [&](const std::string& name) {
    auto value = real.environment(name);
    value ? variables_values.insert(*value) : missing_variables.insert(name);
    return value;
  };
  config::LoadResult loaded = load_(watched);
  add_named_files(loaded.values, paths);
  stamp_ = std::exchange(paths_, paths) == paths ? before : stamp_of_files();
  if (!first_stamp_) first_stamp_ = stamp_;
  const bool has_login_from_variable = has_login_with(loaded.values, variables_values);
  NextStart next = has_pipe ? NextStart{} : judge(std::move(loaded), missing_variables, has_moved_on);
  next.has_login_from_variable = has_login_from_variable;
  next.stamp = stamp_;
  return next;
}

NextStart NextStartReader::judge(config::LoadResult loaded, const std::set<std::string>& missing_variables,
                                 bool has_moved_on) {
  if (!loaded.errors.empty()) {
    const auto lacks_variable = [&](const config::ConfigError& error) {
      return std::ranges::any_of(missing_variables, [&](const std::string& name) {
        return error.text.find(name) != std::string::npos;
      });
    };
    const config::ConfigError& first = loaded.errors.front();
    return {fmt::format("{}: {}", first.where, first.text),
            std::ranges::all_of(loaded.errors, lacks_variable) || is_program_replaced()};
  }
  if (std::string fault = place_.fault(loaded.values); !fault.empty()) return {std::move(fault)};
  if (std::string doubt = place_.doubt(loaded.values); !doubt.empty()) return {std::move(doubt), true};
  const config::Changes changes = config::changes_between(*started_, loaded.values);
  if (!has_moved_on && stamp_ == first_stamp_ && changes.need_restart.empty() && changes.reloadable.empty())
    return {};
  auto routes = routes_of(loaded.values);
  if (!routes) return {routes.error().message};
  return {"", false, std::make_shared<const config::Values>(std::move(loaded.values)), *std::move(routes)};
}

}  // namespace tributary::broker
