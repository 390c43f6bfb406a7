// Describes Kafka's error codes.
#pragma once
#include <string>
#include <string_view>

#include "tributary/wire/error_code.h"

namespace tributary::client {

// Returns "NAME: message". If the broker sent no message, the code is put in words.
std::string describe(wire::ErrorCode code, std::string_view message);

}  // namespace tributary::client
