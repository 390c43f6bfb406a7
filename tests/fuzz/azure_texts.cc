// Secrets and the answers of a store may hold any bytes: they give a result or an error, never a crash.
#include "stores/azure/account.h"
#include "stores/azure/answers.h"
#include "tributary/base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  if (const auto keys = azure::parse_secret(as_text({data, size}))) {
    TRIBUTARY_ASSERT(keys->key.empty() != keys->signature.empty());
    const auto account = azure::find_account({}, *keys);
    TRIBUTARY_ASSERT(!account || account->origin.starts_with("http"));
  }
  if (const auto page = azure::parse_blobs({data, size})) {
    for (const auto& object : page->objects) TRIBUTARY_ASSERT(!object.key.empty());
  }
  if (const auto versions = azure::parse_blob_versions({data, size}, "k")) {
    for (const auto& version : versions->newest_first) TRIBUTARY_ASSERT(!version.id.empty());
  }
  (void)azure::parse_old_blobs({data, size});
  TRIBUTARY_ASSERT(
      !azure::explain_error(cloud::Verb::kGet, {400, {}, {data, data + size}}).error.message.empty());
  return 0;
}
