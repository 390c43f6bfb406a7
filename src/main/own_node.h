// This node as a client of its own cluster, with its own login.
#pragma once
#include "tributary/broker/broker.h"
#include "tributary/web/http_api.h"

namespace tributary {

// Fails with the reason why there is no broker to ask.
Result<client::ClusterOptions> own_cluster(const broker::Broker& broker);

class OwnNode final : public web::Node {
 public:
  OwnNode(const broker::Broker& broker, const config::Values& values);

  Result<client::ClusterOptions> cluster() const override { return own_cluster(broker_); }
  web::NodeFacts facts() const override;
  ops::RegistryOptions registry() const override { return registry_; }
  bool allows(const admin::HttpRequest& request, security::AclOperation operation, std::string_view topic,
              bool is_audited) const override;

 private:
  const broker::Broker& broker_;
  const std::string region_;
  const ops::RegistryOptions registry_;
};

}  // namespace tributary
