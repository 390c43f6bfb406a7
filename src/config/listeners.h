// Parses a listener.
#pragma once
#include "tributary/config/resolve.h"

namespace tributary::config {

// Parses "INTERNAL://[::1]:9092". Does not set the protocol. `setting` appears in the error.
Result<Listener> parse_listener(std::string_view setting, std::string_view text);

}  // namespace tributary::config
