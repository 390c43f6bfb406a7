// Any text is an Authorization header or a Host header, or is refused. A host stays the same when it is read
// again. No text passes for a sealed cookie.
#include "tributary/admin/access.h"
#include "tributary/admin/seal.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"
#include "tributary/base/endpoint.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view text = as_text(ByteView{data, size});
  if (const auto pair = admin::basic_credentials(text))
    TRIBUTARY_ASSERT(pair->find(':') != std::string::npos);
  if (const auto host = admin::host_of(text); host && !host->ends_with('.'))
    TRIBUTARY_ASSERT(admin::host_of(join_address(*host, 1)) == host);
  const admin::HttpRequest request{"/", "", "", "GET", {{"cookie", std::string(text)}}};
  TRIBUTARY_ASSERT(admin::cookie_of(request, "a").find(';') == std::string_view::npos);
  const admin::Seal seal("key");
  TRIBUTARY_ASSERT(!seal.open("session", text, 0));
  TRIBUTARY_ASSERT(seal.open("session", seal.close("session", {std::string(text), 1}), 0).value().text ==
                   text);
  return 0;
}
