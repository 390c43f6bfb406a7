// The configuration with which Prometheus scrapes all brokers at their hosts.
#pragma once
#include "tributary/platform/render.h"

namespace tributary::platform {

File prometheus_file(const Description& description);

}  // namespace tributary::platform
