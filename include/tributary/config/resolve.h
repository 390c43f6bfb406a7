// Evaluates settings that depend on each other: listeners, and settings with several names or units, by
// Kafka's order of precedence.
#pragma once
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/result.h"
#include "tributary/config/setting.h"
#include "tributary/config/values.h"

namespace tributary::config {

enum class SecurityProtocol : uint8_t { kPlaintext, kSsl, kSaslPlaintext, kSaslSsl };
std::string_view protocol_name(SecurityProtocol protocol);
std::optional<SecurityProtocol> parse_protocol(std::string_view name);  // in any case
inline bool has_tls(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::kSsl || protocol == SecurityProtocol::kSaslSsl;
}
inline bool has_sasl(SecurityProtocol protocol) {
  return protocol == SecurityProtocol::kSaslPlaintext || protocol == SecurityProtocol::kSaslSsl;
}

struct Listener {
  std::string name;  // as configured, upper case
  std::string host;  // empty: all interfaces, or this machine's name if advertised; IPv6 without brackets
  uint16_t port = 0;
  SecurityProtocol protocol = SecurityProtocol::kPlaintext;

  bool operator==(const Listener&) const = default;
};

struct Listeners {
  std::vector<Listener> bind;        // in the configured order, including the controller's
  std::vector<Listener> advertised;  // for clients and brokers
  std::string inter_broker;          // the name of a listener in `advertised`
  std::vector<std::string> controller;
  std::vector<Listener> controller_advertised;  // for the voters
  SecurityProtocol inter_broker_protocol = SecurityProtocol::kPlaintext;
  // Of the first name in `controller`. Brokers connect by it, although they have no such listener.
  SecurityProtocol controller_protocol = SecurityProtocol::kPlaintext;
};

Result<Listeners> resolve_listeners(const Values& values);
// Returns false if `host` is a loopback address and the controllers are on other machines, which could not
// reach this broker there.
bool is_reachable(const Values& values, std::string_view host);

std::vector<std::string> log_dirs(const Values& values);  // log.dirs, or else log.dir
// Returns the log directories in `entries`, a value of cordoned.log.dirs; "*" means all. Fails if one is not
// a log directory.
Result<std::vector<std::string>> cordoned_log_dirs(const Values& values, std::string_view entries);
// Returns the configured controllers as host:port, id@host:port, or the name of a service in DNS.
std::vector<std::string> quorum_servers(const Values& values);
// Returns true for _controller._tcp.example.com, which stands for all servers that DNS lists there.
bool is_service_name(std::string_view server);
size_t quorum_size(const Values& values);                    // how many controllers the cluster should have
bool has_role(const Values& values, std::string_view role);  // of process.roles
// Returns true if this node is a controller of other nodes: there are several controllers, or it is no broker
// itself.
bool is_cluster_controller(const Values& values);
// Returns true if this node is a cluster of its own: its only broker and its only controller.
bool is_single_node(const Values& values);
int32_t node_id(const Values& values);  // node.id, or else broker.id; -1 if neither is set

// Returns the default of a topic setting on this broker: the value of the first broker setting that is set
// for it, or else the default in the table.
std::optional<std::string> topic_default(const Values& values, const TopicSetting& setting);

// Returns the broker setting that topic_default takes its value from, if there is one.
std::optional<Synonym> deciding_synonym(const Values& values, const TopicSetting& setting);

struct Complaint {
  std::string_view setting;  // its origin tells the place of the error
  std::string text;
};

// Checks settings against each other.
std::vector<Complaint> cross_check(const Values& values);

}  // namespace tributary::config
