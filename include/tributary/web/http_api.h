// Runs commands of `tributary` for callers that have no command line: the daemon's HTTP port. They go to the
// cluster as from any other client, with the same checks, and return the JSON that the program prints.
// docs/admin-port.md lists the paths.
#pragma once
#include <string>

#include "tributary/client/security.h"

namespace tributary::web {

struct ApiCluster {
  std::string brokers;  // empty if none serves yet
  client::Security to_brokers = {}, to_controllers = {};
};

struct ApiRequest {
  std::string method;
  std::string path;
  // Options as a JSON object: names as on the command line with _ for -, and `topics` for --topic. For a link
  // that is put, its definition.
  std::string body;
};

struct ApiResponse {
  unsigned status = 200;
  std::string body;  // JSON
};

// Blocks for up to half a minute for each broker that does not answer.
ApiResponse call_api(const ApiCluster& cluster, const ApiRequest& request);

}  // namespace tributary::web
