// Tells from a request and its response what has been changed, for the audit log. Pure functions.
#pragma once
#include <string>
#include <vector>

#include "tributary/base/bytes.h"
#include "tributary/wire/api_key.h"

namespace tributary::broker {

// Returns texts such as "deleted topic orders". They have no secret. Both bodies are encoded.
std::vector<std::string> changes_made(wire::ApiKey key, int16_t version, ByteView request, ByteView response);

}  // namespace tributary::broker
