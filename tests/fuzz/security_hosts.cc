// Any text is a pattern or is refused, and a pattern never allows a name with a NUL.
#include "tributary/base/assert.h"
#include "tributary/security/host_patterns.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(tributary::as_text({data, size}));
  const size_t blank = std::min(text.find(' '), text.size());
  const auto patterns = tributary::security::HostPatterns::parse({text.substr(0, blank)});
  const std::string host = text.substr(std::min(blank + 1, text.size()));
  if (patterns && patterns->matches({"", host, 9092})) TRIBUTARY_ASSERT(host.find('\0') == std::string::npos);
  return 0;
}
