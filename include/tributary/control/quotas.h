// The client quotas of an image.
#pragma once
#include "tributary/control/image.h"
#include "tributary/security/quota_table.h"

namespace tributary::control {

security::QuotaTable read_quotas(const Image& image);
// Takes time for the differences between the images only.
bool have_same_quotas(const Image& before, const Image& after);

}  // namespace tributary::control
