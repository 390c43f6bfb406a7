#include "tributary/broker/check_security.h"

#include "security/link_credentials.h"

namespace tributary::broker {

void check_security(config::LoadResult& loaded) { check_link_credentials(loaded); }

}  // namespace tributary::broker
