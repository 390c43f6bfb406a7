// The credentials with which links connect to their sources. Whoever may define a link only names them. The
// broker's own file defines them, and ties them to hosts: else that person could have the password sent to a
// server of their choice.
#pragma once
#include "security/node_tls.h"
#include "tributary/client/security.h"
#include "tributary/config/load.h"
#include "tributary/link/definition.h"

namespace tributary::broker {

// The result refuses every address that the file does not
// allow, including those that the source advertises.
Result<client::Security> link_security(const config::Values& values, const link::LinkDefinition& link,
                                       NodeTls& tls);
// Checks that the link's credentials exist, and that its bootstrap addresses are allowed. It reads no file.
Status check_source(const config::Values& values, const link::LinkDefinition& link,
                    std::string_view own_cluster_id);
// Such a link copies within this cluster, with the node's own login.
inline bool is_replay(const link::LinkDefinition& link, std::string_view own_cluster_id) {
  return link.credentials.empty() && !own_cluster_id.empty() && link.cluster_id == own_cluster_id;
}
// Returns true if both give a link the same security. `name` is empty for a link without credentials.
bool have_same_credentials(const config::Values& one, const config::Values& other, const std::string& name);

void check_link_credentials(config::LoadResult& loaded);

}  // namespace tributary::broker
