// Describes Kafka's error codes.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "tributary/wire/error_code.h"

namespace tributary::client {

// Returns "NAME: message". If the broker sent no message, librdkafka's text for the code is used.
std::string describe(wire::ErrorCode code, std::string_view message);

}  // namespace tributary::client
