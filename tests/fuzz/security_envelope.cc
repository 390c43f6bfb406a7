// Any bytes are a principal or are refused. A principal stays the same when it is encoded again, and what the
// log shows of it has no control characters.
#include <algorithm>

#include "tributary/base/assert.h"
#include "tributary/security/envelope.h"
#include "tributary/security/rule_text.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary::security;
  TRIBUTARY_ASSERT(envelope_host({data, size}).empty() == (size != 4 && size != 16));
  const auto principal = decode_principal({data, size});
  if (!principal) return 0;
  TRIBUTARY_ASSERT(decode_principal(encode_principal(*principal)) == principal);
  const std::string line = shown(principal->text) + granting_command(principal->text, AclOperation::kRead,
                                                                     AclResource::group(principal->name()));
  TRIBUTARY_ASSERT(std::ranges::none_of(line, [](unsigned char c) { return c < ' '; }));
  return 0;
}
