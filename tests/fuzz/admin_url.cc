// Any text is a query or is refused, and a name in a path is one part of it.
#include "tributary/admin/url.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view text = as_text(ByteView{data, size});
  const auto decoded = admin::percent_decoded(text);
  TRIBUTARY_ASSERT(decoded ? decoded->size() <= size : text.find('%') != std::string_view::npos);
  TRIBUTARY_ASSERT(admin::parse_query(text).has_value() == decoded.has_value());
  if (const auto name = admin::match_path("/a/*/b", text))
    TRIBUTARY_ASSERT(!name->empty() && name->find('/') == std::string_view::npos);
  return 0;
}
