#include "own_node.h"

#include "tributary/base/endpoint.h"
#include "tributary/security/principal.h"

namespace tributary {

Result<client::ClusterOptions> own_cluster(const broker::Broker& broker) {
  if (broker.state() != broker::BrokerState::kServing)
    return fail(Errc::kBusy, "the broker is not ready yet");
  if (broker.bootstrap().empty())
    return fail(Errc::kUnsupported, "this node is a dedicated controller; send the request to a broker");
  TRIBUTARY_ASSIGN(auto bootstrap, client::parse_addresses(broker.bootstrap()));
  return client::ClusterOptions{.bootstrap = std::move(bootstrap),
                                .timeout = std::chrono::seconds(30),
                                .security = broker.own_security(),
                                .controller_security = broker.own_controller_security()};
}

OwnNode::OwnNode(const broker::Broker& broker, const config::Values& values)
    : broker_(broker),
      region_(values.find("region").value_or("")),
      registry_{values.get_string("admin.schema.registry.url"),
                values.find("admin.schema.registry.login").value_or(""),
                values.get_string("admin.schema.registry.ca.file")} {}

web::NodeFacts OwnNode::facts() const {
  return {raw(broker_.node_id()), TRIBUTARY_VERSION, region_, broker_.has_access_rules()};
}

bool OwnNode::allows(const admin::HttpRequest& request, security::AclOperation operation,
                     std::string_view topic, bool is_audited) const {
  const std::string& user = request.caller.user;
  return broker_.allows(user.empty() ? security::Principal() : security::Principal::of_user(user),
                        split_address(request.peer).host, operation, topic, !request.caller.may_operate,
                        is_audited);
}

}  // namespace tributary
