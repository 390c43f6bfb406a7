// Adds the features to an ApiVersions response. Brokers and controllers report the same ones.
#pragma once
#include "tributary/control/image.h"
#include "tributary/wire/messages/api_versions.h"

namespace tributary::broker {

// The response has views into `image`.
void add_features(wire::ApiVersionsResponse& response, const control::Image& image, int16_t version,
                  bool is_single_node = false);

}  // namespace tributary::broker
