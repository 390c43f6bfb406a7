// Reads the JSON that people type into requests and files. Pure functions.
#pragma once
#include <string_view>

#include "tributary/ops/json.h"

namespace tributary::ops {

// Like parse_object(), but fails if an object has a key twice.
Result<Json> parse_typed_object(std::string_view text);

// Turns "retention_ms": "7d" and "fetch_max_bytes": "8MiB" into the numbers that all brokers read.
Json with_plain_numbers(Json definition);

}  // namespace tributary::ops
