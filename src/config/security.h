// Refuses settings that ask for protection this broker does not provide yet. They are never ignored.
#pragma once
#include <optional>
#include <string>
#include <string_view>

namespace tributary::config {

// Returns why this value is refused, or null if it asks for no protection. `value` is in normal form; `name`
// may be listener.name.<l>.<key>.
std::optional<std::string> security_refusal(std::string_view name, std::string_view value);

// Returns true for the settings of SASL, which each listener may have for itself.
inline bool is_for_logins(std::string_view key) {
  return (key.starts_with("sasl.") && !key.starts_with("sasl.scram.") &&
          !key.starts_with("sasl.mechanism.")) ||
         key == "connections.max.reauth.ms" || key == "connection.failed.authentication.delay.ms";
}

}  // namespace tributary::config
