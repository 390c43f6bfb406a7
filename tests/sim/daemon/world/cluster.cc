#include "world/cluster.h"

#include <netdb.h>
#include <poll.h>

#include <fstream>

#include "tributary/base/descriptor.h"
#include "tributary/cli/run.h"

namespace tributary::sim::daemon {
namespace {

constexpr std::string_view kPlain = "org.apache.kafka.common.security.plain.PlainLoginModule required";

// Returns what the server sends until it closes the connection. libcurl does not run on the simulated system.
std::optional<std::string> exchange_with(const std::string& host, uint16_t port, const std::string& request) {
  constexpr int kTimeoutMs = 40'000;
  const addrinfo hints{};
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) return std::nullopt;
  const Descriptor connection(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
  const bool connects =
      connect(connection.get(), found->ai_addr, found->ai_addrlen) == 0 || errno == EINPROGRESS;
  freeaddrinfo(found);
  const auto await = [&](short event) {
    pollfd ready{connection.get(), event, 0};
    return poll(&ready, 1, kTimeoutMs) == 1;
  };
  if (!connects || !await(POLLOUT) ||
      send(connection.get(), request.data(), request.size(), MSG_NOSIGNAL) != std::ssize(request))
    return std::nullopt;
  std::string answer;
  for (std::array<char, 16'384> piece; await(POLLIN);) {
    const ssize_t size = recv(connection.get(), piece.data(), piece.size(), 0);
    if (size < 0) break;
    if (size == 0) return answer;
    answer.append(piece.data(), static_cast<size_t>(size));
  }
  return std::nullopt;
}

Settings admin_login() {
  return {{"security.protocol", "SASL_SSL"},
          {"ssl.truststore.type", "PEM"},
          {"ssl.truststore.location", "tls/ca.crt"},
          {"sasl.mechanism", "PLAIN"},
          {"sasl.jaas.config", fmt::format(R"({} username="admin" password="admin-secret";)", kPlain)}};
}

template <typename Test>
Nodes those_of(const Nodes& nodes, Test test) {
  Nodes chosen;
  std::ranges::copy_if(nodes, std::back_inserter(chosen), test);
  return chosen;
}

}  // namespace

Words words_of(std::string_view line) {
  Words words(1);
  bool is_quoted = false;
  for (const char letter : line) {
    if (letter == '\'') {
      is_quoted = !is_quoted;
    } else if (letter != ' ' || is_quoted) {
      words.back() += letter;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

Json Outcome::json() const {
  Json parsed = Json::parse(output, nullptr, false);
  if (parsed.is_discarded()) found("wrong answer", "this is no JSON: {}", output);
  return parsed;
}

Outcome run_tool(const Words& words, const std::string& input, Nanos lifetime) {
  constexpr size_t kShownBytes = 1500;
  os::Process& tool = run_program(os::thread_with_id(1).process.machine, "tool", cli::run, words);
  tool.input = input;
  say("${} {}", tool.id, fmt::join(words, " "));
  if (!os::wait_for_end(tool, os::after(lifetime))) os::kill(tool);
  Outcome outcome{*tool.exit_code, std::move(tool.output), std::move(tool.errors)};
  say("${} ends with {}\n{}{}", tool.id, outcome.code, outcome.errors,
      outcome.output.starts_with('[') || outcome.output.starts_with('{')
          ? ""
          : outcome.output.substr(0, kShownBytes));
  return outcome;
}

Node& Cluster::add_node(const std::string& roles, size_t disks, bool has_id) {
  Node& node = make_node(fmt::format("{}{}", name, nodes.size() + 1), disks);
  nodes.push_back(&node);
  node.roles = roles;
  if (has_id) node.settings["node.id"] = std::to_string(nodes.size());
  Words voters;
  for (const Node* one : controllers()) voters.push_back(one->address(kControllerPort));
  settings["controller.quorum.bootstrap.servers"] = fmt::to_string(fmt::join(voters, ","));
  return node;
}

Node& Cluster::spare() {
  return all_.size() > nodes.size() ? all_.back()
                                    : make_node(name + "-spare", nodes.front()->log_dirs.size());
}

void Cluster::close() {
  const std::string users = fmt::format(
      R"({} username="node" password="node-secret" user_node="node-secret" user_admin="admin-secret";)",
      kPlain);
  settings["listener.security.protocol.map"] = "CLIENTS:SASL_SSL,CONTROLLER:SASL_SSL";
  settings.insert({{"ssl.keystore.location", "tls/node.pem"},
                   {"ssl.keystore.type", "PEM"},
                   {"ssl.truststore.location", "tls/ca.crt"},
                   {"ssl.truststore.type", "PEM"},
                   {"sasl.enabled.mechanisms", "PLAIN"},
                   {"connections.max.reauth.ms", "60000"},
                   {"sasl.mechanism.inter.broker.protocol", "PLAIN"},
                   {"sasl.mechanism.controller.protocol", "PLAIN"},
                   {"listener.name.clients.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256"},
                   {"listener.name.clients.scram-sha-256.sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required;"},
                   {"listener.name.clients.plain.sasl.jaas.config", users},
                   {"listener.name.controller.plain.sasl.jaas.config", users},
                   {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
                   {"super.users", "User:node;User:admin"}});
  config::SecuritySettings login;
  std::ofstream file("admin.properties");
  for (const auto& [key, value] : admin_login()) {
    login.set(key, value);
    file << key << '=' << value << '\n';
    settings["tributary.credentials.admin." + key] = value;
  }
  settings["tributary.credentials.admin.hosts"] =
      "region1,region2,region3,region4,region5,region6,region7,centre1,centre2,centre3";
  security_ = client::make_security(login).value();
}

Nodes Cluster::brokers() const {
  return those_of(nodes, [](const Node* node) { return node->roles != "controller"; });
}
Nodes Cluster::controllers() const { return those_of(nodes, std::mem_fn(&Node::is_controller)); }

Node* Cluster::node_with_id(int32_t id) const {
  const Nodes found = those_of(nodes, [id](const Node* node) { return id >= 0 && node->id() == id; });
  return found.empty() ? nullptr : found.front();
}

// In any order.
std::string Cluster::bootstrap() const {
  Words addresses;
  for (const Node* node : brokers()) addresses.push_back(node->address(kClientPort));
  std::ranges::rotate(addresses,
                      addresses.begin() + static_cast<ptrdiff_t>(os::chance().below(addresses.size())));
  return fmt::to_string(fmt::join(addresses, ","));
}

Words Cluster::command(std::string_view line) const {
  return words_of(fmt::format("tributary {} -X {} {}", line, bootstrap(),
                              security_.tls ? "--command-config admin.properties" : ""));
}

Outcome Cluster::http(const Node& node, const std::string& path) const {
  constexpr const char* kLogin = "Authorization: Basic YWRtaW46YWRtaW4tc2VjcmV0";  // admin:admin-secret
  const auto answer =
      exchange_with(node.name(), kAdminPort,
                    fmt::format("GET {} HTTP/1.1\r\nHost: {}\r\nConnection: close\r\n{}\r\n\r\n", path,
                                node.address(kAdminPort), kLogin));
  const size_t head = answer ? answer->find("\r\n\r\n") : std::string::npos;
  if (head == std::string::npos) return {-1, "", node.name() + " did not answer"};
  const int status = std::stoi(answer->substr(answer->find(' ')));
  return {status == 200 ? 0 : status, answer->substr(head + 4), fmt::format("{}{}: ", node.name(), path)};
}

client::Cluster Cluster::connect(Nanos timeout) const {
  client::ClusterOptions options{client::parse_addresses(bootstrap()).value(),
                                 std::chrono::milliseconds(timeout / kMillisecond)};
  options.security = security_;
  return client::Cluster(std::move(options));
}

Settings Cluster::client_settings() const {
  Settings all = {{"bootstrap.servers", bootstrap()}};
  if (security_.tls) {
    all.insert({{"security.protocol", "SASL_SSL"},
                {"ssl.ca.location", "tls/ca.crt"},
                {"sasl.mechanism", "SCRAM-SHA-256"},
                {"sasl.username", "app"},
                {"sasl.password", "app-secret"}});
  }
  return all;
}

}  // namespace tributary::sim::daemon
