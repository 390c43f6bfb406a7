// The properties files of Kafka's clients, with the keys of Java or of librdkafka. They become the security
// settings that the rest of the program uses, which have Java's keys only.
#pragma once
#include <functional>
#include <map>
#include <string>

#include "tributary/base/result.h"
#include "tributary/config/security_settings.h"

namespace tributary::cli {

using ClientProperties = std::map<std::string, std::string, std::less<>>;

// These keys are this program's own. Other clients ignore them.
inline constexpr const char* kPasswordFileKey = "tributary.password.file";
inline constexpr const char* kControllerConfigKey = "tributary.controller.config";

// Trims the values, as Kafka does, and gives keys that have two names the first of them.
ClientProperties parse_client_properties(std::string_view text);
Result<ClientProperties> read_client_properties(const std::string& path);
// The reverse of parse_client_properties().
std::string to_text(const ClientProperties& properties);

// Returns an empty text if the key is not set.
std::string value_of(const ClientProperties& properties, std::string_view key);
// Returns an empty text if the login has no user name.
std::string user_of(const ClientProperties& properties);

// Is called if a login needs a password that the properties do not have.
using AskPassword = std::function<Result<std::string>(const std::string& user)>;
// Ignores keys that do not concern security, and refuses those that ask for what this program cannot do.
Result<config::SecuritySettings> to_security_settings(const ClientProperties& properties,
                                                      const AskPassword& ask_password);

}  // namespace tributary::cli
