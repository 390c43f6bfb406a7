#include "tributary/sasl/client.h"

namespace tributary::sasl {

Result<std::shared_ptr<const Client>> make_client(std::string_view, const config::SecuritySettings&) {
  return fail(Errc::kUnsupported, "SASL is not supported yet");
}

}  // namespace tributary::sasl
