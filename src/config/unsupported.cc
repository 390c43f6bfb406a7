#include "unsupported.h"

#include <fmt/format.h>

#include "collect.h"
#include "quorum.h"
#include "security.h"
#include "text.h"
#include "tributary/config/setting.h"

namespace tributary::config {
namespace {

// Brokers that used to find each other through ZooKeeper would each start their own cluster.
std::optional<std::string> refuse_zookeeper(std::string_view servers) {
  const auto list = split_list(servers.substr(0, servers.find('/')));
  if (std::ranges::all_of(list, is_on_loopback)) return std::nullopt;
  return "ZooKeeper is not supported: this broker would start a cluster of its own. To join a cluster of "
         "Kafka 4, set "
         "process.roles=broker and controller.quorum.bootstrap.servers. To run this node alone, remove the "
         "setting";
}

}  // namespace

bool is_for_each_listener(const Setting& setting) {
  return setting.standing == Standing::kActive &&
         (setting.name.starts_with("ssl.") || is_for_logins(setting.name));
}

std::optional<std::string> unsupported_refusal(std::string_view name, std::string_view value) {
  if (name == "zookeeper.connect") return refuse_zookeeper(value);
  return std::nullopt;
}

std::optional<std::string> no_effect_warning(std::string_view name, std::string_view value) {
  const Setting* setting = setting_of(name);
  if (!setting) return std::nullopt;
  const std::string_view base = listener_override_base(name);
  if (!base.empty() && setting->standing == Standing::kActive && !is_for_each_listener(*setting))
    return fmt::format("{} has no effect yet: set {}, which applies to all listeners", name, base);
  if (setting->default_value == value) return std::nullopt;
  if (setting->standing == Standing::kIgnored)
    return fmt::format("{} has no meaning in this broker and is ignored", name);
  if (setting->standing == Standing::kUnbuilt) return fmt::format("{} has no effect yet", name);
  return std::nullopt;
}

std::optional<std::string> dynamic_update_warning(std::string_view name, std::string_view value) {
  const Setting* setting = find_setting(name);
  if (!setting || !setting->only_at_start) return no_effect_warning(name, value);
  return fmt::format(
      "brokers read {} only from their configuration file, at startup; set it there and restart the brokers",
      name);
}

}  // namespace tributary::config
