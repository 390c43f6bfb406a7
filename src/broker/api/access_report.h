// Tells `tributary user`, `acl` and `apply` whom a change would lock out.
#pragma once
#include "shard/request.h"
#include "tributary/wire/messages/describe_configs.h"

namespace tributary::broker {

// Adds these reports to the response if the request names them among the settings of this broker. Each entry
// is a JSON object.
//   tributary.own.logins  who this node is at the other brokers, and at the controllers; and who these are
//   tributary.open.uses   what only allow.everyone.if.no.acl.found has allowed. It names users and their
//                         rights as rules do, so it needs DESCRIBE on the cluster, too
void describe_access(Request& request, const wire::DescribeConfigsRequest& message,
                     wire::DescribeConfigsResponse& response);

}  // namespace tributary::broker
