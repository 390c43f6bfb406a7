// The answers of a store may hold any bytes: they give a list or an error, never a crash.
#include "stores/s3/listing.h"
#include "stores/s3/store_error.h"
#include "tributary/base/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  const auto listing = s3::parse_listing({data, size});
  if (listing) {
    for (const auto& object : listing->objects) TRIBUTARY_ASSERT(!object.key.empty());
  }
  if (const auto versions = s3::parse_version_listing({data, size}, "k")) {
    for (const auto& version : versions->newest_first) TRIBUTARY_ASSERT(!version.id.empty());
  }
  if (const auto old = s3::parse_old_versions({data, size})) (void)s3::versions_query("k", old->token);
  const s3::StoreError error({400, {}, {data, data + size}});
  TRIBUTARY_ASSERT(!error.failure({cloud::Verb::kGet, "us-east-1", {}}).error.message.empty());
  return 0;
}
