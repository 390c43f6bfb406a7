// A role on the admin port stands for ACLs that allow. As in Kafka, an ACL that denies goes before them.
#pragma once
#include "tributary/admin/access.h"
#include "tributary/broker/broker.h"

namespace tributary {

// Any thread.
std::optional<admin::Refusal> refusal_by_acls(const broker::Broker& broker, const admin::Caller& caller,
                                              const admin::HttpRequest& request);
// Removes the series of the topics and groups that the caller may not describe. Any thread.
std::string without_denied_series(const broker::Broker& broker, const admin::HttpRequest& request,
                                  std::string metrics);

}  // namespace tributary
