// The answer to the two SASL APIs where no login is due: on a listener without SASL, or after the login.
// Where one is due, the connection's sasl::ServerSession takes these requests, and the API tables never see
// them.
#pragma once
#include "shard/request.h"
#include "tributary/wire/messages/sasl_authenticate.h"
#include "tributary/wire/messages/sasl_handshake.h"

namespace tributary::broker {

void no_login_due(RequestPtr request);

}  // namespace tributary::broker
