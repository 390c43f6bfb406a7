// Key files and the answers of Google may hold any bytes: they give a result or an error, never a crash.
#include "stores/gcs/answers.h"
#include "stores/gcs/service_account.h"
#include "tributary/base/assert.h"
#include "tributary/cloud/identity.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace tributary;
  if (const auto account = gcs::parse_service_account(as_text({data, size}))) {
    const auto claim = gcs::signed_claim(*account, {});
    TRIBUTARY_ASSERT(!claim || std::ranges::count(*claim, '.') == 2);
  }
  if (const auto page = gcs::parse_objects({data, size})) {
    for (const auto& object : page->objects) TRIBUTARY_ASSERT(!object.key.empty());
  }
  if (const auto versions = gcs::parse_generations({data, size}, "k")) {
    for (const auto& version : versions->newest_first) TRIBUTARY_ASSERT(!version.id.empty());
  }
  (void)gcs::parse_old_generations({data, size});
  const auto token = cloud::parse_token({200, {}, {data, data + size}}, {}, "");
  TRIBUTARY_ASSERT(!token || token->text.find('\n') == std::string::npos);
  TRIBUTARY_ASSERT(
      !gcs::explain_error(cloud::Verb::kGet, {404, {}, {data, data + size}}).error.message.empty());
  return 0;
}
