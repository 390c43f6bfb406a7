// Finds the login modules of a client or a listener, in the places where Kafka looks for them.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "tributary/config/security_settings.h"
#include "tributary/sasl/jaas.h"

namespace tributary::sasl {

struct LoginContext {
  // For messages: the setting or the section that has the modules, or else the setting that should have them.
  std::string origin;
  std::vector<JaasModule> modules;  // only of the classes in jaas.h; empty if nothing is configured

  const JaasModule* find(std::string_view name) const;
  bool operator==(const LoginContext&) const = default;
};

// The JAAS file is named by the key java.security.auth.login.config, or else by that option in KAFKA_OPTS.

// Reads sasl.jaas.config, or else the section KafkaClient of the JAAS file.
Result<LoginContext> client_context(const config::SecuritySettings& settings);
// Reads listener.name.L.M.sasl.jaas.config, or else the section L.KafkaServer or KafkaServer.
Result<LoginContext> server_context(const config::Values& values, std::string_view listener,
                                    std::string_view mechanism);

// Returns the value of -DNAME=VALUE in KAFKA_OPTS, or an empty text.
std::string java_option(std::string_view name);

}  // namespace tributary::sasl
