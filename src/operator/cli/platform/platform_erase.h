// `platform erase` and `platform erasure`: one erasure in all clusters of a platform file.
#pragma once
#include "platform/platform_verbs.h"
#include "topics/erase_records.h"

namespace tributary::cli {

// The first of the topics may be the platform file.
struct PlatformEraseOptions : EraseOptions {
  std::string secrets;
};
Status platform_erase(Session& session, const PlatformEraseOptions& options);

struct PlatformErasureOptions : PlatformOptions, ErasureOptions {};
Status platform_erasure(Session& session, const PlatformErasureOptions& options);

}  // namespace tributary::cli
