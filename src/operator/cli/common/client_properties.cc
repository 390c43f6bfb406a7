#include "common/client_properties.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "common/password.h"
#include "tributary/base/text.h"
#include "tributary/config/providers.h"
#include "tributary/ops/text_file.h"
#include "tributary/sasl/jaas.h"

namespace tributary::cli {
namespace {

using config::SecuritySettings;
using KeyPair = std::pair<std::string_view, std::string_view>;

// librdkafka's name, and Java's.
constexpr KeyPair kOtherNames[] = {{"metadata.broker.list", "bootstrap.servers"},
                                   {"sasl.mechanisms", "sasl.mechanism"}};
// librdkafka's key, and the option of Java's login module.
constexpr KeyPair kOidcOptions[] = {{"sasl.oauthbearer.client.id", "clientId"},
                                    {"sasl.oauthbearer.client.secret", "clientSecret"},
                                    {"sasl.oauthbearer.scope", "scope"}};

std::string escaped_property(std::string_view text, bool is_key) {
  std::string escaped;
  for (const char c : text) {
    if (static_cast<uint8_t>(c) < ' ') {
      escaped += fmt::format("\\u{:04x}", static_cast<int>(c));
      continue;
    }
    if (c == '\\' || (is_key && std::string_view(" =:#!").find(c) != std::string_view::npos)) escaped += '\\';
    escaped += c;
  }
  return escaped;
}

Status refuse_unsupported_properties(const ClientProperties& properties) {
  if (value_of(properties, "enable.ssl.certificate.verification") == "false")
    return fail(Errc::kInvalidArgument,
                "enable.ssl.certificate.verification=false is not supported; set ssl.ca.location to the "
                "brokers' CA certificate");
  if (!value_of(properties, "ssl.crl.location").empty())
    return fail(Errc::kInvalidArgument, "ssl.crl.location is not supported; remove it");
  for (const auto& [key, value] : properties) {
    if (properties.contains("config.providers") && value.find("${") != std::string::npos)
      return fail(Errc::kInvalidArgument,
                  fmt::format("{} refers to a provider that config.providers does not declare", key));
  }
  return {};
}

// librdkafka takes a directory of authorities, too.
Result<std::string> read_pem_files(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return read_text_file(path, decode_commented_text);
  std::string all;
  for (const auto& file : std::filesystem::directory_iterator(path, error)) {
    const std::string text = read_text_file(file.path(), decode_commented_text).value_or("");
    if (text.find("CERTIFICATE-----") != std::string::npos) all += text + "\n";
  }
  if (all.empty()) return fail(Errc::kInvalidArgument, fmt::format("{} contains no certificate", path));
  return all;
}

// Sets `key` to the PEM text that librdkafka's `name`.pem or `name`.location gives, if there is one.
Status add_pem(const ClientProperties& properties, const std::string& name, std::string_view key,
               SecuritySettings& settings) {
  std::string text = value_of(properties, name + ".pem");
  const std::string path = value_of(properties, name + ".location");
  if (text.empty() && !path.empty() && path != "probe") {  // "probe" means the system's authorities
    TRIBUTARY_ASSIGN(text, read_pem_files(path));
    if (text.empty())
      return fail(Errc::kInvalidArgument, fmt::format("{} ({}.location) is empty", path, name));
  }
  if (text.empty()) return {};
  settings.set(key, std::move(text));
  settings.set(key.starts_with("ssl.keystore.") ? "ssl.keystore.type" : "ssl.truststore.type", "PEM");
  return {};
}

Status add_tls_settings(const ClientProperties& properties, SecuritySettings& settings) {
  constexpr std::string_view kNameCheck = "ssl.endpoint.identification.algorithm";
  if (value_of(properties, kNameCheck) == "none") settings.set(kNameCheck, "");
  TRIBUTARY_TRY(add_pem(properties, "ssl.ca", "ssl.truststore.certificates", settings));
  TRIBUTARY_TRY(add_pem(properties, "ssl.certificate", "ssl.keystore.certificate.chain", settings));
  return add_pem(properties, "ssl.key", "ssl.keystore.key", settings);
}

Status add_password_options(const ClientProperties& properties, const AskPassword& ask_password,
                            sasl::JaasModule& module) {
  auto& options = module.options;
  if (const std::string user = value_of(properties, "sasl.username"); !user.empty())
    options["username"] = user;
  if (!options.contains("username"))
    return fail(Errc::kInvalidArgument,
                "SASL authentication needs a user: give --user, or set sasl.jaas.config");
  if (const std::string file = value_of(properties, kPasswordFileKey); !file.empty()) {
    TRIBUTARY_ASSIGN(options["password"], read_password(file));
  } else if (properties.contains("sasl.password")) {
    options["password"] = value_of(properties, "sasl.password");
  } else if (!options.contains("password")) {
    TRIBUTARY_ASSIGN(options["password"], ask_password(options["username"]));
  }
  return {};
}

void add_token_options(const ClientProperties& properties, sasl::JaasModule& module) {
  for (const auto& [key, option] : kOidcOptions) {
    if (properties.contains(key)) module.options.emplace(option, value_of(properties, key));
  }
  for (const std::string& extension : split(value_of(properties, "sasl.oauthbearer.extensions"), ','))
    if (const size_t equals = extension.find('='); equals != std::string::npos)
      module.options["extension_" + extension.substr(0, equals)] = extension.substr(equals + 1);
  if (value_of(properties, "enable.sasl.oauthbearer.unsecure.jwt") != "true") return;
  constexpr std::string_view kPrincipal = "principal=";
  for (const std::string& word : split(value_of(properties, "sasl.oauthbearer.config"), ' '))
    if (word.starts_with(kPrincipal))
      module.options["unsecuredLoginStringClaim_sub"] = word.substr(kPrincipal.size());
}

void add_kerberos_options(const ClientProperties& properties, sasl::JaasModule& module) {
  const std::string keytab = value_of(properties, "sasl.kerberos.keytab");
  if (module.options.empty()) module.options[keytab.empty() ? "useTicketCache" : "useKeyTab"] = "true";
  if (!keytab.empty()) module.options["keyTab"] = keytab;
  if (const std::string principal = value_of(properties, "sasl.kerberos.principal"); !principal.empty())
    module.options["principal"] = principal;
  if (!properties.contains("sasl.kerberos.service.name")) module.options.emplace("serviceName", "kafka");
}

std::string login_module_for(std::string_view mechanism) {
  const std::string kafka = "org.apache.kafka.common.security.";
  if (mechanism == "GSSAPI") return "com.sun.security.auth.module.Krb5LoginModule";
  if (mechanism == "OAUTHBEARER") return kafka + "oauthbearer.OAuthBearerLoginModule";
  return kafka + (mechanism == "PLAIN" ? "plain.PlainLoginModule" : "scram.ScramLoginModule");
}

Status add_sasl_settings(const ClientProperties& properties, const AskPassword& ask_password,
                         SecuritySettings& settings) {
  std::string mechanism = to_upper(value_of(properties, "sasl.mechanism"));
  if (mechanism.empty()) mechanism = user_of(properties).empty() ? "GSSAPI" : "SCRAM-SHA-512";
  sasl::JaasModule module{login_module_for(mechanism), {}};
  if (const std::string text = value_of(properties, "sasl.jaas.config"); !text.empty()) {
    auto parsed = sasl::parse_jaas_module(text);
    if (!parsed) return fail(Errc::kInvalidArgument, "sasl.jaas.config: " + parsed.error().message);
    module.options = std::move(parsed->options);
    // The same name and password serve PLAIN and SCRAM.
    if (!parsed->name.ends_with(".PlainLoginModule") && !parsed->name.ends_with(".ScramLoginModule"))
      module.name = parsed->name;
  }
  if (mechanism == "GSSAPI") {
    add_kerberos_options(properties, module);
  } else if (mechanism == "OAUTHBEARER") {
    add_token_options(properties, module);
  } else {
    TRIBUTARY_TRY(add_password_options(properties, ask_password, module));
  }
  settings.set("sasl.mechanism", mechanism);
  settings.set("sasl.jaas.config", sasl::to_text(module));
  return {};
}

ClientProperties to_client_properties(std::vector<Property> lines) {
  ClientProperties properties;
  for (Property& property : lines) {
    const auto* other = std::ranges::find(kOtherNames, property.key, &KeyPair::first);
    if (other != std::end(kOtherNames)) property.key = other->second;
    std::string& value = property.value;
    // A password that this program has stored must come back as it was.
    if (property.key != "sasl.password") {
      value.erase(value.find_last_not_of(" \t") + 1);
      value.erase(0, value.find_first_not_of(" \t"));
    }
    if (!property.key.empty()) properties.insert_or_assign(std::move(property.key), std::move(value));
  }
  return properties;
}

}  // namespace

ClientProperties parse_client_properties(std::string_view text) {
  return to_client_properties(parse_properties(text));
}

Result<ClientProperties> read_client_properties(const std::string& path) {
  TRIBUTARY_ASSIGN(const std::string text, read_text_file(path, decode_commented_text));
  auto lines = parse_utf8_properties(text);
  const Status read =
      lines ? config::resolve_providers(*lines, config::real_surroundings()) : tl::unexpected(lines.error());
  if (!read) return fail(Errc::kInvalidArgument, fmt::format("{}: {}", path, read.error().message));
  return to_client_properties(*std::move(lines));
}

std::string to_text(const ClientProperties& properties) {
  std::string text;
  for (const auto& [key, value] : properties)
    text += fmt::format("{}={}{}\n", escaped_property(key, true), value.starts_with(' ') ? "\\" : "",
                        escaped_property(value, false));
  return text;
}

std::string value_of(const ClientProperties& properties, std::string_view key) {
  const auto found = properties.find(key);
  return found == properties.end() ? std::string() : found->second;
}

std::string user_of(const ClientProperties& properties) {
  if (std::string user = value_of(properties, "sasl.username"); !user.empty()) return user;
  const auto module = sasl::parse_jaas_module(value_of(properties, "sasl.jaas.config"));
  return module ? value_of(module->options, "username") : std::string();
}

Result<SecuritySettings> to_security_settings(const ClientProperties& properties,
                                              const AskPassword& ask_password) {
  TRIBUTARY_TRY(refuse_unsupported_properties(properties));
  SecuritySettings settings;
  for (const auto& [key, value] : properties) {
    if (key.starts_with("ssl.") || key.starts_with("sasl.")) settings.set(key, value);
  }
  const std::string protocol = to_upper(value_of(properties, "security.protocol"));
  settings.set("security.protocol", protocol.empty() ? "PLAINTEXT" : protocol);
  if (protocol.ends_with("SSL")) TRIBUTARY_TRY(add_tls_settings(properties, settings));
  if (protocol.starts_with("SASL_")) TRIBUTARY_TRY(add_sasl_settings(properties, ask_password, settings));
  return settings;
}

}  // namespace tributary::cli
