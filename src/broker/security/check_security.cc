#include "tributary/broker/check_security.h"

#include "security/check_access.h"
#include "security/check_sasl.h"
#include "security/link_credentials.h"
#include "security/node_tls.h"

namespace tributary::broker {

void check_security(config::LoadResult& loaded) {
  check_tls(loaded);
  check_sasl(loaded);
  check_access_control(loaded);
  check_link_credentials(loaded);
}

}  // namespace tributary::broker
