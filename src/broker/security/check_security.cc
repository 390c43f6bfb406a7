#include "tributary/broker/check_security.h"

#include "security/check_access.h"
#include "security/check_sasl.h"
#include "security/link_credentials.h"
#include "security/node_tls.h"
#include "tributary/config/setting.h"

namespace tributary::broker {
namespace {

// Kafka ignores a setting whose prefix fits no listener, and then perhaps asks for no client certificate.
// Nodes of different roles may share a file, so a listener that this node does not have is only a warning.
void check_listener_prefixes(config::LoadResult& loaded) {
  constexpr std::string_view kPrefix = "listener.name.";
  const auto in_lower_case = [](std::string text) {
    std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::tolower(c); });
    return text;
  };
  std::set<std::string> listeners;
  for (const std::string_view setting :
       {"listeners", "listener.security.protocol.map", "controller.listener.names"}) {
    for (const std::string& item : loaded.values.get_list(setting))
      listeners.insert(in_lower_case(item.substr(0, item.find(':'))));
  }
  for (const auto& [name, entry] : loaded.values.explicit_values()) {
    const std::string_view key = config::listener_override_base(name);
    if (!key.starts_with("ssl.") && !key.starts_with("sasl.") && key != "connections.max.reauth.ms") continue;
    const std::string proper = in_lower_case(name);
    const std::string listener =
        proper.substr(kPrefix.size(), proper.find('.', kPrefix.size()) - kPrefix.size());
    if (proper != name) {
      loaded.errors.push_back(
          {entry.origin.where, fmt::format("{} would have no effect; write {}", name, proper)});
    } else if (!listeners.contains(listener)) {
      loaded.warnings.push_back(fmt::format("{}: {} has no effect, because there is no listener {}",
                                            entry.origin.where, name, listener));
    }
  }
}

}  // namespace

void check_security(config::LoadResult& loaded) {
  check_listener_prefixes(loaded);
  check_tls(loaded);
  check_sasl(loaded);
  check_access_control(loaded);
  check_link_credentials(loaded);
}

}  // namespace tributary::broker
