#include "common/login.h"

#include <fmt/format.h>

#include "common/password.h"
#include "tributary/base/text.h"

namespace tributary::cli {
namespace {

constexpr const char* kRegistryKey = "schema.registry.url";

void erase_keys(ClientProperties& properties, std::initializer_list<std::string_view> prefixes) {
  for (const std::string_view prefix : prefixes)
    std::erase_if(properties, [&](const auto& entry) { return entry.first.starts_with(prefix); });
}

Status apply_tls_options(const LoginOptions& options, ClientProperties& properties) {
  if (!options.tls_ca.empty()) {
    erase_keys(properties, {"ssl.truststore.", "ssl.ca."});
    properties["ssl.truststore.location"] = options.tls_ca;
  }
  if (options.tls_cert.empty())
    return options.tls_key.empty() ? Status() : fail(Errc::kInvalidArgument, "--tls-key needs --tls-cert");
  erase_keys(properties, {"ssl.keystore.", "ssl.certificate.", "ssl.key."});
  properties[options.tls_key.empty() ? "ssl.keystore.location" : "ssl.certificate.location"] =
      options.tls_cert;
  if (!options.tls_key.empty()) properties["ssl.key.location"] = options.tls_key;
  return {};
}

Status apply_sasl_options(const LoginOptions& options, ClientProperties& properties) {
  const std::string mechanism = to_upper(options.mechanism);
  if (!options.user.empty() && (mechanism == "GSSAPI" || mechanism == "OAUTHBEARER"))
    return fail(Errc::kInvalidArgument,
                "with GSSAPI and OAUTHBEARER, the user comes from the ticket or token; omit --user");
  // The password of one user is never sent in the name of another.
  if (!options.user.empty() && options.user != user_of(properties)) {
    const std::string before = to_upper(value_of(properties, "sasl.mechanism"));
    erase_keys(properties, {"sasl.", kPasswordFileKey});
    if (before == "PLAIN" || before.starts_with("SCRAM-")) properties["sasl.mechanism"] = before;
    properties["sasl.username"] = options.user;
  }
  if (!mechanism.empty()) properties["sasl.mechanism"] = mechanism;
  if (options.password_file.empty()) return {};
  if (user_of(properties).empty()) return fail(Errc::kInvalidArgument, "--password-file needs --user");
  properties.erase("sasl.password");
  properties[kPasswordFileKey] = options.password_file;
  return {};
}

// The keys are those of Confluent's clients.
ops::RegistryOptions registry_in(const ClientProperties& properties) {
  const auto either = [&](std::string_view key, std::string_view other) {
    return value_of(properties, properties.contains(key) ? key : other);
  };
  return {value_of(properties, kRegistryKey),
          either("schema.registry.basic.auth.user.info", "basic.auth.user.info"),
          either("schema.registry.ssl.ca.location", "schema.registry.ssl.truststore.location")};
}

Result<ClientProperties> read_chosen_properties(const LoginOptions& options, const Profiles& profiles) {
  if (!options.command_config.empty()) {
    if (options.profile.empty()) return read_client_properties(options.command_config);
    return fail(Errc::kInvalidArgument, "give either --profile or --command-config");
  }
  std::string name = options.profile.empty() ? environment_variable(kProfileVariable) : options.profile;
  if (name.empty()) {
    TRIBUTARY_ASSIGN(name, profiles.current());
  }
  return name.empty() ? ClientProperties() : profiles.read(name);
}

// With a CA of the cluster's own, a broker proves that it belongs to it before it gets any secret.
bool trusts_only_own_brokers(const ClientProperties& properties) {
  return to_upper(value_of(properties, "security.protocol")).ends_with("SSL") &&
         value_of(properties, "enable.ssl.certificate.verification") != "false" &&
         std::ranges::any_of(properties, [](const auto& entry) {
           return entry.first.starts_with("ssl.truststore.") || entry.first.starts_with("ssl.ca.");
         });
}

// A profile that nobody has named on this command line may be that of another cluster.
Status check_receivers(const LoginOptions& options, const ClientProperties& properties,
                       const std::string& brokers) {
  const std::vector<std::string> own = split(value_of(properties, "bootstrap.servers"), ',');
  const bool has_saved_password =
      std::ranges::any_of(std::array{"sasl.password", "sasl.jaas.config", kPasswordFileKey},
                          [&](const char* key) { return properties.contains(key); });
  const bool has_chosen = !options.profile.empty() || !options.command_config.empty() ||
                          !options.password_file.empty() || (!options.user.empty() && !has_saved_password);
  const bool has_login = to_upper(value_of(properties, "security.protocol")).starts_with("SASL");
  const bool is_verified = options.tls_ca.empty() && trusts_only_own_brokers(properties);
  if (has_chosen || !has_login || own.empty() || is_verified) return {};
  for (const std::string& broker : split(brokers, ',')) {
    if (std::ranges::none_of(own, [&](const std::string& one) { return trim(one) == trim(broker); }))
      return fail(
          Errc::kInvalidArgument,
          fmt::format(
              "{} is not among the brokers of the current profile, so it does not get the profile's "
              "credentials. To send them anyway, add --profile NAME; to connect without a profile, add "
              "--command-config /dev/null",
              broker));
  }
  return {};
}

}  // namespace

Status apply_options(const LoginOptions& options, ClientProperties& properties) {
  TRIBUTARY_TRY(apply_tls_options(options, properties));
  TRIBUTARY_TRY(apply_sasl_options(options, properties));
  if (!options.registry.empty()) {
    // The password for one registry is never sent to another.
    if (properties.contains(kRegistryKey) && options.registry != properties[kRegistryKey])
      erase_keys(properties, {"basic.auth.", "schema.registry.basic.auth."});
    properties[kRegistryKey] = options.registry;
  }
  if (!options.controller_config.empty()) properties[kControllerConfigKey] = options.controller_config;
  const bool wants_tls = options.tls || !options.tls_ca.empty() || !options.tls_cert.empty();
  const bool wants_sasl = !options.user.empty() || !options.mechanism.empty();
  if (!wants_tls && !wants_sasl) return {};
  const std::string before = to_upper(value_of(properties, "security.protocol"));
  properties["security.protocol"] =
      fmt::format("{}{}", wants_sasl || before.starts_with("SASL") ? "SASL_" : "",
                  wants_tls || before.ends_with("SSL") ? "SSL" : "PLAINTEXT");
  return {};
}

// A file that cannot be used is a fault of the command line, not a broker that cannot be reached.
Result<client::Security> security_from(const config::SecuritySettings& settings) {
  auto security = client::make_security(settings);
  if (!security) security.error().code = Errc::kInvalidArgument;
  return security;
}

Result<std::string> ask_for_password(const std::string& user) {
  if (std::string password = environment_variable(kPasswordVariable); !password.empty()) return password;
  return prompt_password(fmt::format("Password for {}: ", printable(user)),
                         fmt::format("give --password-file, or set {}", kPasswordVariable));
}

Result<Login> find_login(const LoginOptions& options, const Profiles& profiles,
                         const AskPassword& ask_password, const std::string& brokers) {
  TRIBUTARY_ASSIGN(ClientProperties properties, read_chosen_properties(options, profiles));
  TRIBUTARY_TRY(apply_options(options, properties));
  Login login;
  login.registry = registry_in(properties);
  // What the command line names comes before the environment.
  login.brokers = value_of(properties, "bootstrap.servers");
  const bool is_named =
      !login.brokers.empty() && !(options.profile.empty() && options.command_config.empty());
  if (std::string usual = environment_variable(kBrokersVariable); !is_named && !usual.empty())
    login.brokers = std::move(usual);
  TRIBUTARY_TRY(check_receivers(options, properties, brokers.empty() ? login.brokers : brokers));
  TRIBUTARY_ASSIGN(login.settings, to_security_settings(properties, ask_password));
  TRIBUTARY_ASSIGN(login.to_brokers, security_from(login.settings));
  login.to_controllers = login.to_brokers;
  if (const std::string file = value_of(properties, kControllerConfigKey); !file.empty()) {
    TRIBUTARY_ASSIGN(const ClientProperties others, read_client_properties(file));
    TRIBUTARY_ASSIGN(const auto settings, to_security_settings(others, ask_password));
    TRIBUTARY_ASSIGN(login.to_controllers, security_from(settings));
  }
  return login;
}

}  // namespace tributary::cli
