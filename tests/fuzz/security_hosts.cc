// Any text is a pattern or is refused, and a pattern never allows a name with a NUL. The same texts
// serve as the host of a rule and of a caller.
#include "tributary/base/assert.h"
#include "tributary/security/host_address.h"
#include "tributary/security/host_patterns.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(tributary::as_text({data, size}));
  const size_t blank = std::min(text.find(' '), text.size());
  const auto patterns = tributary::security::HostPatterns::parse({text.substr(0, blank)});
  const std::string host = text.substr(std::min(blank + 1, text.size()));
  if (patterns && patterns->matches({"", host, 9092})) TRIBUTARY_ASSERT(host.find('\0') == std::string::npos);
  const std::string of_rule = text.substr(0, blank);
  if (tributary::security::covers_host(of_rule, host))
    TRIBUTARY_ASSERT(of_rule == "*" || of_rule == host || tributary::security::is_network(of_rule));
  return 0;
}
