// What a node asks another one on a new connection, and what it hears. Both are JSON in a tagged field of
// ApiVersions: Apache Kafka ignores that field, and writes no audit line for the request.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tributary/base/ids.h"

namespace tributary::broker {

using SharedSettings = std::map<std::string, std::string>;
using UserLogin = std::pair<std::string, std::string>;  // the mechanism and the user

struct ProbeQuestion {
  NodeId node = kNoNode;
  std::string mechanism = {};  // of its login; empty if it has none
  bool wants_probe = false;    // something has changed on this node, so the other one should try it too
  bool is_rehearsal = false;   // the connection has the credentials of this node's next start
  // In a rehearsal: the certificates that its listener would show, in PEM, and the host that it would
  // advertise.
  std::string chain = {}, host = {};
  std::string subject = {};  // of the certificate that it has now
};

struct ProbeAnswer {
  std::string refusal;      // why the node could not work with the caller; empty if it could
  bool is_by_rule = false;  // the caller is no super user, and has CLUSTER_ACTION by a rule
  SharedSettings settings;
  std::vector<UserLogin> logins = {};  // its own, at other nodes
};

std::string to_text(const ProbeQuestion& question);
std::string to_text(const ProbeAnswer& answer);
// These return null for a text that is no such message.
std::optional<ProbeQuestion> read_probe_question(std::string_view text);
std::optional<ProbeAnswer> read_probe_answer(std::string_view text);

}  // namespace tributary::broker
