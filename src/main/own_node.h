// This node as a client of its own cluster, with its own login.
#pragma once
#include "tributary/broker/broker.h"
#include "tributary/web/http_api.h"

namespace tributary {

// Fails with the reason why there is no broker to ask.
Result<client::ClusterOptions> own_cluster(const broker::Broker& broker);

class OwnNode final : public web::Node {
 public:
  OwnNode(const broker::Broker& broker, std::string region) : broker_(broker), region_(std::move(region)) {}

  Result<client::ClusterOptions> cluster() const override { return own_cluster(broker_); }
  web::NodeFacts facts() const override;
  bool allows(const admin::HttpRequest& request, security::AclOperation operation,
              std::string_view topic) const override;

 private:
  const broker::Broker& broker_;
  const std::string region_;
};

}  // namespace tributary
