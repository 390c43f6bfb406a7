// Any text is a file of client properties. It means the same after it was saved as a profile.
#include "operator/cli/common/client_properties.h"
#include "operator/cli/records/kafka_security.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view text = as_text(ByteView{data, size});
  const cli::ClientProperties properties = cli::parse_client_properties(text);
  TRIBUTARY_ASSERT(cli::parse_client_properties(cli::to_text(properties)) == properties);
  static_cast<void>(cli::user_of(properties));
  TRIBUTARY_ASSERT(cli::to_bearer_token(text).extensions.size() % 2 == 0);
  return 0;
}
