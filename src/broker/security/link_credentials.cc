#include "security/link_credentials.h"

#include "tributary/config/setting.h"
#include "tributary/link/definition.h"
#include "tributary/sasl/jaas.h"
#include "tributary/security/host_patterns.h"
#include "tributary/transport/tls_context.h"

namespace tributary::broker {
namespace {

constexpr std::string_view kSourceHosts = "tributary.source.hosts";

config::SecuritySettings credentials_named(const config::Values& values, std::string_view name) {
  return {values, {fmt::format("{}{}.", config::kCredentialsPrefix, name)}};
}

tl::unexpected<Error> bad_credentials(std::string why) {
  return fail(Errc::kInvalidArgument, std::move(why));
}

// sasl.username and sasl.password spare the operator the syntax of JAAS, and let the password be a file.
Status write_jaas(config::SecuritySettings& settings) {
  if (!settings.is_set("sasl.username") && !settings.is_set("sasl.password")) return {};
  const std::string mechanism = settings.get("sasl.mechanism");
  const bool is_scram = mechanism.starts_with("SCRAM-");
  if (!settings.is_set("sasl.username") || !settings.is_set("sasl.password") ||
      settings.is_set("sasl.jaas.config") || (!is_scram && mechanism != "PLAIN"))
    return bad_credentials(
        fmt::format("{} needs sasl.password, the sasl.mechanism PLAIN, SCRAM-SHA-256 or "
                    "SCRAM-SHA-512, and no sasl.jaas.config",
                    settings.name_of("sasl.username")));
  std::string password = settings.get("sasl.password");
  while (password.ends_with('\n') || password.ends_with('\r')) password.pop_back();
  const sasl::JaasModule login{is_scram ? "org.apache.kafka.common.security.scram.ScramLoginModule"
                                        : "org.apache.kafka.common.security.plain.PlainLoginModule",
                               {{"username", settings.get("sasl.username")}, {"password", password}}};
  settings.set("sasl.jaas.config", sasl::to_text(login));
  return {};
}

// Keys of a part that the protocol lacks would protect nothing.
Status check_protocol(const config::SecuritySettings& settings) {
  const auto protocol = config::parse_protocol(settings.get("security.protocol"));
  if (!protocol)
    return bad_credentials(
        fmt::format("set {} to SSL, SASL_SSL or SASL_PLAINTEXT", settings.name_of("security.protocol")));
  for (const auto& [key, entry] : settings.entries()) {
    if ((key.starts_with("ssl.") && !config::has_tls(*protocol)) ||
        (key.starts_with("sasl.") && !config::has_sasl(*protocol)))
      return bad_credentials(fmt::format("{} is set, but security.protocol is {}", entry.name,
                                         config::protocol_name(*protocol)));
  }
  return {};
}

using CheckAddress = std::function<Status(const Endpoint&)>;

// Returns the check of the addresses for links with these credentials, or for those without.
Result<CheckAddress> allowed_hosts(const config::Values& values, const std::string& name) {
  const config::SecuritySettings settings = credentials_named(values, name);
  if (!name.empty() && settings.entries().empty())
    return bad_credentials(
        fmt::format("this broker's configuration does not define {}{}", config::kCredentialsPrefix, name));
  const auto hosts = name.empty() ? values.get_list(kSourceHosts) : settings.get_list("hosts");
  std::string setting = name.empty() ? std::string(kSourceHosts) : settings.name_of("hosts");
  if (hosts.empty() && name.empty()) return CheckAddress();
  if (hosts.empty())
    return bad_credentials(
        fmt::format("set {} to the brokers that these credentials may be sent to", setting));
  auto patterns = security::HostPatterns::parse(hosts);
  if (!patterns) return bad_credentials(fmt::format("{}: {}", setting, patterns.error().message));
  return [patterns = std::move(*patterns), setting = std::move(setting)](const Endpoint& address) -> Status {
    if (patterns.matches(address)) return {};
    return fail(
        Errc::kDenied,
        fmt::format("the address {:?} is not allowed; add it to {} in the brokers' configuration files",
                    join_address(address.host, address.port), setting));
  };
}

Result<client::Security> security_of(const config::Values& values, const std::string& name,
                                     const client::MakeTls& make_tls) {
  TRIBUTARY_ASSIGN(CheckAddress check_address, allowed_hosts(values, name));
  client::Security security;
  if (!name.empty()) {
    config::SecuritySettings settings = credentials_named(values, name);
    TRIBUTARY_TRY(check_protocol(settings));
    TRIBUTARY_TRY(write_jaas(settings));
    TRIBUTARY_ASSIGN(security, client::make_security(settings, make_tls));
  }
  security.check_address = std::move(check_address);
  return security;
}

// Calls `visit` with what follows the prefix in each name, and with the entry.
template <typename Visit>
void for_each_below(const config::Values& values, std::string_view prefix, Visit visit) {
  const auto& all = values.explicit_values();
  for (auto at = all.lower_bound(prefix); at != all.end() && at->first.starts_with(prefix); ++at)
    visit(at->first.substr(prefix.size()), at->second);
}

}  // namespace

Status check_source(const config::Values& values, const link::LinkDefinition& link,
                    std::string_view own_cluster_id) {
  if (is_replay(link, own_cluster_id)) return {};
  TRIBUTARY_ASSIGN(const CheckAddress check_address, allowed_hosts(values, link.credentials));
  for (const std::string& address : link.bootstrap) {
    if (check_address) TRIBUTARY_TRY(check_address(parse_endpoint(address).value()));
  }
  return {};
}

Result<client::Security> link_security(const config::Values& values, const link::LinkDefinition& link,
                                       NodeTls& tls) {
  TRIBUTARY_TRY(check_source(values, link, ""));
  return security_of(values, link.credentials,
                     [&](const config::SecuritySettings& settings) { return tls.client(settings); });
}

bool have_same_credentials(const config::Values& one, const config::Values& other, const std::string& name) {
  return name.empty() ? one.get_string(kSourceHosts) == other.get_string(kSourceHosts)
                      : credentials_named(one, name) == credentials_named(other, name);
}

void check_link_credentials(config::LoadResult& loaded) {
  const config::Values& values = loaded.values;
  std::map<std::string, std::string> places{
      {"", values.origin(kSourceHosts).where}};  // by the credentials' name
  for_each_below(values, config::kCredentialsPrefix, [&](const std::string& rest, const auto& entry) {
    places.try_emplace(rest.substr(0, rest.find('.')), entry.origin.where);
  });
  const size_t before = loaded.errors.size();
  for (const auto& [name, where] : places) {
    if (const auto made = security_of(values, name, transport::make_tls_client); !made)
      loaded.errors.push_back({where, made.error().message});
  }
  if (loaded.errors.size() > before) return;
  for_each_below(values, config::kLinkPrefix, [&](const std::string& name, const auto& entry) {
    const auto link = link::parse_link(name, entry.value);
    if (const Status allowed = link ? check_source(values, *link, values.get_string("cluster.id")) : Status{};
        !allowed)
      loaded.errors.push_back(
          {entry.origin.where, fmt::format("link {}: {}", name, allowed.error().message)});
  });
}

}  // namespace tributary::broker
