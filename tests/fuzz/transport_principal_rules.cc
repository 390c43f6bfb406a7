// The first line has the rules, and the rest is a subject. DEFAULT behind valid rules always gives a name.
#include "io/transport/principal_rules.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const std::string_view text = as_text({data, size}), rules = text.substr(0, text.find('\n'));
  if (!transport::PrincipalRules::parse(rules)) return 0;
  const auto with_default = transport::PrincipalRules::parse(std::string(rules) + ",DEFAULT");
  TRIBUTARY_ASSERT(with_default && with_default->apply(text.substr(rules.size())));
  return 0;
}
