// What the admin port answers. docs/operate/admin-port.md lists the paths.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "tributary/admin/http_server.h"
#include "tributary/broker/broker.h"
#include "tributary/web/http_api.h"

namespace tributary {

struct AdminRoute {
  std::string method;  // empty: all methods, for all paths that begin with `path`
  std::string path;
  admin::HttpServer::Handler handler;
  admin::HttpServer::Sorter sorter = nullptr;  // if there is no method
};

// `own_metrics` returns what the port adds to the broker's metrics.
std::vector<AdminRoute> admin_routes(broker::Broker& broker, const web::Node& node, const web::HttpApi& api,
                                     std::function<std::string()> own_metrics);

}  // namespace tributary
