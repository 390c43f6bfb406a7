// The file with keys may hold any bytes: it gives the settings of a profile, never a crash.
#include "stores/s3/credentials_file.h"
#include "tributary/base/assert.h"
#include "tributary/base/bytes.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  for (const auto& [name, value] : s3::parse_profile(as_text({data, size}), "default"))
    TRIBUTARY_ASSERT(!value.empty());
  return 0;
}
