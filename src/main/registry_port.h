// The HTTP port of the schema registry. The admin port gives it its TLS, and judges its logins.
#pragma once
#include "tributary/admin/access.h"
#include "tributary/broker/broker.h"

namespace tributary {

// Returns the address, or an empty text if this node has no such port.
std::string registry_address(const config::Values& values);

class RegistryPort {
 public:
  // Runs on the server's thread.
  using Judge = std::function<admin::Verdict(const admin::HttpRequest&)>;
  RegistryPort(const broker::Broker& broker, Judge judge);
  ~RegistryPort() { http.stop(); }

  admin::HttpServer http;

 private:
  std::optional<admin::HttpResponse> guard(admin::HttpRequest& request) const;

  const broker::Broker& broker_;
  const Judge judge_;
};

}  // namespace tributary
