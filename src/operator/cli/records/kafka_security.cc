#include "records/kafka_security.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <cerrno>
#include <cstring>

#include "common/client_properties.h"
#include "tributary/base/text.h"
#include "tributary/sasl/jaas.h"
#include "tributary/transport/tls_context.h"

namespace tributary::cli {
namespace {

Status add_kafka_tls(const config::SecuritySettings& from, KafkaSecurity& to) {
  TRIBUTARY_ASSIGN(const transport::PemStores stores, transport::read_as_pem(from));
  const bool checks_names = !from.get("ssl.endpoint.identification.algorithm").empty();
  to.settings.emplace_back("ssl.endpoint.identification.algorithm", checks_names ? "https" : "none");
  if (!stores.trusted.empty()) to.settings.emplace_back("ssl.ca.pem", stores.trusted);
  if (stores.key.empty()) return {};
  // From ssl.certificate.pem, librdkafka 2.0 would take only the first certificate of a chain.
  to.chain = Descriptor(::memfd_create("chain", MFD_CLOEXEC));
  if (!to.chain ||
      ::write(to.chain.get(), stores.chain.data(), stores.chain.size()) != std::ssize(stores.chain))
    return fail(Errc::kNoSpace, fmt::format("cannot pass on the certificate: {}", std::strerror(errno)));
  to.settings.emplace_back("ssl.certificate.location", fmt::format("/proc/self/fd/{}", to.chain.get()));
  to.settings.emplace_back("ssl.key.pem", stores.key);
  return {};
}

void add_kafka_kerberos(const config::SecuritySettings& from, const ClientProperties& options,
                        KafkaSecurity& to) {
  const std::string service = value_of(options, "serviceName"), keytab = value_of(options, "keyTab");
  to.settings.emplace_back("sasl.kerberos.service.name",
                           service.empty() ? from.get("sasl.kerberos.service.name") : service);
  if (keytab.empty()) {
    to.settings.emplace_back("sasl.kerberos.min.time.before.relogin", "0");  // never runs kinit
    return;
  }
  to.settings.emplace_back("sasl.kerberos.keytab", keytab);
  to.settings.emplace_back("sasl.kerberos.principal", value_of(options, "principal"));
  // The default would first try to renew the ticket in the cache, whoever that belongs to.
  to.settings.emplace_back("sasl.kerberos.kinit.cmd",
                           R"(kinit -k -t "%{sasl.kerberos.keytab}" "%{sasl.kerberos.principal}")");
}

Status add_kafka_sasl(const config::SecuritySettings& from, KafkaSecurity& to) {
  const std::string mechanism = from.get("sasl.mechanism");
  to.settings.emplace_back("sasl.mechanism", mechanism);
  TRIBUTARY_ASSIGN(const sasl::JaasModule module, sasl::parse_jaas_module(from.get("sasl.jaas.config")));
  if (to_upper(value_of(module.options, "tokenauth")) == "TRUE")
    return fail(Errc::kInvalidArgument,
                "produce and consume cannot authenticate with a delegation token, because librdkafka does "
                "not support it");
  if (mechanism == "GSSAPI") {
    add_kafka_kerberos(from, module.options, to);
  } else if (mechanism != "OAUTHBEARER") {
    to.settings.emplace_back("sasl.username", value_of(module.options, "username"));
    to.settings.emplace_back("sasl.password", value_of(module.options, "password"));
  }
  return {};
}

}  // namespace

Result<KafkaSecurity> to_kafka_security(const config::SecuritySettings& settings) {
  const std::string protocol = settings.find("security.protocol").value_or("PLAINTEXT");
  KafkaSecurity security;
  security.settings.emplace_back("security.protocol", protocol);
  if (protocol.ends_with("SSL")) TRIBUTARY_TRY(add_kafka_tls(settings, security));
  if (protocol.starts_with("SASL_")) TRIBUTARY_TRY(add_kafka_sasl(settings, security));
  return security;
}

BearerToken to_bearer_token(std::string_view message) {
  constexpr std::string_view kBearer = "auth=Bearer ";
  BearerToken token;
  for (const std::string& pair : split(message.substr(message.find('\x01') + 1), '\x01')) {
    const size_t equals = pair.find('=');
    if (pair.starts_with(kBearer)) {
      token.value = pair.substr(kBearer.size());
    } else if (equals != std::string::npos) {
      token.extensions.push_back(pair.substr(0, equals));
      token.extensions.push_back(pair.substr(equals + 1));
    }
  }
  return token;
}

}  // namespace tributary::cli
