// Kafka's config.providers (KIP-297), with which files of properties keep their secrets elsewhere:
// ${file:/path:key}, ${directory:/path:file} and ${env:NAME}.
#pragma once
#include <vector>

#include "tributary/base/properties.h"
#include "tributary/config/load.h"

namespace tributary::config {

// Replaces the references to the providers that these properties declare, and removes their options. A
// reference that cannot be resolved is an error, because it would be taken for the password. The error begins
// with the number of the line.
Status resolve_providers(std::vector<Property>& properties, const Surroundings& surroundings);

}  // namespace tributary::config
