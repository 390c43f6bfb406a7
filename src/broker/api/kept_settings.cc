// Shows admin clients the quotas and SCRAM users in the metadata of a cluster.
#include "tributary/control/kept_settings.h"

#include "api/handlers.h"

namespace tributary::broker {

wire::DescribeClientQuotasResponse describe_client_quotas(Request& request,
                                                          const wire::DescribeClientQuotasRequest& message) {
  return control::describe_client_quotas(*request.shard().image(), message, request.arena());
}

wire::DescribeUserScramCredentialsResponse describe_user_scram_credentials(
    Request& request, const wire::DescribeUserScramCredentialsRequest& message) {
  return control::describe_user_scram_credentials(*request.shard().image(), message, request.arena());
}

}  // namespace tributary::broker
