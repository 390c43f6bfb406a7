// What the admin port answers. docs/admin-port.md lists the paths.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "tributary/admin/http_server.h"
#include "tributary/broker/broker.h"

namespace tributary {

struct AdminRoute {
  std::string method;  // empty: all methods, for all paths that begin with `path`
  std::string path;
  admin::HttpServer::Handler handler;
};

// `own_metrics` returns what the port adds to the broker's metrics.
std::vector<AdminRoute> admin_routes(broker::Broker& broker, std::function<std::string()> own_metrics);

}  // namespace tributary
