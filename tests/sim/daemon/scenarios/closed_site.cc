#include "scenarios/closed_site.h"

#include <filesystem>
#include <fstream>

#include "io/transport/certificate.h"
#include "io/transport/issuing.h"
#include "tributary/base/clock.h"
#include "world/requests.h"

namespace tributary::sim::daemon {
namespace {

constexpr int kInternalPort = 9094, kOrdersPartitions = 6;

transport::Certificate issued(transport::CertificateOrder order, Nanos lifetime, EVP_PKEY* key, X509* issuer,
                              EVP_PKEY* signer) {
  const TimestampMs now = SystemClock().wall_ms();
  order.from = now - 2 * kHour / kMillisecond;
  order.until = now + lifetime / kMillisecond;
  return transport::issue_certificate(order, key, issuer, signer).value();
}

transport::Certificate authority_certificate(size_t number, EVP_PKEY* key, Nanos lifetime) {
  return issued({fmt::format("authority {}", number), true, "", {}}, lifetime, key, nullptr, key);
}

const char* mechanism_of(NodeLogin login) { return login == NodeLogin::kScram ? "SCRAM-SHA-256" : "PLAIN"; }

}  // namespace

void replace_file(const std::string& path, const std::string& text) {
  std::ofstream(path + ".new") << text;
  std::filesystem::rename(path + ".new", path);
}

ClosedSite::ClosedSite(Site& own_site, NodeLogin own_login, int count) : site(own_site), login(own_login) {
  site.cluster.nodes.resize(static_cast<size_t>(count));
  says(run_tool(words_of("tributary tls init --dir tls --node node=node1,node2,node3,node4,node5")), 0);
  site.cluster.close();
  for (size_t number = 0; number < 2; ++number) {
    transport::Key key = transport::generate_key().value();
    transport::Certificate certificate = authority_certificate(number, key.get(), 1000 * kHour);
    authorities_.push_back({std::move(key), std::move(certificate)});
  }
  Settings& all = site.settings;
  all["listener.security.protocol.map"] = fmt::format("CLIENTS:SASL_SSL,INTERNAL:{0},CONTROLLER:{0}",
                                                      login == NodeLogin::kCertificate ? "SSL" : "SASL_SSL");
  all["inter.broker.listener.name"] = "INTERNAL";
  all["sasl.mechanism.inter.broker.protocol"] = all["sasl.mechanism.controller.protocol"] =
      mechanism_of(login);
  all["sasl.scram.initial.users"] = R"(node="node-secret" other="other-secret")";
  all["ssl.principal.mapping.rules"] = "RULE:CN=(.*)/$1/";
  all.erase("connections.max.reauth.ms");
  all.erase("listener.name.controller.plain.sasl.jaas.config");
  for (int node = 1; node <= count; ++node) {
    if (node > 3) site.make_brokers({node});
    restore_files(nodes.emplace_back(node));
  }
  site.start(nodes);
  EVENTUALLY(health() && tool("broker list --output json").json().size() == nodes.size());
  says(tool(fmt::format("topic create orders -p {}", kOrdersPartitions)), 0);
  EXPECT(takes_writes(kPatience));
  site.wait_until_ready(nodes);
}

std::string ClosedSite::key_store(int node) const {
  return site[node].settings.at("listener.name.internal.ssl.keystore.location");
}

std::string ClosedSite::trust_store(int node) const {
  return site[node].settings.at("listener.name.internal.ssl.truststore.location");
}

void ClosedSite::set_for_nodes(int node, const std::string& key, const std::string& value) const {
  for (const char* listener : {"internal", "controller"})
    set(node, fmt::format("listener.name.{}.{}", listener, key), value);
}

void ClosedSite::certify(int node, const CertificateWish& wish) const {
  const Authority& issuer = authorities_.at(wish.authority);
  const transport::Key key = transport::generate_key().value();
  const transport::Certificate certificate = issued(
      {wish.name, false, "serverAuth,clientAuth", {wish.names_its_host ? site[node].name() : "elsewhere"}},
      wish.lifetime, key.get(), issuer.certificate.get(), issuer.key.get());
  say("node {} gets a certificate for {} from authority {}, for {} s{}", node, wish.name, wish.authority,
      wish.lifetime / kSecond, wish.names_its_host ? "" : ", for another host");
  replace_file(key_store(node), transport::to_pem(key.get()) + transport::to_pem(certificate.get()));
}

void ClosedSite::trust(int node, const std::vector<size_t>& authorities, Nanos lifetime) const {
  say("node {} trusts the authorities {}, for {} s", node, authorities, lifetime / kSecond);
  std::string text;
  for (const size_t number : authorities)
    text +=
        transport::to_pem(authority_certificate(number, authorities_.at(number).key.get(), lifetime).get());
  replace_file(trust_store(node), text);
}

void ClosedSite::move_stores(int node) const {
  for (const auto& [key, path] : {std::pair("ssl.keystore.location", key_store(node)),
                                  std::pair("ssl.truststore.location", trust_store(node))}) {
    std::error_code missing;
    std::filesystem::copy_file(path, path + "2", std::filesystem::copy_options::overwrite_existing, missing);
    set_for_nodes(node, key, path + "2");
  }
}

void ClosedSite::log_in_as(int node, const std::string& user, const std::string& password,
                           const std::string& admitted) const {
  if (login == NodeLogin::kCertificate) return;
  say("node {} is to log in as {} with {}, and to admit {}", node, user, password, admitted);
  const std::string own = fmt::format(R"(required username="{}" password="{}")", user, password);
  if (login == NodeLogin::kScram)
    return set_for_nodes(node, "scram-sha-256.sasl.jaas.config",
                         fmt::format("org.apache.kafka.common.security.scram.ScramLoginModule {};", own));
  set_for_nodes(node, "plain.sasl.jaas.config",
                fmt::format(R"(org.apache.kafka.common.security.plain.PlainLoginModule {} user_node="{}" )"
                            R"(user_other="other-secret";)",
                            own, admitted));
}

void ClosedSite::restore_files(int node) const {
  const std::string name = site[node].name();
  site[node].settings = {{"node.id", std::to_string(node)}};
  set(node, "listeners",
      fmt::format("CLIENTS://{},INTERNAL://{}{}", site.address(node), site[node].address(kInternalPort),
                  site[node].is_controller() ? ",CONTROLLER://" + site[node].address(kControllerPort) : ""));
  set_for_nodes(node, "ssl.keystore.location", name + ".pem");
  set_for_nodes(node, "ssl.truststore.location", name + ".trust");
  if (login == NodeLogin::kCertificate) {
    set_for_nodes(node, "ssl.client.auth", "required");
  } else {
    set_for_nodes(node, "sasl.enabled.mechanisms", mechanism_of(login));
  }
  certify(node, {});
  trust(node, {0});
  log_in_as(node, "node", "node-secret");
  save(node);
}

Outcome ClosedSite::set_password(const std::string& user, const std::string& password) const {
  replace_file("new.password", password + "\n");
  return tool(fmt::format(
      "user passwd {} --force --mechanism SCRAM-SHA-256 --new-password-file new.password --timeout 5s",
      user));
}

bool ClosedSite::takes_writes(Nanos patience) const {
  std::set<int32_t> written;
  for (const Nanos end = os::now() + patience; os::now() < end; os::sleep(kSecond)) {
    client::Cluster client = site.cluster.connect(2 * kSecond);
    const auto known = client.metadata(Words{"orders"});
    for (const client::PartitionInfo& one :
         known ? known->topics.at(0).partitions : std::vector<client::PartitionInfo>()) {
      if (!written.contains(one.index) && one.leader >= 0 &&
          produce(client, one.leader, {"orders", one.index}, filler_batch()).error == ErrorCode::kNone)
        written.insert(one.index);
    }
    if (written.size() == kOrdersPartitions) return true;
  }
  return false;
}

bool ClosedSite::has_problem(int node, const std::string& kind) const {
  const Words lines = lines_of(site.cluster.http(site[node], "/metrics").output);
  return std::ranges::any_of(lines, [&](const std::string& line) {
    return line.starts_with(fmt::format(R"(tributary_health_problems{{kind="{}")", kind)) &&
           !line.ends_with(" 0");
  });
}

}  // namespace tributary::sim::daemon
