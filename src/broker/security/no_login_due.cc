#include "security/no_login_due.h"

namespace tributary::broker {

void no_login_due(RequestPtr request) {
  const RequestPtr asked = std::move(request);
  asked->count_error();
  if (asked->api().key == wire::ApiKey::kSaslHandshake) {
    wire::SaslHandshakeResponse response;
    response.error_code = wire::ErrorCode::kIllegalSaslState;
    return asked->respond(response);
  }
  wire::SaslAuthenticateResponse response;
  response.error_code = wire::ErrorCode::kIllegalSaslState;
  response.error_message = "SaslAuthenticate request received after successful authentication";
  asked->respond(response);
}

}  // namespace tributary::broker
